// SPDX-License-Identifier: Apache-2.0
// Whether Kafka's clients find a node at an address that they are told: connects as they do, and
// asks who answers.
#pragma once

#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/host/host.h"
#include "common/host/task.h"

namespace weir::kafka {

// Who should answer.
struct Sought {
  ClusterId cluster;
  NodeId node;
  // False also if it is not known: TLS is then tried when plaintext gets no answer.
  bool uses_tls = false;
};

// An error is what clients would meet with, in words that name the address. A TLS listener that
// the host lacks the certificates for counts as found, though nobody has said which node it is.
host::Task<Result<void>> Probe(host::Host host, host::Endpoint at, Sought who, Duration patience);

host::Task<bool> IsKafkaListener(host::Host host, host::Endpoint at, Duration patience);

}  // namespace weir::kafka

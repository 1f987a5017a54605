// SPDX-License-Identifier: Apache-2.0
// Checks that Kafka's clients can find this node at the address that a listener advertises. Behind
// address translation a node often cannot reach itself there, so a client that arrives counts as
// proof too. It runs on the node's strand.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "proto/node/health.pb.h"
#include "storage/kafka_listener.h"

namespace weir::storage {

class AddressMonitor {
 public:
  using Unreached = node::v1::HealthReport::UnreachedListener;
  struct Hooks {
    // Connects to the advertised address as a client does, and asks who is there.
    std::function<host::Task<Result<void>>()> probe;
    // Whether a client has come by the advertised address since the last call.
    std::function<host::Task<bool>()> take_arrivals;
    // It gets nothing while the address is not in doubt.
    std::function<void(std::optional<Unreached>)> report;
  };

  AddressMonitor(host::Host host, KafkaListener bound, host::Endpoint advertised, Hooks hooks);

 private:
  void Probe();
  void Judge(const Result<void>& found, bool has_arrivals);
  bool IsConclusive(const Error& error) const;

  const host::Host host_;
  const KafkaListener bound_;
  const host::Endpoint advertised_;
  const Hooks hooks_;
  // Nothing while the probes succeed.
  std::optional<Instant> failing_since_;
  // The different errors since then.
  std::set<std::string> failures_;
  // A client has arrived since the last of them first appeared.
  bool has_client_ = false;
  // Once a probe has succeeded, address translation does not excuse a failure.
  bool has_worked_ = false;
  bool is_reported_ = false;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::storage

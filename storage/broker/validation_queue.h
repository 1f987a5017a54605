// SPDX-License-Identifier: Apache-2.0
// Where a topic asks for another compression than its producers', their batches are packed anew
// beside the strand. What follows to the same partition waits behind them, so that all keep their
// order. One strand.
#pragma once

#include <deque>
#include <map>
#include <memory>

#include "common/base/bytes.h"
#include "common/base/callback.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "storage/log/log.h"

namespace weir::broker {

class ValidationQueue {
 public:
  using Done = Callback<void(Answer<Bytes>)>;

  explicit ValidationQueue(host::Host host) : host_(host) {}

  // Whether a batch for that partition passes here: it is to be packed, or behind one that is.
  bool Concerns(const PartitionId& partition, const Bytes& batch,
                const log::LogOptions& options) const;

  // `done` hears in its turn what the log is to take.
  void Pass(const PartitionId& partition, Bytes batch, const log::LogOptions& options, Done done);

 private:
  struct Waiting {
    Bytes batch;
    log::AdmissionRules rules;
    int32_t max_batch_bytes = 0;
    Done done;
  };
  using Line = std::deque<Waiting>;

  // Holds its line, for this may go meanwhile.
  static host::Task<void> Serve(host::Host host, std::shared_ptr<Line> line);

  host::Host host_;
  // Those that are served.
  std::map<PartitionId, std::shared_ptr<Line>> lines_;
  Lifetime lifetime_;
};

}  // namespace weir::broker

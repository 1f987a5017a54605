// SPDX-License-Identifier: Apache-2.0
// A read_committed consumer that reads one partition from its start, at its caller's pace. The
// agent outlives it. One call at a time.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tests/combined/clients/workload.h"
#include "tests/kafka/coordinated/transactor.h"

namespace weir::combined {

// Without the dead letters that have no copy of their record.
std::map<Offset, Sighting> SightingsOf(const kafka::coordinated::Fetched& fetched, Offset from);

class Replay {
 public:
  Replay(Workload& workload, Agent& agent, const std::string& topic, PartitionIndex partition);

  // One fetch. True if it has reached the last stable offset.
  Task<bool> Advance();
  // Until it has passed `offset`, which may have to wait for open transactions.
  Task<void> Pass(Offset offset);
  // Reads up to the last stable offset, and notes the whole read in the history.
  Task<void> Complete(Duration pause, bool is_final);

 private:
  void SetRedrivenApart(const kafka::coordinated::Fetched& fetched);
  std::vector<Read>& reads();

  Workload& workload_;
  Agent& agent_;
  const Topic topic_;
  Read read_;
  bool needs_log_start_ = true;
};

}  // namespace weir::combined

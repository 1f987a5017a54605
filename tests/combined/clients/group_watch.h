// SPDX-License-Identifier: Apache-2.0
// Notes where groups stand at the destination of a mirror: the copier's, which only the mirror
// moves, and one that has a member there. Destroying it is a crash.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tests/combined/clients/workload.h"

namespace weir::combined {

class GroupWatch {
 public:
  // `orders` is the copy. The history outlives it.
  GroupWatch(History& history, host::Host host, std::vector<host::Endpoint> nodes, Topic orders);

 private:
  Task<void> Watch();
  Task<Offset> ReadHighWatermark();
  Task<std::optional<GroupPosition>> ReadPosition(std::string group);

  History& history_;
  Agent agent_;
  const Topic orders_;
};

}  // namespace weir::combined

// SPDX-License-Identifier: Apache-2.0
// A share group's state can be larger than any batch. So one record makes a part of it obsolete at
// once, and the tombstones follow in batches of their own. Obsolete are the pages of a partition
// that was reset, and all that belongs to a deleted topic or a deleted group. Pure.
#pragma once

#include <string>

#include "storage/coordinator/group/commands.h"

namespace weir::coordinator::share {

bool HasVoidPages(const PartitionState& state);
bool HasObsoleteRecords(const GroupState& stored, const metadata::Image& image);

// Writes a bounded number of tombstones. Returns true if more may be needed.
[[nodiscard]] bool EraseObsoleteRecords(group::Turn& turn, const std::string& id);

// For a command that would bring obsolete records back into use. Clients and leaders retry it.
inline std::unexpected<Refusal> RefuseUntilErased() {
  return Refuse(ErrorCode::kCoordinatorLoadInProgress,
                "the coordinator is erasing the group's earlier state; try again");
}

}  // namespace weir::coordinator::share

// SPDX-License-Identifier: Apache-2.0
// The committed offsets of `weir consume --group`, which does not join the group.
#pragma once

#include <map>
#include <string>

#include "cli/command/cluster.h"

namespace weir::cli {

// Where the group continues in each partition: at its committed offset, or else at the log start
// offset. Fails if the group has members, or is a queue. `partition` is -1 for all.
host::Task<client::Outcome<std::map<PartitionIndex, Offset>>> ResumeGroup(Cluster& cluster,
                                                                          std::string group,
                                                                          std::string topic,
                                                                          int partition);

host::Task<client::Outcome<void>> CommitOffset(Cluster& cluster, std::string group,
                                               std::string topic, PartitionIndex partition,
                                               Offset next);

}  // namespace weir::cli

// SPDX-License-Identifier: Apache-2.0
// The groups, queues, routes and mirrors that use a topic, for the effect of a change. One that the
// caller may not see is mentioned without its name. On the shard's strand.
#pragma once

#include <chrono>
#include <vector>

#include "common/consent/plan.h"
#include "common/host/task.h"
#include "storage/shard/shard_core.h"

namespace weir::consent {

// How long an effect waits for other nodes. It is less than the command line waits for one node.
inline constexpr Duration kSurveyPatience = std::chrono::seconds(3);

// One entry stands for the groups of coordinators that do not respond in time.
host::Task<std::vector<Dependent>> DependentsOf(const storage::ShardCore* core, host::Caller caller,
                                                metadata::Topic topic);

}  // namespace weir::consent

// SPDX-License-Identifier: Apache-2.0
// The groups, queues, routes and mirrors that use a topic. One that the caller may not see is
// mentioned without its name. On the shard's strand.
#pragma once

#include <string>
#include <vector>

#include "common/consent/plan.h"
#include "common/host/task.h"
#include "storage/shard/shard_core.h"

namespace weir::consent {

// Those that the metadata knows: routes, mirrors, and queues that send dead letters there.
std::vector<Dependent> WritersAndRoutesOn(const access::AccessControl& access,
                                          const host::Caller& caller, const metadata::Image& image,
                                          const metadata::Topic& topic);

// The groups and queues that read it, with their live members.
host::Task<std::vector<Dependent>> GroupsOn(const storage::ShardCore* core, host::Caller caller,
                                            std::string topic);
// It stands for the groups of coordinators that did not respond.
Dependent UnknownGroupsOn(const std::string& topic);

}  // namespace weir::consent

// SPDX-License-Identifier: Apache-2.0
#include "storage/features/statistics/describe_group.h"

#include "common/host/sleep.h"
#include "common/metadata/internal_topics.h"
#include "storage/features/statistics/core/group_table.h"

namespace weir::statistics {

host::Task<Answer<admin::v1::Group>> DescribeGroup(coordinator::Peers* peers, std::string id,
                                                   Duration timeout) {
  const auto partition = metadata::HomeOf(peers->image(), metadata::kOffsetsTopic, id);
  if (!partition) {
    // host::All needs each of its tasks to suspend.
    co_await host::Yield(peers->host().strand);
    co_return Refuse(ErrorCode::kGroupIdNotFound, "the cluster has no groups");
  }
  admin::v1::GetGroupRequest request;
  request.set_name(std::string(kGroupPrefix) + id);
  co_return co_await peers->Ask(peers->LeaderOf(*partition), admin::v1::Groups::kGetGroup,
                                std::move(request), timeout);
}

}  // namespace weir::statistics

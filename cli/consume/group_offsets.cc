// SPDX-License-Identifier: Apache-2.0
#include "cli/consume/group_offsets.h"

#include <algorithm>

#include "proto/admin/coordinators.pb.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;

constexpr int64_t kLogStartTimestamp = -2;

admin::SeekGroupRequest SeekIn(const std::string& group, const std::string& topic, int partition) {
  admin::SeekGroupRequest request;
  request.set_name("groups/" + group);
  request.add_topics(topic);
  if (partition >= 0) request.add_partitions(partition);
  return request;
}

}  // namespace

host::Task<client::Outcome<std::map<PartitionIndex, Offset>>> ResumeGroup(Cluster& cluster,
                                                                          std::string group,
                                                                          std::string topic,
                                                                          int partition) {
  auto request = SeekIn(group, topic, partition);
  admin::GetGroupRequest get;
  get.set_name(request.name());
  const auto known = co_await Ask<admin::Group>(cluster, "Groups/GetGroup", get);
  if (!known && known.error().reason != "GROUP_ID_NOT_FOUND")
    co_return std::unexpected(known.error());
  if (known && known->protocol() == "share")
    co_return std::unexpected(
        client::Failure{.message = group + " is a queue; use weir queue receive"});
  request.set_timestamp_ms(kLogStartTimestamp);
  request.set_validate_only(true);
  const auto preview = co_await Ask<admin::SeekGroupResponse>(cluster, "Groups/SeekGroup", request);
  if (!preview) co_return std::unexpected(preview.error());
  std::map<PartitionIndex, Offset> offsets;
  for (const auto& each : preview->moves()) {
    offsets.emplace(each.partition(), std::max(each.before(), each.after()));
    if (each.before() < 0 || each.before() >= each.after()) continue;
    Complain(std::to_string(each.after() - each.before()) + " offsets of partition " +
             std::to_string(each.partition()) + " were deleted before the group read them");
  }
  co_return offsets;
}

host::Task<client::Outcome<void>> CommitOffset(Cluster& cluster, std::string group,
                                               std::string topic, PartitionIndex partition,
                                               Offset next) {
  auto request = SeekIn(group, topic, partition.value());
  request.set_offset(next.value());
  const auto stored = co_await Ask<admin::SeekGroupResponse>(cluster, "Groups/SeekGroup", request);
  if (stored) co_return client::Outcome<void>();
  client::Failure failure = stored.error();
  failure.message = "the last records are not committed: " + failure.message;
  co_return std::unexpected(failure);
}

}  // namespace weir::cli

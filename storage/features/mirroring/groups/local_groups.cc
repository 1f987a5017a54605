// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/groups/local_groups.h"

#include <algorithm>
#include <vector>

#include "common/metadata/internal_topics.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/node/group_offsets.pb.h"
#include "storage/features/mirroring/core/problem.h"
#include "storage/partition/proto_ids.h"

namespace weir::mirror {
namespace {

void AddExported(const node::v1::GroupOffsets& exported, const std::set<TopicId>& topics,
                 LocalGroups& groups) {
  for (const auto& each : exported.offsets()) {
    const PartitionId id = partition::IdOf(each).value_or(PartitionId());
    if (!topics.contains(id.topic)) continue;
    LocalGroup& group = groups[exported.group_id()];
    group.is_share_group = exported.is_share_group();
    group.offsets[id] = {Offset(each.offset()), each.is_mirrored()};
  }
}

bool HasReaderIn(const admin::v1::Group& group, const metadata::Image& image,
                 const std::set<PartitionId>& partitions) {
  return std::ranges::any_of(group.positions(), [&](const auto& each) {
    const TopicId* topic = image.topic_ids.Find(each.topic());
    return !each.member_id().empty() && topic != nullptr &&
           partitions.contains({*topic, PartitionIndex(each.partition())});
  });
}

}  // namespace

host::Task<Answer<LocalGroups>> ReadLocalGroups(const storage::ShardCore* core,
                                                std::set<TopicId> topics, Duration patience) {
  LocalGroups groups;
  const metadata::Topic* log = core->image().TopicNamed(metadata::kOffsetsTopic);
  if (log == nullptr || topics.empty()) co_return groups;
  for (PartitionId id{log->id, {}}; core->image().partitions.Contains(id); ++id.index) {
    node::v1::ExportOffsetsRequest request;
    partition::PutId(id, &request);
    while (true) {
      const auto page = co_await core->client.AskWithRetries(
          id, node::v1::GroupBackup::kExportOffsets, request, patience);
      if (!page) {
        co_return Refuse(ErrorCode::kOperationNotAttempted,
                         "this cluster's groups cannot be read: " + page.error().message);
      }
      for (const auto& exported : page->groups()) AddExported(exported, topics, groups);
      if (!page->has_next()) break;
      *request.mutable_from() = page->next();
    }
  }
  co_return groups;
}

host::Task<Answer<std::vector<std::string>>> GroupsReading(const storage::ShardCore* core,
                                                           std::set<PartitionId> partitions) {
  std::vector<std::string> reading;
  const metadata::Topic* log = core->image().TopicNamed(metadata::kOffsetsTopic);
  if (log == nullptr || partitions.empty()) co_return reading;
  for (PartitionId id{log->id, {}}; core->image().partitions.Contains(id); ++id.index) {
    admin::v1::ListGroupsRequest list;
    list.set_partition(id.index.value());
    while (true) {
      const auto page = co_await core->client.AskWithRetries(id, admin::v1::Groups::kListGroups,
                                                             list, kGroupPatience);
      if (!page) co_return std::unexpected(page.error());
      if (page->groups().empty()) break;
      for (const admin::v1::Group& listed : page->groups()) {
        list.set_page_token(listed.name());
        if (listed.member_count() == 0 || listed.protocol() == "share") continue;
        admin::v1::GetGroupRequest get;
        get.set_name(listed.name());
        const auto group = co_await core->client.AskWithRetries(id, admin::v1::Groups::kGetGroup,
                                                                get, kGroupPatience);
        if (!group) co_return std::unexpected(group.error());
        if (HasReaderIn(*group, core->image(), partitions))
          reading.push_back(listed.name().substr(listed.name().find('/') + 1));
      }
    }
  }
  co_return reading;
}

host::Task<Answer<void>> LowerOffsets(const storage::ShardCore* core, std::string mirror,
                                      GroupCopy group) {
  node::v1::CopyOffsetsRequest empty;
  empty.set_mirror(mirror);
  empty.set_only_lowers(true);
  std::vector<node::v1::CopyOffsetsRequest> requests;
  PackOffsets(group, empty, requests);
  const PartitionId home =
      metadata::HomeOf(core->image(), metadata::kOffsetsTopic, group.id).value_or(PartitionId());
  const std::string subject =
      "group " + PrintableExcerpt(group.id) + " has read records that would be removed, and ";
  for (const auto& request : requests) {
    const auto response = co_await core->client.AskWithRetries(
        home, node::v1::MirrorOffsets::kCopyOffsets, request, kGroupPatience);
    if (!response) co_return std::unexpected(response.error());
    for (const auto& result : response->groups()) {
      if (result.is_active())
        co_return Refuse(ErrorCode::kPolicyViolation,
                         subject + "has members here; stop them first");
      if (result.error().empty()) continue;
      co_return Refuse(ErrorCode::kOperationNotAttempted,
                       subject + "cannot be moved back: " + result.error());
    }
  }
  co_return Answer<void>();
}

}  // namespace weir::mirror

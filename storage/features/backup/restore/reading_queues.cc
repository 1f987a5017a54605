// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/reading_queues.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "common/metadata/internal_topics.h"
#include "proto/node/group_offsets.pb.h"
#include "storage/features/backup/collect/leader_calls.h"
#include "storage/partition/proto_ids.h"

namespace weir::tier {
namespace {

constexpr Duration kQueueSearchPatience = std::chrono::seconds(5);

host::Task<ReadingQueues> FindQueuesAt(TaskScope& scope, storage::InternalClient client,
                                       PartitionId coordinator, std::string topic) {
  node::v1::ExportOffsetsRequest request;
  partition::PutId(coordinator, &request);
  request.mutable_from()->set_is_share_group(true);
  ReadingQueues found;
  while (true) {
    const auto page =
        co_await CallLeader(scope, client, coordinator, node::v1::GroupBackup::kExportOffsets,
                            request, kQueueSearchPatience);
    found.is_complete = page.has_value();
    if (!page) co_return found;
    for (const node::v1::GroupOffsets& group : page->groups()) {
      if (!group.is_share_group()) continue;
      if (std::ranges::count(group.read_topics(), topic) > 0) found.names.insert(group.group_id());
    }
    if (!page->has_next()) co_return found;
    *request.mutable_from() = page->next();
  }
}

}  // namespace

host::Task<ReadingQueues> FindReadingQueues(TaskScope& scope, const storage::ShardCore& core,
                                            std::string topic) {
  ReadingQueues all;
  const metadata::Topic* offsets = core.image().TopicNamed(metadata::kOffsetsTopic);
  if (offsets == nullptr) co_return all;
  std::vector<host::Task<ReadingQueues>> searches;
  core.image().ForEachPartition(offsets->id, [&](const PartitionId& id, const auto&) {
    searches.push_back(FindQueuesAt(scope, core.client, id, topic));
  });
  std::vector<ReadingQueues> parts = co_await host::All(std::move(searches));
  for (ReadingQueues& part : parts) {
    all.names.merge(part.names);
    all.is_complete = all.is_complete && part.is_complete;
  }
  co_return all;
}

}  // namespace weir::tier

// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/compare/local_log.h"

#include <chrono>
#include <string>
#include <utility>

#include "common/host/sleep.h"
#include "common/metadata/mirror.h"
#include "common/metadata/topic_config.h"
#include "proto/node/mirror_comparison.pb.h"

namespace weir::mirror {
namespace {

using node::v1::MirrorComparison;
using node::v1::ReadLogBoundsResponse;

constexpr Duration kLeaderPatience = std::chrono::seconds(10);
constexpr Duration kLeaderRetryDelay = std::chrono::milliseconds(50);

node::v1::ComparedPartition ComparedOf(const PartitionId& id) {
  node::v1::ComparedPartition partition;
  partition.set_topic_id(id.topic.ToBytes());
  partition.set_partition(id.index.value());
  return partition;
}

Answer<LogBounds> BoundsIn(const Answer<ReadLogBoundsResponse>& response, int position,
                           const metadata::Image& image, const PartitionId& id) {
  const metadata::Partition* record = image.partitions.Find(id);
  if (record == nullptr) {
    return Refuse(ErrorCode::kUnknownTopicOrPartition, "a topic was deleted meanwhile; try again");
  }
  const auto unavailable = [&](const std::string& why) {
    return Refuse(ErrorCode::kLeaderNotAvailable, "partition " + image.topics.Find(id.topic)->name +
                                                      "-" + std::to_string(id.index.value()) +
                                                      " cannot be read here: " + why);
  };
  if (record->leader == kNoNode) return unavailable("it has no leader");
  if (!response) return unavailable(response.error().message);
  if (position >= response->partitions_size()) return unavailable("its leader has left it out");
  const ReadLogBoundsResponse::Bounds& said = response->partitions(position);
  if (!said.error().empty()) return unavailable(said.error());
  if (LeaderEpoch(said.leader_epoch()) != record->leader_epoch) {
    return unavailable("its leader epoch is changing");
  }
  return LogBounds{Offset(said.log_start()), Offset(said.high_watermark()), Offset(said.log_end()),
                   record->leader_epoch, said.may_be_compacted_beyond_bucket()};
}

host::Task<std::map<PartitionId, Answer<LogBounds>>> AskForBounds(
    const storage::ShardCore* core, std::vector<PartitionId> partitions) {
  std::map<NodeId, std::vector<PartitionId>> by_leader;
  std::map<NodeId, node::v1::ReadLogBoundsRequest> requests;
  for (const PartitionId& id : partitions) {
    const NodeId leader = core->peers->LeaderOf(id);
    by_leader[leader].push_back(id);
    if (leader != kNoNode) *requests[leader].add_partitions() = ComparedOf(id);
  }
  auto responses = co_await core->client.AskEach(MirrorComparison::kReadLogBounds, requests);
  std::map<PartitionId, Answer<LogBounds>> bounds;
  for (const auto& [leader, ids] : by_leader) {
    int position = 0;
    for (const PartitionId& id : ids) {
      bounds.emplace(id, BoundsIn(responses[leader], position++, core->image(), id));
    }
  }
  co_return bounds;
}

}  // namespace

host::Task<Answer<std::map<PartitionId, LogBounds>>> ReadLocalBounds(
    const storage::ShardCore* core, std::vector<PartitionId> partitions) {
  const Instant deadline = core->host.clock.Now() + kLeaderPatience;
  std::map<PartitionId, LogBounds> all;
  while (true) {
    const auto found = co_await AskForBounds(core, std::exchange(partitions, {}));
    for (const auto& [id, bounds] : found) {
      if (bounds) {
        all.emplace(id, *bounds);
        continue;
      }
      const bool may_pass = bounds.error().code == ErrorCode::kLeaderNotAvailable;
      if (!may_pass || core->host.clock.Now() >= deadline)
        co_return std::unexpected(bounds.error());
      partitions.push_back(id);
    }
    if (partitions.empty()) co_return all;
    co_await host::Sleep(core->host, kLeaderRetryDelay);
  }
}

ComparisonRules LocalRulesOf(const metadata::Image& image, const PartitionId& id) {
  ComparisonRules rules{.is_local_compacted =
                            metadata::TopicConfigOf(image, id.topic).is_compacted};
  if (const metadata::MirroredPartition* stored = image.mirrored_partitions.Find(id)) {
    rules.gap_start = stored->gap_start;
    rules.gap_end = stored->gap_end;
  }
  return rules;
}

host::Task<Answer<LogSlice>> LocalLogReader::Read(Offset offset, size_t max_bytes) {
  node::v1::ReadLogSliceRequest request;
  *request.mutable_partition() = ComparedOf(id_);
  request.set_offset(offset.value());
  request.set_max_bytes(static_cast<int32_t>(max_bytes));
  auto response = co_await core_.client.AskWithRetries(id_, MirrorComparison::kReadLogSlice,
                                                       request, kLeaderPatience);
  if (!response) co_return std::unexpected(response.error());
  co_return LogSlice{Bytes::FromString(std::move(*response->mutable_batches())),
                     Offset(response->next_offset()), response->is_deleted()};
}

host::Task<Answer<std::set<Offset>>> LocalLogReader::AbortedAcross(Offset end) {
  node::v1::ReadLogSliceRequest request;
  *request.mutable_partition() = ComparedOf(id_);
  request.set_offset(end.value());
  request.set_wants_aborted(true);
  std::set<Offset> aborted;
  while (true) {
    const auto response = co_await core_.client.AskWithRetries(id_, MirrorComparison::kReadLogSlice,
                                                               request, kLeaderPatience);
    if (!response) co_return std::unexpected(response.error());
    for (const int64_t first : response->aborted_from()) {
      if (Offset(first) < end) aborted.emplace(first);
    }
    if (response->next_offset() <= request.offset()) co_return aborted;
    request.set_offset(response->next_offset());
  }
}

host::Task<Answer<std::optional<EpochEnd>>> LocalLogReader::EndOf(LeaderEpoch epoch) {
  node::v1::FindEpochEndRequest request;
  *request.mutable_partition() = ComparedOf(id_);
  request.set_leader_epoch(epoch.value());
  const auto response = co_await core_.client.AskWithRetries(id_, MirrorComparison::kFindEpochEnd,
                                                             request, kLeaderPatience);
  if (!response) co_return std::unexpected(response.error());
  if (response->leader_epoch() < 0) co_return std::nullopt;
  co_return EpochEnd{LeaderEpoch(response->leader_epoch()), Offset(response->end_offset())};
}

}  // namespace weir::mirror

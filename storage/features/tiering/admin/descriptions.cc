// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/admin/descriptions.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <numeric>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/api/caveats.h"
#include "common/metadata/topic_config.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/status/shard_monitor.h"

namespace weir::tier {
namespace {

using admin::v1::Bucket;
using admin::v1::BucketUsage;
using admin::v1::TopicTiering;

// Keeps the response for a topic of 10,000 partitions small.
constexpr int kPartitionErrorsMax = 100;
constexpr std::string_view kDamagedCount = "damaged_object_count";

BucketUsage UsageOf(const TopicUsage& requests) {
  BucketUsage usage;
  usage.set_put_requests(requests.requests[kPutObject]);
  usage.set_get_requests(requests.requests[kGetObject]);
  usage.set_list_requests(requests.requests[kListObjects]);
  usage.set_delete_requests(requests.requests[kDeleteObject]);
  usage.set_failed_requests(std::reduce(requests.failures.begin(), requests.failures.end()));
  usage.set_uploaded_bytes(requests.uploaded_bytes);
  usage.set_downloaded_bytes(requests.downloaded_bytes);
  return usage;
}

void AddUsage(const BucketUsage& part, BucketUsage& sum) {
  sum.set_put_requests(sum.put_requests() + part.put_requests());
  sum.set_get_requests(sum.get_requests() + part.get_requests());
  sum.set_list_requests(sum.list_requests() + part.list_requests());
  sum.set_delete_requests(sum.delete_requests() + part.delete_requests());
  sum.set_failed_requests(sum.failed_requests() + part.failed_requests());
  sum.set_uploaded_bytes(sum.uploaded_bytes() + part.uploaded_bytes());
  sum.set_downloaded_bytes(sum.downloaded_bytes() + part.downloaded_bytes());
  sum.set_cache_hits(sum.cache_hits() + part.cache_hits());
  sum.set_cache_misses(sum.cache_misses() + part.cache_misses());
}

// Of one topic, or of everything.
BucketUsage ShardUsage(const Reading& shard, const std::optional<TopicId>& only) {
  BucketUsage sum;
  for (const auto& [topic, requests] : shard.usage.topics) {
    if (topic == only.value_or(topic)) AddUsage(UsageOf(requests), sum);
  }
  for (const auto& [topic, reads] : shard.status.reads) {
    if (topic != only.value_or(topic)) continue;
    sum.set_cache_hits(sum.cache_hits() + reads.cache_hits);
    sum.set_cache_misses(sum.cache_misses() + reads.cache_misses);
  }
  return sum;
}

TopicTiering::Partition UnreportedPartition(PartitionIndex index) {
  TopicTiering::Partition partition;
  partition.set_partition(index.value());
  partition.set_local_start_offset(-1);
  partition.set_high_watermark(-1);
  partition.set_local_bytes(-1);
  partition.set_upload_lag_bytes(-1);
  partition.set_upload_lag_ms(-1);
  return partition;
}

void AddToTotals(const TopicTiering::Partition& partition, TopicTiering& topic) {
  topic.set_remote_bytes(topic.remote_bytes() + partition.remote_bytes());
  if (partition.local_bytes() < 0) return;
  topic.set_local_bytes(topic.local_bytes() + partition.local_bytes());
  topic.set_upload_lag_bytes(topic.upload_lag_bytes() + partition.upload_lag_bytes());
  topic.set_upload_lag_ms(std::max(topic.upload_lag_ms(), partition.upload_lag_ms()));
}

Bucket::Claim ClaimOf(const Status& status) {
  switch (status.claim ? status.claim->state : ClaimState::kUnknown) {
    case ClaimState::kOwned:
      return Bucket::CLAIM_OWNED;
    case ClaimState::kForeign:
      return Bucket::CLAIM_FOREIGN;
    case ClaimState::kSuperseded:
      return Bucket::CLAIM_SUPERSEDED;
    case ClaimState::kMarkerMissing:
      return Bucket::CLAIM_MARKER_MISSING;
    case ClaimState::kUnknown:
      break;
  }
  return Bucket::CLAIM_UNSPECIFIED;
}

std::optional<Error> FirstFailure(const Reading& shard) {
  if (shard.read_failure) return shard.read_failure;
  for (const auto& [id, upload] : shard.status.uploads) {
    if (upload.error) return upload.error;
  }
  return std::nullopt;
}

void PutMaintenance(const MaintenanceStatus& status, bool is_damage_listed,
                    Bucket::Maintenance& out) {
  out.set_backed_up_at_ms(status.backed_up_at.value_or(WallTime()).ms);
  out.set_backup_error(PrintableMessage(status.backup_error));
  out.set_swept_at_ms(status.swept_at.value_or(WallTime()).ms);
  out.set_sweep_error(PrintableMessage(status.sweep_error));
  Bucket::Scrub& scrub = *out.mutable_scrub();
  scrub.set_running(status.scrub.is_running);
  scrub.set_started_at_ms(status.scrub.started_at.value_or(WallTime()).ms);
  scrub.set_completed_at_ms(status.scrub.completed_at.value_or(WallTime()).ms);
  scrub.set_checked_objects(status.scrub.checked_objects);
  scrub.set_checked_bytes(status.scrub.checked_bytes);
  scrub.set_error(PrintableMessage(status.scrub.Failure(is_damage_listed)));
}

void AddNodeState(const Bucket::NodeState& state, Bucket& sum) {
  if (sum.nodes().empty() || sum.nodes().rbegin()->node_id() != state.node_id()) {
    *sum.add_nodes() = state;
    return;
  }
  Bucket::NodeState& known = *sum.mutable_nodes()->rbegin();
  // Every problem has a higher number than CLAIM_OWNED.
  known.set_claim(std::max(known.claim(), state.claim()));
  if (known.error().empty()) known.set_error(state.error());
}

// The metadata keeps these across restarts, whereas a node forgets the objects that it has found.
OffsetRanges MarkedDamage(const metadata::RemoteLog& log) {
  return Overlapping(DecodeRoot(log.root).value_or(Root()).damaged, {log.start, log.end});
}

bool ListsAllMarkedDamage(const metadata::Image& image, const Bucket& bucket) {
  std::map<PartitionId, OffsetRanges> listed;
  for (const Bucket::DamagedObject& object : bucket.damaged_objects()) {
    const TopicId* topic = image.topic_ids.Find(object.topic());
    if (topic == nullptr) continue;
    AddRange(listed[{*topic, PartitionIndex(object.partition())}],
             {Offset(object.start_offset()), Offset(object.end_offset())});
  }
  for (const auto& [id, remote] : image.remote_logs) {
    for (const OffsetRange& range : MarkedDamage(remote)) {
      const OffsetRange kept{std::max(range.start, remote.start), std::min(range.end, remote.end)};
      if (!Covers(listed[id], kept)) return false;
    }
  }
  return true;
}

void QualifyDamagedCount(const metadata::Image& image, Bucket& bucket) {
  if (!ListsAllMarkedDamage(image, bucket)) {
    api::AddCaveat(bucket, kDamagedCount, api::kPartial,
                   "Offsets are marked as damaged whose objects no node lists now. weir topic "
                   "describe shows them.");
  }
  if (!bucket.unavailable_nodes().empty()) {
    api::AddCaveat(bucket, kDamagedCount, api::kPartial,
                   "The nodes that did not respond may know of damaged objects.");
  }
  if (!api::IsUnfoundedZero(bucket, kDamagedCount, bucket.damaged_object_count())) return;
  for (admin::v1::Caveat& caveat : *bucket.mutable_caveats()) {
    if (caveat.field() == kDamagedCount) caveat.set_kind(std::string(api::kUnknown));
  }
}

}  // namespace

TopicTiering::State TieringStateOf(const metadata::Image& image, const TopicId& topic) {
  const metadata::TieringConfig config = metadata::TopicConfigOf(image, topic).tiering;
  if (config.is_enabled) {
    return config.is_copy_disabled ? TopicTiering::STATE_COPY_DISABLED : TopicTiering::STATE_ON;
  }
  auto at = image.remote_logs.LowerBound({topic, PartitionIndex(0)});
  for (; at != image.remote_logs.end() && at->first.topic == topic; ++at) {
    if (at->second.is_active) return TopicTiering::STATE_TURNING_OFF;
  }
  return TopicTiering::STATE_OFF;
}

TopicTiering DescribeShardTopic(const Reading& shard, const TopicId& topic,
                                const std::vector<LocalExtent>& led) {
  TopicTiering part;
  *part.mutable_usage() = ShardUsage(shard, topic);
  for (const LocalExtent& local : led) {
    TopicTiering::Partition& out = *part.add_partitions();
    out.set_partition(local.partition.value());
    out.set_local_start_offset(local.start.value());
    out.set_high_watermark(local.high_watermark.value());
    out.set_local_bytes(local.bytes);
    const auto upload = shard.status.uploads.find({topic, local.partition});
    if (upload == shard.status.uploads.end()) {
      out.set_upload_lag_bytes(local.bytes);
      continue;
    }
    out.set_upload_lag_bytes(upload->second.pending_bytes);
    out.set_upload_lag_ms(UploadLag(upload->second, shard.at) / std::chrono::milliseconds(1));
    out.set_error(PrintableMessage(upload->second.error));
    const auto download = shard.status.downloads.find({topic, local.partition});
    if (download == shard.status.downloads.end()) continue;
    out.set_upload_lag_bytes(0);
    out.set_download_lag_offsets(download->second.lag_offsets);
    if (download->second.error) out.set_error(PrintableMessage(download->second.error));
  }
  return part;
}

void AddTopicPart(const TopicTiering& part, TopicTiering& sum) {
  AddUsage(part.usage(), *sum.mutable_usage());
  sum.mutable_partitions()->MergeFrom(part.partitions());
  int errors = 0;
  for (TopicTiering::Partition& partition : *sum.mutable_partitions()) {
    if (!partition.error().empty() && ++errors > kPartitionErrorsMax) partition.clear_error();
  }
}

TopicTiering DescribeTopic(const metadata::Image& image, const TopicId& topic,
                           const TopicTiering& sum) {
  // During a failover two nodes can report one partition.
  std::map<int32_t, const TopicTiering::Partition*> reported;
  for (const auto& partition : sum.partitions()) reported[partition.partition()] = &partition;
  TopicTiering out;
  out.set_state(TieringStateOf(image, topic));
  *out.mutable_usage() = sum.usage();
  image.ForEachPartition(topic, [&](const PartitionId& id, const metadata::Partition& /*any*/) {
    const auto found = reported.find(id.index.value());
    TopicTiering::Partition& partition = *out.add_partitions();
    partition = found != reported.end() ? *found->second : UnreportedPartition(id.index);
    const metadata::RemoteLog* remote = image.remote_logs.Find(id);
    const bool is_active = remote != nullptr && remote->is_active;
    partition.set_remote_start_offset(is_active ? remote->start.value() : -1);
    partition.set_remote_end_offset(is_active ? remote->end.value() : -1);
    partition.set_remote_bytes(is_active ? remote->bytes : 0);
    for (const OffsetRange& range : is_active ? MarkedDamage(*remote) : OffsetRanges()) {
      TopicTiering::OffsetRange& damaged = *partition.add_damaged_ranges();
      damaged.set_start_offset(range.start.value());
      damaged.set_end_offset(range.end.value());
    }
    AddToTotals(partition, out);
  });
  return out;
}

Bucket DescribeShardBucket(const Reading& shard, NodeId node, const metadata::Image& image) {
  Bucket part;
  Bucket::NodeState& state = *part.add_nodes();
  state.set_node_id(node.value());
  state.set_location(shard.location);
  state.set_claim(ClaimOf(shard.status));
  state.set_error(PrintableMessage(FirstFailure(shard)));
  *part.mutable_usage() = ShardUsage(shard, std::nullopt);
  if (CannotCheckBucket(shard)) {
    api::AddCaveat(part, kDamagedCount, api::kPartial,
                   "Node " + std::to_string(node.value()) +
                       " cannot check the bucket now, so it does not know what is damaged.");
  }
  for (const auto& [key, object] : shard.status.damaged) {
    const metadata::Topic* topic = image.topics.Find(object.partition.topic);
    if (topic == nullptr) continue;
    Bucket::DamagedObject& out = *part.add_damaged_objects();
    out.set_key(key);
    out.set_topic(topic->name);
    out.set_partition(object.partition.index.value());
    out.set_start_offset(object.start.value());
    out.set_end_offset(object.end.value());
    out.set_missing(object.error.kind == Error::Kind::kNotFound);
    out.set_unreadable(object.error.kind == Error::Kind::kUnreadable);
    out.set_error(PrintableMessage(object.error));
  }
  if (shard.status.maintenance) {
    part.mutable_maintenance()->set_node_id(node.value());
    PutMaintenance(*shard.status.maintenance, !part.damaged_objects().empty(),
                   *part.mutable_maintenance());
  }
  return part;
}

void AddBucketPart(const Bucket& part, Bucket& sum) {
  for (const Bucket::NodeState& state : part.nodes()) AddNodeState(state, sum);
  AddUsage(part.usage(), *sum.mutable_usage());
  if (part.has_maintenance() && !sum.has_maintenance()) {
    *sum.mutable_maintenance() = part.maintenance();
  }
  sum.mutable_damaged_objects()->MergeFrom(part.damaged_objects());
  api::InheritCaveats(sum, part, kDamagedCount);
}

Bucket DescribeBucket(const metadata::Image& image, Bucket sum) {
  for (const auto& [id, remote] : image.remote_logs) {
    sum.set_remote_bytes(sum.remote_bytes() + remote.bytes);
    if (remote.is_active) sum.set_partition_count(sum.partition_count() + 1);
  }
  sum.set_restoring(image.bucket.is_restoring);
  std::map<std::string, Bucket::DamagedObject> by_key;
  for (const auto& object : sum.damaged_objects()) by_key.emplace(object.key(), object);
  sum.clear_damaged_objects();
  for (auto& [key, object] : by_key) *sum.add_damaged_objects() = std::move(object);
  sum.set_damaged_object_count(sum.damaged_objects_size());
  QualifyDamagedCount(image, sum);
  return sum;
}

}  // namespace weir::tier

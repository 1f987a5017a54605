// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/tiering/tiered_storage.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/metadata/diff.h"
#include "common/metadata/tiering.h"
#include "storage/features/tiering/claim/markers.h"
#include "storage/features/tiering/stored_backup/backup.h"
#include "storage/storage_node.h"
#include "tests/checker/tiering/pending_work.h"

namespace weir::checker {
namespace {

constexpr size_t kReadBytes = 1 << 20;
constexpr Duration kReadTimeout = std::chrono::milliseconds(100);
// Not a divisor of the backup interval, or it could always look just before a sweep.
constexpr Duration kSettlePause = std::chrono::milliseconds(370);

std::string NameOf(NodeId node) { return "node-" + std::to_string(node.value()); }

// Null unless the replica can be read now.
partition::Partition* ReplicaOn(const storage::StorageNode* node, const PartitionId& id) {
  partition::Partition* replica = node == nullptr ? nullptr : node->Find(id);
  return replica != nullptr && replica->settled_log() != nullptr ? replica : nullptr;
}

// Batches that have left the node's memory are learned later, from another replica or the bucket.
void SawReplica(const partition::Partition& replica, TieredPartition& partition) {
  CommittedLog& log = partition.log;
  if (replica.leads()) partition.start.LeaderStartsAt(*replica.leading(), replica.log()->start());
  log.SawLogEnd(replica.log()->end());
  const Offset high_watermark = replica.high_watermark();
  if (!partition.is_durable || high_watermark <= log.end()) return;
  log.SawHighWatermark(high_watermark);
  if (const auto recent = replica.log()->ReadRecent(log.end(), high_watermark, kReadBytes)) {
    LogCopy copy{.from = log.end(), .to = log.end()};
    copy.Add(Join(recent->records));
    log.Extend(copy);
  }
}

}  // namespace

TieredPartition::TieredPartition(const std::string& name, const metadata::TopicConfig& config,
                                 Findings& findings)
    : is_durable(config.durability == metadata::Durability::kFlush &&
                 !config.unclean_leader_election),
      log(name, config.is_compacted, findings),
      start(log, findings) {}

TieredStorage::TieredStorage(cluster::Cluster& cluster, sim::SimBucket& bucket)
    : cluster_(cluster), bucket_(bucket) {
  bucket.Observe([this](const sim::BucketRequest& request) { SawRequest(request); });
}

TieredPartition* TieredStorage::Find(const PartitionId& id) {
  const auto found = partitions_.find(id);
  return found == partitions_.end() ? nullptr : found->second.get();
}

void TieredStorage::Look(const metadata::Image& image) {
  if (image.index != image_.index) SawImage(image);
  for (const std::string& key : std::exchange(new_backups_, {})) SawBackup(key);
  const sim::Life* life = cluster_.world().last_ran();
  if (life == nullptr || !life->alive || !life->process.starts_with("node-")) return;
  if (const storage::StorageNode* node = cluster_.node(life->process)) SawNode(*node);
}

void TieredStorage::SawRequest(const sim::BucketRequest& request) {
  // A marker's key is all of its content, so writing it again changes nothing.
  if (request.key.starts_with(tier::kOwnersFolder)) return;
  if (request.operation == sim::BucketOperation::kDelete) return objects_.Deleted(request.key);
  objects_.Written(request.key);
  if (tier::ParseBackupKey(image_.bucket.origin, request.key)) new_backups_.push_back(request.key);
}

void TieredStorage::SawBackup(const std::string& key) {
  const auto backup = tier::DecodeBackup(bucket_.objects().at(key).view());
  if (!backup) return findings_.Add(Checker::kContents, key, ": ", backup.error().message);
  BucketObjects::Keys referenced;
  for (const auto& [id, remote] : backup->image.remote_logs) {
    referenced.merge(BucketObjects::Keys(StoredLogOf(id, remote).keys()));
  }
  const tier::BackupName name = tier::ParseBackupKey(image_.bucket.origin, key).value();
  for (const auto& [id, cut] : backup->cuts) {
    for (const tier::ManifestEntry& entry : cut.tail) {
      referenced.insert(
          tier::TailKey(tier::TailFolder(image_.bucket.origin, name), id, entry.base));
    }
  }
  objects_.BackedUp(name, key, std::move(referenced));
}

void TieredStorage::SawImage(const metadata::Image& image) {
  const metadata::Changes changes = metadata::Diff(image_, image);
  image_ = image;
  const auto comes_or_goes = [](const auto& change) { return !change.before || !change.after; };
  if (!changes.configs.empty() || std::ranges::any_of(changes.partitions, comes_or_goes)) {
    Configure();
  }
  for (const auto& change : changes.remote_logs) {
    if (change.after) {
      SawCommit(change.key, *change.after);
    } else {
      objects_.Committed(change.key, {});
    }
  }
}

void TieredStorage::Configure() {
  std::erase_if(partitions_,
                [this](const auto& each) { return !image_.partitions.Contains(each.first); });
  for (const auto& [topic_id, topic] : image_.topics) {
    const auto tiering = EffectiveTopicConfig(image_, topic_id, metadata::kRemoteStorageEnable);
    if (tiering.is_default && !topic.is_tiered_by_default) continue;
    const metadata::TopicConfig config = TopicConfigOf(image_, topic_id);
    image_.ForEachPartition(topic_id, [&](const PartitionId& id, const auto& assignment) {
      std::unique_ptr<TieredPartition>& partition = partitions_[id];
      const std::string name = topic.name + "/" + std::to_string(id.index.value());
      if (!partition) partition = std::make_unique<TieredPartition>(name, config, findings_);
      partition->start.Configured(config, assignment.leader_epoch);
    });
  }
}

void TieredStorage::SawCommit(const PartitionId& id, const metadata::RemoteLog& remote) {
  const StoredLog stored = StoredLogOf(id, remote);
  objects_.Committed(id, stored.keys());
  TieredPartition& partition = *partitions_.at(id);
  CommittedLog& log = partition.log;
  const Offset old_end = partition.start.remote().end;
  partition.start.Committed(remote, WallNow());
  if (!remote.is_active || remote.is_empty()) return;
  // Only compaction replaces objects.
  const Offset changed_from = log.is_compacted() ? remote.start : old_end;
  const LogCopy copy = ReadBucket(stored, std::max(changed_from, partition.start.given_up()));
  if (partition.is_durable) log.CheckStable(remote.end);
  log.Extend(copy);
  log.CheckCopy(copy);
}

// This runs after every event, so it looks up only the replicas that have something to tell.
void TieredStorage::SawNode(const storage::StorageNode& node) {
  for (const auto& shard : node.shards()) {
    if (shard->partitions() == nullptr) continue;
    for (const auto& [id, kept] : shard->partitions()->kept().here()) {
      const log::Log* log = kept.partition->settled_log();
      if (log == nullptr || log->end() == Offset(0)) continue;
      if (TieredPartition* partition = Find(id)) SawReplica(*kept.partition, *partition);
    }
  }
}

void TieredStorage::CheckCopies(bool is_final) {
  const metadata::Image image = image_;
  for (const auto& [id, remote] : image.remote_logs) {
    TieredPartition* partition = Find(id);
    if (partition == nullptr || !(is_final || partition->log.is_compacted())) continue;
    const LogStart& start = partition->start;
    partition->log.CheckCopy(ReadBucket(StoredLogOf(id, start.remote()), start.given_up()));
    for (const metadata::Replica& replica : image.partitions.Find(id)->replicas) {
      CheckReplica(id, NameOf(replica.node));
    }
  }
}

// The replica may fail, restart its log or be deleted during any read, which ends the copy there.
void TieredStorage::CheckReplica(const PartitionId& id, const std::string& node) {
  sim::World& world = cluster_.world();
  const partition::Partition* replica = ReplicaOn(cluster_.node(node), id);
  if (replica == nullptr || Find(id) == nullptr) return;
  const Offset start = std::max(replica->log()->start(), Find(id)->start.given_up());
  LogCopy copy{.source = node, .from = start, .to = start, .read_from = world.now()};
  for (; replica != nullptr; replica = ReplicaOn(cluster_.node(node), id)) {
    const Offset end = std::min(replica->high_watermark(), replica->log()->written());
    if (copy.to >= end || copy.to < replica->log()->start()) break;
    const auto read = std::make_shared<std::optional<Result<Bytes>>>();
    replica->settled_log()->Read(copy.to, end, kReadBytes,
                                 [read](Result<Bytes> batches) { *read = std::move(batches); });
    if (!world.RunUntil([&] { return read->has_value(); }, kReadTimeout)) break;
    const Bytes batches = (*read)->value_or(Bytes());
    if (batches.empty()) break;
    copy.Add(batches);
  }
  copy.read_until = world.now();
  if (TieredPartition* partition = Find(id)) partition->log.CheckCopy(copy);
}

void TieredStorage::AwaitSettled(Duration within) {
  const Instant deadline = cluster_.world().now() + within;
  while (const auto unsettled = FindUnsettled()) {
    if (!findings_.empty()) return;
    if (cluster_.world().now() >= deadline) return findings_.Add(unsettled->by, unsettled->words);
    cluster_.world().RunFor(kSettlePause);
  }
  CheckCopies(true);
}

std::optional<Finding> TieredStorage::FindUnsettled() {
  for (const auto& [id, partition] : partitions_) {
    const std::string work = PendingWorkOf(id, *partition);
    if (!work.empty()) return Finding{Checker::kProgress, partition->log.name() + ": " + work};
  }
  if (const auto orphans = objects_.Orphans(); !orphans.empty()) {
    return Finding{Checker::kOrphans, std::to_string(orphans.size()) +
                                          " objects are never swept, such as " + orphans.back()};
  }
  if (bucket_.pending_writes() > 0) {
    return Finding{Checker::kProgress, "the writes to the bucket never pause"};
  }
  return std::nullopt;
}

std::string TieredStorage::PendingWorkOf(const PartitionId& id, const TieredPartition& partition) {
  IdlePartition idle{partition.start.config(), partition.start.remote(), WallNow()};
  const metadata::Partition& assignment = *image_.partitions.Find(id);
  if (assignment.leader == kNoNode) return "it has no leader";
  for (const metadata::Replica& each : assignment.replicas) {
    const std::string node = NameOf(each.node);
    const partition::Partition* replica = ReplicaOn(cluster_.node(node), id);
    if (replica == nullptr) return node + " has no open log";
    if (each.node == assignment.leader) idle.high_watermark = replica->high_watermark();
    idle.local_logs.push_back({node, static_cast<int64_t>(replica->log()->bytes())});
    const auto closed = replica->log()->ClosedSegments();
    if (!closed.empty()) idle.local_logs.back().oldest = closed.front();
  }
  idle.largest_timestamp = partition.log.LargestTimestamp(idle.remote.start, idle.remote.end);
  if (partition.log.is_compacted()) {
    const LogCopy copy = ReadBucket(StoredLogOf(id, idle.remote), Offset(0));
    idle.records = copy.records.size();
    idle.obsolete_records = partition.log.CountObsolete(copy);
  }
  return PendingWork(idle);
}

StoredLog TieredStorage::StoredLogOf(const PartitionId& id, const metadata::RemoteLog& remote) {
  return {bucket_.objects(), {image_.bucket.origin, id}, remote, findings_};
}

LogCopy TieredStorage::ReadBucket(const StoredLog& stored, Offset from) {
  LogCopy copy = stored.Read(from);
  copy.read_from = copy.read_until = cluster_.world().now();
  return copy;
}

}  // namespace weir::checker

// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/restore_preview.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "common/base/concat.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/placement.h"
#include "common/metadata/tiering.h"
#include "common/metadata/topic_config.h"
#include "storage/features/backup/restore/restore_plan.h"
#include "storage/features/backup/restore/restored_mirrors.h"
#include "storage/features/backup/restore/restored_readers.h"
#include "storage/features/backup/restore/rewind.h"
#include "storage/features/tiering/core/root.h"

namespace weir::tier {
namespace {

using admin::v1::RestoreClusterResponse;

void DescribePartition(const Backup& backup, const PartitionId& id,
                       RestoreClusterResponse::Partition& out) {
  out.set_partition(id.index.value());
  const LogCut cut = backup.CutOf(id);
  out.set_aborted_transaction_count(cut.open_transaction_count);
  out.set_missing_count(cut.missing_count);
  const metadata::RemoteLog* log = RestoredLog(backup, id);
  const bool has_left_bucket = log == nullptr && !metadata::IsTiered(backup.image, id.topic);
  out.set_unavailable(cut.is_unavailable || has_left_bucket);
  if (log == nullptr) return;
  out.set_start_offset(log->start.value());
  out.set_end_offset(RestoredEnd(backup, id).value());
  out.set_bytes(log->bytes);
  for (const ManifestEntry& entry : cut.tail) out.set_bytes(out.bytes() + entry.bytes);
  out.set_complete_until_ms(CompleteUntil(backup, id).value_or(WallTime{0}).ms);
}

void DescribeTopic(const Backup& backup, const TopicId& topic, int32_t node_count,
                   RestoreClusterResponse::Topic& out) {
  out.set_tiered(IsRestoredFromBucket(backup, topic));
  out.set_partition_count(backup.image.PartitionCount(topic));
  int32_t factor = 0;
  backup.image.ForEachPartition(topic, [&](const PartitionId& id, const auto& partition) {
    factor = std::max(factor, metadata::TargetReplicationFactor(partition));
    if (out.tiered()) DescribePartition(backup, id, *out.add_partitions());
  });
  out.set_original_replication_factor(factor);
  out.set_replication_factor(std::min(factor, node_count));
}

void AddSecurityWarnings(const security::State& saved, const security::State& current,
                         bool enforces_acls, RestoreClusterResponse& out) {
  if (!saved.acls.empty() && !enforces_acls) {
    out.add_warnings(
        "The backup has ACLs, but this cluster does not enforce them, so every client can read the "
        "restored records. To prevent that, restart its processes with --authorization=enforce "
        "first.");
  }
  for (const auto& [name, user] : current.users) {
    const security::User* old = saved.users.Find(name);
    if (old == nullptr || *old == user) continue;
    out.add_warnings("User " + name + " already exists here, and keeps the password that it has.");
  }
  if (!saved.tokens.empty()) out.add_warnings("Delegation tokens are not restored.");
}

void AddTransactionWarnings(const Backup& backup, RestoreClusterResponse& out) {
  const metadata::Image& image = backup.image;
  if (!backup.has_restore_point && !image.remote_logs.empty() &&
      image.TopicNamed(metadata::kTransactionsTopic) != nullptr) {
    out.add_warnings(
        "The backup has no restore point, because the old cluster was below level 8 of the feature "
        "metadata. Transactions near the end of a partition can come back incomplete, and group "
        "offsets can disagree with them.");
  }
  std::set<std::string> behind;
  for (const auto& [id, cut] : backup.cuts) {
    const metadata::Topic* topic = image.topics.Find(id.topic);
    if (cut.misses_transactions && topic != nullptr) behind.insert(topic->name);
  }
  for (const auto& [id, topic] : image.topics) {
    const bool was_draining = !metadata::IsTiered(image, id) && IsRestoredFromBucket(backup, id);
    if (was_draining && backup.has_restore_point) behind.insert(topic.name);
  }
  for (const std::string& topic : behind) {
    out.add_warnings("Topic " + topic +
                     " is not in the bucket up to the restore point, so transactions that wrote to "
                     "it can come back incomplete.");
  }
}

void AddUnavailableWarnings(const Backup& backup, RestoreClusterResponse& out) {
  const std::map<std::string, std::string> consequences = {
      {metadata::kOffsetsTopic,
       "The groups and routes that they coordinate come back as in an earlier backup, and repeat "
       "what they have processed since. A group that no intact backup had has no offsets."},
      {metadata::kTransactionsTopic, "Transactions that they coordinate can come back incomplete."},
      {metadata::kSchemasTopic,
       "The schemas come back as in an earlier backup, so recent records may lack theirs."}};
  for (const auto& [name, consequence] : consequences) {
    const metadata::Topic* topic = backup.image.TopicNamed(name);
    if (topic == nullptr) continue;
    const auto count = std::ranges::count(backup.unavailable, topic->id, &PartitionId::topic);
    if (count == 0) continue;
    out.add_warnings(Concat("Partitions of ", name, " were unavailable for this backup (", count,
                            " of ", backup.image.PartitionCount(topic->id), "). ", consequence));
  }
}

void AddDefaultWarnings(const Backup& backup, const metadata::Image& cluster,
                        RestoreClusterResponse& out) {
  std::set<std::pair<std::string, std::string>> kept;
  for (const auto& [id, topic] : backup.image.topics) {
    for (const auto& setting : KeptDefaults(backup, id, cluster, true)) kept.insert(setting);
  }
  for (const auto& [key, value] : kept) {
    out.add_warnings("This cluster has another default for " + key +
                     ". Tiered topics that had the built-in default get " + key + "=" + value +
                     " as their own setting, so that they keep their records.");
  }
}

template <class Response>
void AddEarlierBackupWarning(const Backup& backup, const TopicId& topic, Response& out) {
  const auto is_unavailable = [&](const auto& each) { return each.second.is_unavailable; };
  if (std::none_of(backup.cuts.lower_bound({topic, PartitionIndex(0)}),
                   backup.cuts.upper_bound({topic, PartitionIndex::Max()}), is_unavailable))
    return;
  out.add_warnings("A partition of " + backup.image.topics.Find(topic)->name +
                   " was unavailable for this backup, so it is older than the others. "
                   "To restore them as of one moment, choose an earlier backup with --before.");
}

// Empty if nothing has expired.
std::string DescribeExpiry(const Backup& backup, const TopicId& topic, WallTime now) {
  const metadata::TopicConfig config = metadata::TopicConfigOf(backup.image, topic);
  if (!config.is_deleted_by_age || config.retention_ms < 0) return "";
  const WallTime before{now.ms - config.retention_ms};
  bool has_expired = false;
  bool has_current = false;
  backup.image.ForEachPartition(topic, [&](const PartitionId& id, const auto&) {
    const metadata::RemoteLog* log = RestoredLog(backup, id);
    if (log == nullptr) return;
    const LogCut cut = backup.CutOf(id);
    for (const ManifestEntry& entry : cut.tail) {
      (entry.retention_time() < before ? has_expired : has_current) = true;
    }
    if (log->is_empty()) return;
    const Root root = DecodeRoot(log->root).value_or(Root());
    has_expired = has_expired || root.oldest.retention_time < before;
    has_current = has_current || root.retention_time.value_or(now) >= before;
  });
  if (!has_expired) return "";
  return Concat("Topic ", backup.image.topics.Find(topic)->name,
                " has retention.ms=", config.retention_ms, ", which deletes ",
                has_current ? "the oldest" : "all", " of its records right after the restore.");
}

void AddExpiryWarnings(const Backup& backup, WallTime now, RestoreClusterResponse& out) {
  for (const auto& [name, id] : backup.image.topic_ids) {
    const std::string expiry = DescribeExpiry(backup, id, now);
    if (!expiry.empty()) out.add_warnings(expiry);
  }
}

}  // namespace

Answer<RestoreClusterResponse> PrepareRestore(const admin::v1::RestoreClusterRequest& request,
                                              const RestoreTarget& target, Backup& backup) {
  RETURN_IF_ERROR(FitIntoCluster(backup, target.image, target.audit_topic));
  RestoreClusterResponse out = PreviewRestore(backup, target.image, target.enforces_acls);
  const Backlogs saved = SavedBacklogs(backup);
  RETURN_IF_ERROR(Rewind(request, backup, out));
  AddReaders(backup, saved, out);
  AddExpiryWarnings(backup, target.now, out);
  return out;
}

void AddExpiryWarning(const Backup& backup, const TopicId& topic, WallTime now,
                      admin::v1::RestoreTopicResponse& out) {
  const std::string expiry = DescribeExpiry(backup, topic, now);
  if (!expiry.empty()) out.add_warnings(expiry + " To keep them, give a longer --retention-ms.");
}

RestoreClusterResponse PreviewRestore(const Backup& backup, const metadata::Image& cluster,
                                      bool enforces_acls) {
  const metadata::Image& image = backup.image;
  RestoreClusterResponse out;
  out.set_source_cluster_id(image.cluster_id.ToBytes());
  out.set_backed_up_at_ms(backup.taken_at.ms);
  const auto node_count = static_cast<int32_t>(metadata::PlaceableOrAway(cluster).size());
  for (const auto& [name, id] : image.topic_ids) {
    if (metadata::IsInternalTopic(name)) continue;
    RestoreClusterResponse::Topic& topic = *out.add_topics();
    topic.set_topic(name);
    DescribeTopic(backup, id, node_count, topic);
    AddEarlierBackupWarning(backup, id, out);
  }
  std::set<std::string> groups;
  for (const auto& group : RestoredOffsets(backup)) groups.insert(group.group_id());
  out.set_group_count(static_cast<int32_t>(groups.size()));
  out.set_user_count(static_cast<int32_t>(image.security.users.size()));
  out.set_acl_count(static_cast<int32_t>(image.security.acls.size()));
  out.set_route_count(static_cast<int32_t>(image.routes.size()));
  out.set_schema_count(backup.schemas.schema_count);
  AddSecurityWarnings(image.security, cluster.security, enforces_acls, out);
  out.set_has_restore_point(backup.has_restore_point);
  AddTransactionWarnings(backup, out);
  AddUnavailableWarnings(backup, out);
  for (const auto& [name, route] : image.routes) {
    if (!MayRepeatCopies(backup, route, cluster)) continue;
    out.add_warnings("Route " + name + " can repeat its last copies before the backup.");
  }
  AddDefaultWarnings(backup, cluster, out);
  for (const std::string& warning : MirrorWarnings(backup, cluster)) out.add_warnings(warning);
  return out;
}

admin::v1::RestoreTopicResponse PreviewTopicRestore(const Backup& backup, const TopicId& topic,
                                                    const metadata::Image& cluster) {
  admin::v1::RestoreTopicResponse out;
  out.set_backed_up_at_ms(backup.taken_at.ms);
  const auto node_count = static_cast<int32_t>(metadata::PlaceableOrAway(cluster).size());
  DescribeTopic(backup, topic, node_count, *out.mutable_topic());
  AddEarlierBackupWarning(backup, topic, out);
  if (!metadata::IsTiered(backup.image, topic)) {
    out.add_warnings(
        "Tiering was being turned off, and partitions that had finished come back empty. An "
        "earlier backup can have their records: choose one with --before.");
  }
  for (const auto& partition : out.topic().partitions()) {
    if (partition.aborted_transaction_count() == 0) continue;
    out.add_warnings(Concat("Partition ", partition.partition(), " had open transactions (",
                            partition.aborted_transaction_count(),
                            "). They come back aborted, also if they were committed later."));
  }
  for (const auto& [key, value] : KeptDefaults(backup, topic, cluster, false)) {
    out.add_warnings(Concat("The cluster's default for ", key, " has changed. The topic gets ", key,
                            "=", value, " as its own setting, so that it keeps its records."));
  }
  for (const node::v1::GroupOffsets& group : RestoredOffsets(backup)) {
    for (const node::v1::GroupOffsets::Offset& each : group.offsets()) {
      if (each.topic_id() != topic.ToBytes()) continue;
      admin::v1::RestoreTopicResponse::Position& added = *out.add_positions();
      added.set_group(group.group_id());
      added.set_partition(each.partition());
      added.set_offset(each.offset());
    }
  }
  return out;
}

}  // namespace weir::tier

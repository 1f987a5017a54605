// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/restore_plan.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <iterator>
#include <set>
#include <string>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/metadata/apply.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/mirror_records.h"
#include "common/metadata/records.h"
#include "common/metadata/remote_log_records.h"
#include "common/metadata/route_records.h"
#include "common/metadata/snapshot.h"
#include "common/metadata/tiering.h"
#include "common/metadata/topic_config.h"
#include "common/mirroring/old_spec.h"
#include "storage/features/backup/restore/restored_mirrors.h"
#include "storage/features/tiering/core/root.h"
#include "storage/partition/proto_ids.h"

namespace weir::tier {
namespace {

using metadata::ConfigScope;
using metadata::Image;

// A small part of what an entry may hold, so that no batch delays the controller or a node for
// long.
constexpr size_t kBatchBytes = size_t{256} << 10;
constexpr size_t kBatchRecords = 1000;

class BatchList {
 public:
  // `records` stay together in one batch.
  void Add(MetadataBatch records) {
    size_t bytes = 0;
    for (const metadata::v1::Record& record : records) bytes += record.ByteSizeLong();
    if (!is_open_ || bytes_ + bytes > kBatchBytes || batches_.back().size() >= kBatchRecords) {
      batches_.emplace_back();
      bytes_ = 0;
      is_open_ = true;
    }
    std::ranges::move(records, std::back_inserter(batches_.back()));
    bytes_ += bytes;
  }
  void EndBatch() { is_open_ = false; }
  std::vector<MetadataBatch> Take() && { return std::move(batches_); }

 private:
  std::vector<MetadataBatch> batches_;
  size_t bytes_ = 0;
  bool is_open_ = false;
};

// The others name the old cluster's nodes.
bool IsPortable(ConfigScope scope, const std::string& key) {
  return scope != ConfigScope::kNode && !key.ends_with(".replication.throttled.replicas");
}

void AddSecurity(const Image& image, BatchList& batches) {
  Image only_security;
  only_security.security = image.security;
  // They are short-lived, and one that was revoked after the backup would be valid again.
  only_security.security.tokens = {};
  metadata::SnapshotWriter writer(std::move(only_security));
  while (auto record = writer.NextRecord()) batches.Add({*std::move(record)});
}

void AddTopic(const Backup& backup, const TopicId& saved, const metadata::Topic& topic,
              const Image& cluster, BatchList& batches) {
  const std::string resource = topic.id.ToString();
  // No image has the topic without its settings, its mirror and a partition.
  MetadataBatch together = {metadata::ToRecord(topic)};
  if (const auto mirrored = RestoredMirroring(backup, topic.id)) {
    together.push_back(metadata::ToRecord(topic.id, *mirrored));
  }
  backup.image.ForEachConfig(
      ConfigScope::kTopic, saved.ToString(), [&](const std::string& key, const std::string& value) {
        if (!IsPortable(ConfigScope::kTopic, key)) return;
        together.push_back(
            metadata::ToRecord(metadata::ConfigKey{ConfigScope::kTopic, resource, key}, &value));
      });
  for (const auto& [key, value] : KeptDefaults(backup, saved, cluster, saved == topic.id)) {
    together.push_back(
        metadata::ToRecord(metadata::ConfigKey{ConfigScope::kTopic, resource, key}, &value));
  }
  backup.image.ForEachPartition(saved, [&](const PartitionId& was, const auto& partition) {
    const PartitionId id{topic.id, was.index};
    together.push_back(metadata::ToRecord(id, partition));
    // An inactive log says which of the partition's objects are abandoned.
    const metadata::RemoteLog* log = backup.image.remote_logs.Find(was);
    if (RestoredLog(backup, was) != nullptr || (log != nullptr && !log->is_active && was == id)) {
      together.push_back(metadata::ToRecord(id, *log));
    }
    if (const auto mirrored = RestoredMirroring(backup, id)) {
      together.push_back(metadata::ToRecord(id, *mirrored));
    }
    batches.Add(std::exchange(together, {}));
  });
}

// The new cluster keeps its own user of that name, who then owns the route.
LogIndex OwnerCreatedAt(const metadata::RouteOwner& owner, const Image& old, const Image& cluster) {
  const std::string name = owner.principal.substr(owner.principal.find(':') + 1);
  const security::User* was = old.security.users.Find(name);
  const security::User* kept = cluster.security.users.Find(name);
  const bool is_replaced =
      was != nullptr && was->created_at == owner.user_created_at && kept != nullptr;
  return is_replaced ? kept->created_at : owner.user_created_at;
}

int32_t TargetPartitionCount(const Image& image, const metadata::Route& route) {
  std::set<std::string> names = {route.invalid_target};
  for (const metadata::RouteRule& rule : route.rules) names.insert(rule.target);
  int32_t count = 0;
  for (const std::string& name : names) {
    if (const TopicId* id = image.topic_ids.Find(name)) count += image.PartitionCount(*id);
  }
  return count;
}

// A source that comes back short gives out offsets again that the targets have.
bool MayInheritProducer(const Backup& backup, const PartitionId& source) {
  return backup.has_restore_point && RestoredLog(backup, source) != nullptr &&
         !backup.CutOf(source).is_short() && !backup.image.IsMirrored(source.topic) &&
         !PLANTED_BUG("restore: a route gets a new producer");
}

bool IsRestored(const Image& image, const PartitionId& id) {
  return image.partitions.Contains(id) &&
         !metadata::IsInternalTopic(image.topics.Find(id.topic)->name);
}

}  // namespace

Answer<void> FitIntoCluster(Backup& backup, const Image& cluster, const std::string& audit_topic) {
  const ProducerId next_id = cluster.producer_ids.next;
  if (!cluster.bucket.is_restoring && next_id > ProducerId(0) &&
      next_id <= metadata::FirstProducerId(cluster)) {
    return Refuse(ErrorCode::kOperationNotAttempted,
                  "an earlier release of this cluster has given out producer ids that the backup's "
                  "partitions may know: restore into a new cluster");
  }
  RETURN_IF_ERROR(CheckMirrorsFit(backup, cluster));
  for (const auto& [name, id] : cluster.topic_ids) {
    if (metadata::IsInternalTopic(name) || backup.image.topics.Contains(id)) continue;
    if (name != audit_topic) {
      return Refuse(ErrorCode::kOperationNotAttempted,
                    "this cluster already has topics, such as '" + name +
                        "': delete them, or restore into a new cluster");
    }
    const metadata::Topic* saved = backup.image.TopicNamed(name);
    if (saved == nullptr) continue;
    if (IsRestoredFromBucket(backup, saved->id)) {
      return Refuse(
          ErrorCode::kOperationNotAttempted,
          "the bucket has the records of the audit topic '" + name +
              "': delete this cluster's topic of that name, so that they can be restored");
    }
    backup.image = metadata::Apply(backup.image, metadata::ToRemoveTopicRecord(saved->id));
  }
  return {};
}

void AbandonLaterHistory(Backup& backup, int32_t restore_count) {
  // Earlier ones have long been swept.
  constexpr size_t kHistoriesMax = 8;
  const Image saved = backup.image;
  for (const auto& [id, known] : saved.remote_logs) {
    auto root = DecodeRoot(known.root);
    if (!root) continue;
    const int64_t first_epoch = saved.partitions.Find(id)->leader_epoch.value() +
                                (metadata::kRestoreEpochGap * restore_count);
    if (root->abandoned.size() == kHistoriesMax) root->abandoned.erase(root->abandoned.begin());
    root->abandoned.push_back(
        {root->manifest ? root->manifest->serial : root->floor, known.end,
         LeaderEpoch(static_cast<int32_t>(std::min<int64_t>(first_epoch - 1, INT32_MAX)))});
    metadata::RemoteLog log = known;
    log.root = EncodeRoot(*root);
    backup.image.remote_logs.Set(id, log);
  }
}

std::map<std::string, std::string> KeptDefaults(const Backup& backup, const TopicId& topic,
                                                const Image& cluster, bool is_whole_cluster) {
  constexpr std::array kDeletingKeys = {"cleanup.policy",        "delete.retention.ms",
                                        "min.compaction.lag.ms", "remote.storage.enable",
                                        "retention.bytes",       "retention.ms"};
  std::map<std::string, std::string> kept;
  if (!IsRestoredFromBucket(backup, topic)) return kept;
  for (const char* key : kDeletingKeys) {
    const metadata::EffectiveConfig was = metadata::EffectiveTopicConfig(backup.image, topic, key);
    const bool comes_back =
        is_whole_cluster
            ? !was.is_default
            : backup.image.configs.Contains({ConfigScope::kTopic, topic.ToString(), key});
    metadata::EffectiveConfig here = metadata::EffectiveTopicConfig(cluster, TopicId(), key);
    if (here.is_default) here.value = BuiltInDefault(*backup.image.topics.Find(topic), key);
    if (!comes_back && here.value != was.value) kept[key] = was.value;
  }
  return kept;
}

const metadata::RemoteLog* RestoredLog(const Backup& backup, const PartitionId& id) {
  const metadata::RemoteLog* log = backup.image.remote_logs.Find(id);
  if (log == nullptr || !log->is_active) return nullptr;
  if (metadata::IsTiered(backup.image, id.topic)) return log;
  // Its tiering was being turned off, and the new replicas go on to download it.
  if (DecodeRoot(log->root).value_or(Root()).is_draining) return log;
  // It has had no leader since, which would have begun that.
  const bool is_given_up =
      metadata::TopicConfigOf(backup.image, id.topic).tiering.deletes_on_disable;
  return log->is_empty() || is_given_up ? nullptr : log;
}

bool IsRestoredFromBucket(const Backup& backup, const TopicId& topic) {
  bool is_restored = metadata::IsTiered(backup.image, topic);
  backup.image.ForEachPartition(topic, [&](const PartitionId& id, const auto&) {
    is_restored = is_restored || RestoredLog(backup, id) != nullptr;
  });
  return is_restored;
}

Offset RestoredEnd(const Backup& backup, const PartitionId& id) {
  const metadata::RemoteLog* log = RestoredLog(backup, id);
  if (log == nullptr) return Offset(0);
  const LogCut cut = backup.CutOf(id);
  return cut.tail.empty() ? log->end : cut.tail.back().end + cut.open_transaction_count;
}

Offset WithinRestored(const Backup& backup, const PartitionId& id, Offset offset) {
  const metadata::RemoteLog* log = RestoredLog(backup, id);
  if (log == nullptr) return Offset(0);
  return std::min(std::max(offset, log->start), RestoredEnd(backup, id));
}

int64_t RestoredOffsetCount(const Backup& backup, const TopicId& topic) {
  int64_t count = 0;
  backup.image.ForEachPartition(topic, [&](const PartitionId& id, const auto&) {
    count += RestoredEnd(backup, id) - WithinRestored(backup, id, Offset(0));
  });
  return count;
}

metadata::Route RestoredRoute(const Backup& backup, const metadata::Route& old,
                              const Image& cluster) {
  metadata::Route route = old;
  route.owner.user_created_at = OwnerCreatedAt(old.owner, backup.image, cluster);
  route.start_offsets.clear();
  route.start_epochs.clear();
  route.inherited_producers.clear();
  route.inherited_target_partitions = 0;
  const metadata::Topic* source = backup.image.TopicNamed(old.source);
  if (source == nullptr) return route;
  route.source_id = source->id;
  route.inherited_target_partitions = TargetPartitionCount(backup.image, old);
  backup.image.ForEachPartition(source->id, [&](const PartitionId& id, const auto&) {
    const auto index = static_cast<size_t>(id.index.value());
    const bool has_start = old.source_id == id.topic && index < old.start_offsets.size();
    RoutePosition position{has_start ? old.start_offsets[index] : Offset(0)};
    if (const auto saved = backup.route_positions.find({old.name, id.index});
        saved != backup.route_positions.end()) {
      position = saved->second;
    }
    route.start_offsets.push_back(std::min(position.offset, RestoredEnd(backup, id)));
    route.inherited_producers.push_back(MayInheritProducer(backup, id) ? position.producer
                                                                       : kNoProducer);
  });
  return route;
}

bool MayRepeatCopies(const Backup& backup, const metadata::Route& route, const Image& cluster) {
  const metadata::Route restored = RestoredRoute(backup, route, cluster);
  for (size_t i = 0; i < restored.start_offsets.size(); ++i) {
    const bool inherits = restored.inherited_producers[i] != kNoProducer;
    const PartitionId source{restored.source_id, PartitionIndex(static_cast<int32_t>(i))};
    // Whoever writes the missing records again has them copied again.
    if (backup.CutOf(source).is_short() || backup.image.IsMirrored(source.topic)) return true;
    if (!inherits && restored.start_offsets[i] < RestoredEnd(backup, source)) return true;
  }
  return false;
}

std::vector<MetadataBatch> MetadataBatches(const Backup& backup, const Image& cluster) {
  const Image& image = backup.image;
  BatchList batches;
  batches.Add({metadata::ToRecord(image.producer_ids)});
  AddSecurity(image, batches);
  for (const auto& [key, value] : image.configs) {
    if (key.scope == ConfigScope::kTopic || !IsPortable(key.scope, key.key)) continue;
    batches.Add({metadata::ToRecord(key, &value)});
  }
  for (const auto& [name, mirror] : image.mirrors) {
    batches.Add({metadata::ToRecord(mirror::WithCurrentSpec(image, mirror))});
  }
  batches.EndBatch();
  for (const auto& [id, topic] : image.topics) {
    if (!metadata::IsInternalTopic(topic.name)) AddTopic(backup, id, topic, cluster, batches);
  }
  for (const auto& [name, route] : image.routes) {
    // A route is identified by the index of its entry.
    batches.EndBatch();
    batches.Add({metadata::ToRecord(RestoredRoute(backup, route, cluster))});
  }
  return std::move(batches).Take();
}

std::vector<MetadataBatch> TopicBatches(const Backup& backup, const TopicId& saved,
                                        const metadata::Topic& copy, const Image& cluster) {
  BatchList batches;
  AddTopic(backup, saved, copy, cluster, batches);
  return std::move(batches).Take();
}

std::vector<node::v1::GroupOffsets> RestoredOffsets(const Backup& backup) {
  std::vector<node::v1::GroupOffsets> groups;
  for (node::v1::GroupOffsets group : backup.groups) {
    google::protobuf::RepeatedPtrField<node::v1::GroupOffsets::Offset> saved;
    saved.Swap(group.mutable_offsets());
    group.clear_states();
    for (auto& each : saved) {
      const PartitionId id = partition::IdOf(each).value_or(PartitionId());
      if (!IsRestored(backup.image, id)) continue;
      if (!PLANTED_BUG("tier: restored offsets lie beyond the end")) {
        each.set_offset(std::min(each.offset(), RestoredEnd(backup, id).value()));
      }
      *group.add_offsets() = std::move(each);
    }
    if (!group.offsets().empty() || !group.read_topics().empty())
      groups.push_back(std::move(group));
  }
  return groups;
}

std::vector<node::v1::GroupOffsets> RestoredQueueStates(const Backup& backup) {
  std::map<std::pair<std::string, PartitionId>, int64_t> starts;
  for (const node::v1::GroupOffsets& group : RestoredOffsets(backup)) {
    for (const auto& each : group.offsets()) {
      starts[{group.group_id(), partition::IdOf(each).value_or(PartitionId())}] = each.offset();
    }
  }
  std::vector<node::v1::GroupOffsets> groups;
  if (PLANTED_BUG("restore: a queue has only its start offsets")) return groups;
  for (const node::v1::GroupOffsets& group : backup.groups) {
    node::v1::GroupOffsets kept;
    kept.set_group_id(group.group_id());
    kept.set_is_share_group(true);
    for (const node::v1::GroupOffsets::QueueState& state : group.states()) {
      const PartitionId id = partition::IdOf(state).value_or(PartitionId());
      const auto start = starts.find({group.group_id(), id});
      if (start != starts.end() && start->second == state.summary().start_offset() &&
          Offset(state.summary().frontier()) <= RestoredEnd(backup, id)) {
        *kept.add_states() = state;
      }
    }
    if (!kept.states().empty()) groups.push_back(std::move(kept));
  }
  return groups;
}

}  // namespace weir::tier

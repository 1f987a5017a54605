// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cstdint>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/metadata/client_metrics_config.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/features.h"
#include "common/metadata/group_config.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/mirror_records.h"
#include "common/metadata/placement.h"
#include "common/metadata/remote_log_records.h"
#include "common/metadata/security_records.h"
#include "common/metadata/share_config.h"
#include "common/metadata/tiering.h"
#include "common/metadata/topic_config.h"
#include "common/metadata/topic_name.h"
#include "common/mirroring/settings.h"
#include "controller/decide/configs.h"
#include "controller/decide/draft.h"
#include "controller/decide/mirrors/decisions.h"
#include "controller/decide/partitions.h"
#include "controller/decide/tiering/decisions.h"

namespace weir::decide {
namespace {

using metadata::ConfigScope;
using metadata::Image;
using metadata::v1::Record;

std::unexpected<Refusal> RefuseRecord(const std::string& why) {
  return Refuse(ErrorCode::kInvalidRequest, "the backup cannot be restored: " + why);
}

Answer<void> ValidateRestored(const metadata::ConfigKey& key, const std::string& value) {
  if (key.scope == ConfigScope::kGroup && key.key == metadata::kDeadLetterOwnerKey) return {};
  if (key.scope == ConfigScope::kTopic && key.key == mirror::kFormerMirrorKey) return {};
  // The cluster's bounds may have changed since a group's value was set.
  if (key.scope == ConfigScope::kGroup) return metadata::ValidateGroupConfigKey(key.key);
  if (key.scope == ConfigScope::kClientMetrics) {
    return metadata::ValidateClientMetricsConfig(key.key, value);
  }
  return metadata::ValidateTopicConfig(key.key, value, key.scope);
}

// Adds the records of one command to a draft.
class Restoration {
 public:
  Restoration(const Image& tip, const RestoreMetadata& command)
      : draft_(tip),
        command_(command),
        node_count_(static_cast<int32_t>(metadata::PlaceableOrAway(tip).size())) {}

  Answer<Decision> Run() && {
    if (!std::ranges::all_of(command_.records,
                             [](const Record& each) { return metadata::IsWellFormed(each); })) {
      return RefuseRecord("it has a record that this version does not know");
    }
    if (auto placed = PlaceReplicas(); !placed) return std::unexpected(placed.error());
    for (const Record& record : command_.records) {
      if (auto added = Restore(record); !added) return std::unexpected(added.error());
    }
    for (const TopicId& topic : new_topics_) {
      if (draft_.image().PartitionCount(topic) == 0) return RefuseRecord("a topic is incomplete");
    }
    if (draft_.exceeds_bytes()) return RefuseRecord("the records do not fit in one entry");
    return std::move(draft_).Finish(Decided{});
  }

 private:
  int32_t ReplicationFactorOf(const metadata::v1::PartitionRecord& record) const {
    return std::min(metadata::TargetReplicationFactor(metadata::FromRecord(record)), node_count_);
  }

  // Once for each replication factor, because each placement reads all partitions of the cluster.
  Answer<void> PlaceReplicas() {
    std::map<int32_t, int32_t> counts;
    for (const Record& record : command_.records) {
      if (record.has_partition()) ++counts[ReplicationFactorOf(record.partition())];
    }
    for (const auto& [factor, count] : counts) {
      if (auto fits = CheckReplication(draft_.image(), factor); !fits) return fits;
      places_[factor] = metadata::Place(draft_.image(), count, factor, command_.seed);
      std::ranges::reverse(places_[factor]);
    }
    return {};
  }

  Answer<void> Restore(const Record& record) {
    if (record.has_security()) return RestoreSecurity(record);
    if (record.has_config()) return RestoreConfig(record);
    if (record.has_producer_ids()) return RestoreProducerIds(record.producer_ids());
    if (record.has_topic()) return RestoreTopic(record);
    if (record.has_partition()) return RestorePartition(record.partition());
    if (record.has_remote_log()) return RestoreRemoteLog(record);
    if (record.has_route()) return RestoreRoute(record);
    if (record.has_mirroring()) return RestoreMirroring(record);
    return RefuseRecord("it has a kind of record that is not restored");
  }

  // The records come from outside, so one that does not fit must not stop the process.
  Answer<void> Add(const Record& record) {
    if (auto judged = metadata::Judge(draft_.image(), record); !judged) {
      return RefuseRecord(judged.error().message);
    }
    draft_.Add(record);
    return {};
  }

  // The new cluster's users and roles stay, or the restore could lock out its operator.
  Answer<void> RestoreSecurity(const Record& record) {
    const security::State& state = draft_.image().security;
    const metadata::v1::SecurityRecord& stored = record.security();
    if (stored.has_user() && state.users.Contains(stored.user().name())) return {};
    if (stored.has_decoy_seed() && !state.decoy_seed.empty()) return {};
    if (!stored.has_role()) return Add(record);
    std::set<std::string> members(stored.role().members().begin(), stored.role().members().end());
    if (const security::Role* role = state.roles.Find(stored.role().name())) {
      members.insert(role->members.begin(), role->members.end());
    }
    return Add(
        metadata::ToRecord(stored.role().name(), security::Role{{members.begin(), members.end()}}));
  }

  Answer<void> RestoreConfig(const Record& record) {
    const metadata::ConfigKey key = metadata::KeyOf(record.config());
    if (auto allowed = CheckValidationLevel(draft_.image(), key.key); !allowed) {
      return RefuseRecord(allowed.error().message);
    }
    if (auto valid = ValidateRestored(key, record.config().value()); !valid) {
      return RefuseRecord(valid.error().message);
    }
    return Add(record);
  }

  Answer<void> RestoreProducerIds(const metadata::v1::ProducerIdsRecord& record) {
    if (record.next_producer_id() >= std::numeric_limits<int64_t>::max() / 2) {
      return RefuseRecord("the producer ids are used up");
    }
    const ProducerId next(record.next_producer_id() +
                          (kRestoreProducerIdGap * command_.claim.restore_count));
    const ProducerId first = draft_.image().producer_ids.next;
    if (first >= next) return {};
    return Add(metadata::ToRecord(metadata::ProducerIds{.first = first, .next = next}));
  }

  Answer<void> RestoreTopic(const Record& record) {
    const metadata::Topic topic = metadata::FromRecord(record.topic());
    if (draft_.image().topics.Contains(topic.id)) return {};
    if (!metadata::ValidateTopicName(topic.name) || metadata::IsInternalTopic(topic.name)) {
      return RefuseRecord("it has a topic with an invalid name");
    }
    new_topics_.push_back(topic.id);
    return Add(record);
  }

  Answer<void> RestorePartition(const metadata::v1::PartitionRecord& record) {
    const PartitionId id = metadata::IdOf(record);
    if (draft_.image().partitions.Contains(id)) return {};
    if (auto fits = CheckRoom(draft_.image(), 1); !fits) return fits;
    // Running clients may also remember the epochs of a deleted topic of this name.
    const int32_t gaps = command_.claim.restore_count + (command_.claim.is_restoring ? 0 : 1);
    const int64_t epoch = record.leader_epoch() + (metadata::kRestoreEpochGap * gaps);
    if (epoch > std::numeric_limits<int32_t>::max() - metadata::kRestoreEpochGap) {
      return RefuseRecord("the leader epochs of a partition are used up");
    }
    auto& places = places_[ReplicationFactorOf(record)];
    metadata::Partition partition = NewPartition(draft_.image(), std::move(places.back()));
    places.pop_back();
    partition.leader_epoch = LeaderEpoch(static_cast<int32_t>(epoch));
    new_partitions_.insert(id);
    return Add(metadata::ToRecord(id, partition));
  }

  // Only in the entry of its partition: later, the leader may have begun a log of its own.
  Answer<void> RestoreRemoteLog(const Record& record) {
    if (!new_partitions_.contains(metadata::IdOf(record.remote_log()))) return {};
    return Add(record);
  }

  // An index of the old cluster could identify another route here.
  Answer<void> RestoreRoute(Record record) {
    if (command_.records.size() > 1) return RefuseRecord("a route needs a request of its own");
    if (draft_.image().routes.Contains(record.route().name())) return {};
    for (const auto [version, level] : {std::pair(2, metadata::kLosslessLevel),
                                        {3, metadata::kSchemasLevel},
                                        {4, metadata::kSchemaContextsLevel}}) {
      if (record.route().pattern_version() < version ||
          metadata::RequireLevel(draft_.image(), level, ""))
        continue;
      return RefuseRecord("its routes need level " + std::to_string(level) +
                          "; run weir cluster upgrade first");
    }
    // New records will take the offsets that the restore leaves out.
    record.mutable_route()->clear_skips();
    record.mutable_route()->set_created_in(metadata::NextIndex(draft_.image()).value());
    return Add(record);
  }

  // Only in the entry of its topic or partition: later, an operator may have changed its phase.
  Answer<void> RestoreMirroring(const Record& record) {
    const metadata::v1::MirroringRecord& stored = record.mirroring();
    if (stored.has_mirror()) return RestoreMirror(metadata::FromRecord(stored.mirror()));
    if (stored.has_topic()) {
      const TopicId id(metadata::UuidOf(stored.topic().topic_id()));
      return std::ranges::count(new_topics_, id) > 0 ? Add(record) : Answer<void>();
    }
    if (!stored.has_partition()) return RefuseRecord("it removes a mirror");
    const PartitionId id{TopicId(metadata::UuidOf(stored.partition().topic_id())),
                         PartitionIndex(stored.partition().partition())};
    return new_partitions_.contains(id) ? Add(record) : Answer<void>();
  }

  Answer<void> RestoreMirror(metadata::Mirror mirror) {
    const Image& image = draft_.image();
    if (auto allowed = metadata::RequireLevel(image, metadata::kMirroringLevel, "its mirrors");
        !allowed) {
      return RefuseRecord(allowed.error().message);
    }
    if (image.mirrors.Contains(mirror.name)) return {};
    if (!metadata::ValidateTopicName(mirror.name) || mirror.copied_acls.size() > kMirrorAclsMax ||
        mirror.spec.size() > kMirrorDefinitionBytesMax ||
        mirror.source_cluster_id.size() > kWordBytesMax) {
      return RefuseRecord("it has a mirror that is too large, or has an invalid name");
    }
    mirror.created_in = metadata::NextIndex(image);
    mirror.secrets.clear();
    mirror.is_paused = true;
    return Add(metadata::ToRecord(mirror));
  }

  Draft draft_;
  const RestoreMetadata& command_;
  const int32_t node_count_;
  // By replication factor, with the next one last.
  std::map<int32_t, std::vector<std::vector<metadata::Replica>>> places_;
  std::vector<TopicId> new_topics_;
  std::set<PartitionId> new_partitions_;
};

bool IsPartOfTopic(const Record& record) {
  return record.has_topic() || record.has_partition() || record.has_remote_log() ||
         (record.has_config() && metadata::KeyOf(record.config()).scope == ConfigScope::kTopic);
}

}  // namespace

Decision Decide(const Image& tip, const RestoreMetadata& command, Now) {
  const bool is_topic_restore = metadata::HasRecoveryLevel(tip) && !tip.bucket.origin.is_nil() &&
                                std::ranges::all_of(command.records, IsPartOfTopic);
  if (!(tip.bucket.is_restoring || is_topic_restore) || tip.bucket != command.claim) {
    return RefuseDecision(ErrorCode::kPolicyViolation, "this restore is not in progress");
  }
  auto decision = Restoration(tip, command).Run();
  if (!decision) return {std::nullopt, std::unexpected(decision.error())};
  return *std::move(decision);
}

}  // namespace weir::decide

// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cstdint>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/metadata/cluster_config.h"
#include "common/metadata/features.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/leader_racks.h"
#include "common/metadata/placement.h"
#include "common/metadata/security_records.h"
#include "common/metadata/stored_config.h"
#include "common/metadata/tiering.h"
#include "common/metadata/topic_config.h"
#include "common/metadata/topic_name.h"
#include "controller/decide/draft.h"
#include "controller/decide/partitions.h"
#include "controller/features/backup/core/decisions.h"

namespace weir::decide {
namespace {

using metadata::ConfigScope;
using metadata::Image;
using metadata::v1::Record;

// Adds the records of one command to a draft.
class DraftedRestoration final : private Restoration {
 public:
  DraftedRestoration(const Image& tip, const RestoreMetadata& command)
      : draft_(tip),
        command_(command),
        node_count_(static_cast<int32_t>(metadata::PlaceableOrAway(tip).size())) {}

  Answer<Decision> Run() && {
    if (!std::ranges::all_of(command_.records,
                             [](const Record& each) { return metadata::IsWellFormed(each); })) {
      return RefuseRecord("it has a record that this version does not know");
    }
    RETURN_IF_ERROR(PlaceReplicas());
    for (const Record& record : command_.records) {
      RETURN_IF_ERROR(Restore(record));
    }
    for (const TopicId& topic : new_topics_) {
      if (draft_.image().PartitionCount(topic) == 0) return RefuseRecord("a topic is incomplete");
    }
    if (draft_.exceeds_bytes()) return RefuseRecord("the records do not fit in one entry");
    return std::move(draft_).Finish(Decided{});
  }

 private:
  // A replication factor and the leader racks.
  using Layout = std::pair<int32_t, std::string>;

  const Image& image() const override { return draft_.image(); }
  size_t record_count() const override { return command_.records.size(); }
  bool IsNew(const TopicId& id) const override { return std::ranges::count(new_topics_, id) > 0; }
  bool IsNew(const PartitionId& id) const override { return new_partitions_.contains(id); }

  int32_t ReplicationFactorOf(const metadata::v1::PartitionRecord& record) const {
    return std::min(metadata::TargetReplicationFactor(metadata::FromRecord(record)), node_count_);
  }

  Layout LayoutOf(const metadata::v1::PartitionRecord& record) const {
    return {ReplicationFactorOf(record), leader_racks_.at(metadata::IdOf(record).topic.ToString())};
  }

  // A topic's settings come before its partitions, in this command or in an earlier one.
  void NoteLeaderRacks(const Record& record) {
    if (record.has_partition()) {
      const TopicId topic = metadata::IdOf(record.partition()).topic;
      leader_racks_.try_emplace(
          topic.ToString(),
          metadata::EffectiveTopicConfig(image(), topic, metadata::kLeaderRacksKey).value);
    } else if (record.has_config()) {
      const metadata::ConfigKey key = metadata::KeyOf(record.config());
      if (key.key != metadata::kLeaderRacksKey) return;
      leader_racks_[key.resource] = record.config().value();
    }
  }

  // Once for each layout, because each placement reads all partitions of the cluster.
  Answer<void> PlaceReplicas() {
    for (const Record& record : command_.records) NoteLeaderRacks(record);
    std::map<Layout, int32_t> counts;
    for (const Record& record : command_.records) {
      if (record.has_partition()) ++counts[LayoutOf(record.partition())];
    }
    for (const auto& [layout, count] : counts) {
      const auto& [factor, racks] = layout;
      RETURN_IF_ERROR(CheckReplication(draft_.image(), factor));
      places_[layout] = metadata::Place(draft_.image(), count, factor, command_.seed,
                                        metadata::LeaderRacks(racks));
      std::ranges::reverse(places_[layout]);
    }
    return {};
  }

  Answer<void> Restore(const Record& record) {
    if (record.has_security()) return RestoreSecurity(record);
    if (record.has_config()) return RestoreConfig(record);
    if (record.has_producer_ids()) return RestoreProducerIds(record.producer_ids());
    if (record.has_topic()) return RestoreTopic(record);
    if (record.has_partition()) return RestorePartition(record.partition());
    for (const auto& [is_own, restore] : command_.restorers) {
      if ((record.*is_own)()) return restore(*this, record);
    }
    return RefuseRecord("it has a kind of record that is not restored");
  }

  // The records come from outside, so one that does not fit must not stop the process.
  Answer<void> Add(const Record& record) override {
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
    // An operator may have changed the topic's settings since an earlier attempt created it.
    if (key.scope == ConfigScope::kTopic &&
        !IsNew(TopicId::Parse(key.resource).value_or(TopicId())))
      return {};
    if (auto valid = metadata::ValidateStoredConfig(key, record.config().value()); !valid) {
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
    if (topic.is_tiered_by_default) {
      RETURN_IF_ERROR(metadata::RequireLevel(draft_.image(), metadata::kSafeDefaultsLevel,
                                             "the backup's topics"));
    }
    new_topics_.push_back(topic.id);
    return Add(record);
  }

  Answer<void> RestorePartition(const metadata::v1::PartitionRecord& record) {
    const PartitionId id = metadata::IdOf(record);
    if (draft_.image().partitions.Contains(id)) return {};
    RETURN_IF_ERROR(CheckRoom(draft_.image(), 1));
    // Running clients may also remember the epochs of a deleted topic of this name.
    const int32_t gaps = command_.claim.restore_count + (command_.claim.is_restoring ? 0 : 1);
    const int64_t epoch = record.leader_epoch() + (metadata::kRestoreEpochGap * gaps);
    if (epoch > std::numeric_limits<int32_t>::max() - metadata::kRestoreEpochGap) {
      return RefuseRecord("the leader epochs of a partition are used up");
    }
    auto& places = places_[LayoutOf(record)];
    metadata::Partition partition = NewPartition(draft_.image(), std::move(places.back()));
    places.pop_back();
    partition.leader_epoch = LeaderEpoch(static_cast<int32_t>(epoch));
    // The restored records lack what the original ones lacked.
    if (metadata::RequireLevel(draft_.image(), metadata::kSuspectedLossLevel, "")) {
      for (const auto& [from, to] : metadata::FromRecord(record).suspected_losses) {
        partition.AddSuspectedLoss(from, to);
      }
    }
    new_partitions_.insert(id);
    return Add(metadata::ToRecord(id, partition));
  }

  Draft draft_;
  const RestoreMetadata& command_;
  const int32_t node_count_;
  // By topic id.
  std::map<std::string, std::string> leader_racks_;
  // The next one comes last.
  std::map<Layout, std::vector<std::vector<metadata::Replica>>> places_;
  std::vector<TopicId> new_topics_;
  std::set<PartitionId> new_partitions_;
};

bool IsPartOfTopic(const Record& record) {
  return record.has_topic() || record.has_partition() || record.has_remote_log() ||
         (record.has_config() && metadata::KeyOf(record.config()).scope == ConfigScope::kTopic);
}

}  // namespace

Decision Decide(const Image& tip, const RestoreMetadata& command, Now) {
  const bool is_topic_restore =
      !tip.bucket.origin.is_nil() && std::ranges::all_of(command.records, IsPartOfTopic);
  if (!(tip.bucket.is_restoring || is_topic_restore) || tip.bucket != command.claim) {
    return RefuseDecision(ErrorCode::kPolicyViolation, "this restore is not in progress");
  }
  auto decision = DraftedRestoration(tip, command).Run();
  if (!decision) return {std::nullopt, std::unexpected(decision.error())};
  return *std::move(decision);
}

}  // namespace weir::decide

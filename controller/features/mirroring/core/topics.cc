// SPDX-License-Identifier: Apache-2.0
// Makes topics like the source's: it creates them, or takes over existing ones for a failback.
#include <algorithm>
#include <map>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/excerpt.h"
#include "common/era/era.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/topic_name.h"
#include "controller/decide/decisions.h"
#include "controller/features/mirroring/core/changes.h"
#include "controller/features/mirroring/core/epochs.h"
#include "controller/features/mirroring/core/local_writers.h"

namespace weir::decide {
namespace {

using metadata::Image;
using metadata::MirroredTopic;
using metadata::MirrorPhase;
using SourceTopic = MirrorRequest::Topic;
using TopicSettings = std::vector<std::pair<std::string, std::string>>;

// Placing a topic reads all partitions of the cluster, on the quorum's own thread.
constexpr size_t kPartitionReadsMax = 1'000'000;

LeaderEpoch SourceEpochOf(const SourceTopic& source, const PartitionId& id) {
  return LeaderEpoch(source.source_epochs(id.index.value()));
}

Answer<void> CheckSourceTopic(const SourceTopic& source) {
  RETURN_IF_ERROR(metadata::ValidateTopicName(source.name()));
  if (metadata::IsInternalTopic(source.name())) {
    return Refuse(ErrorCode::kInvalidTopicException, "an internal topic cannot be mirrored");
  }
  RETURN_IF_ERROR(MirroredTopicIdIn(source.source_topic_id()));
  if (source.source_epochs().empty()) {
    return Refuse(ErrorCode::kInvalidPartitions, "the source's topic has no partitions");
  }
  return CheckSourceEpoch(LeaderEpoch(std::ranges::max(source.source_epochs())));
}

Answer<void> CheckUnwritten(const LocalWriters& writers, const std::string& topic) {
  const auto writer = writers.find(topic);
  if (writer == writers.end()) return {};
  return Refuse(ErrorCode::kPolicyViolation, writer->second);
}

// Adds the records of an ordinary command. Its new partitions begin above the source's epochs.
Answer<void> AddDecision(Draft& step, Decision decision, const SourceTopic& source) {
  if (!decision.answer) return std::unexpected(decision.answer.error());
  if (!decision.entry) return {};
  for (metadata::v1::Record& record : *decision.entry->mutable_records()) {
    if (record.has_partition()) {
      const PartitionId id = metadata::IdOf(record.partition());
      if (!step.image().partitions.Contains(id)) {
        const LeaderEpoch epoch = EpochAbove(step.image(), SourceEpochOf(source, id));
        record.mutable_partition()->set_leader_epoch(epoch.value());
      }
    }
    step.Add(record);
  }
  return {};
}

Answer<void> AddMissingPartitions(Draft& step, const TopicId& id, const SourceTopic& source,
                                  uint64_t seed) {
  const int32_t count = source.source_epochs_size();
  if (count <= step.image().PartitionCount(id)) return {};
  return AddDecision(
      step,
      GrowTopic(step.image(), {.topic = source.name(), .partition_count = count, .seed = seed}),
      source);
}

Answer<void> SetTopicSettings(Draft& step, const SourceTopic& source, TopicSettings settings) {
  const UpdateConfigs command{.resource = source.name(), .set = std::move(settings)};
  return AddDecision(step, Decide(step.image(), command, {}), source);
}

TopicSettings ChangedSettings(const Image& image, const TopicId& id, const SourceTopic& source) {
  std::map<std::string, std::string> wanted;
  for (const auto& setting : source.settings()) wanted[setting.key()] = setting.value();
  const std::string resource = id.ToString();
  std::erase_if(wanted, [&](const auto& setting) {
    const auto* stored =
        image.configs.Find({metadata::ConfigScope::kTopic, resource, setting.first});
    return stored != nullptr && *stored == setting.second;
  });
  return {wanted.begin(), wanted.end()};
}

// Returns why each of the settings that it leaves out cannot be set.
std::vector<std::string> CopySettings(Draft& step, const TopicId& id, const SourceTopic& source) {
  TopicSettings pending = ChangedSettings(step.image(), id, source);
  if (pending.empty() || SetTopicSettings(step, source, pending)) return {};
  // A setting may be valid only after a later one is set, so those that fail get a second try.
  std::erase_if(pending, [&](const auto& setting) {
    return SetTopicSettings(step, source, {setting}).has_value();
  });
  std::vector<std::string> reasons;
  for (const auto& setting : pending) {
    const Answer<void> set = SetTopicSettings(step, source, {setting});
    if (set) continue;
    reasons.push_back("the setting " + Excerpt(setting.first, kWordBytesMax) +
                      " is not copied: " + set.error().message);
  }
  return reasons;
}

class TopicSync {
 public:
  TopicSync(MirrorDraft& draft, int32_t replication_factor, uint64_t seed)
      : draft_(draft),
        routes_(RouteWriters(draft.image())),
        replication_factor_(replication_factor),
        random_(seed) {}

  void Sync(const SourceTopic& source) {
    const size_t partition_count = draft_.image().partitions.size();
    std::vector<std::string> omitted;
    const Answer<void> added = draft_.AddStep([&](Draft& step) -> Answer<void> {
      const Answer<std::optional<TopicId>> id = CreateOrExtend(step, source);
      if (!id) return std::unexpected(id.error());
      if (*id) omitted = CopySettings(step, **id, source);
      return {};
    });
    if (!added) return draft_.Omit(source.name(), added.error().message);
    for (const std::string& message : omitted) draft_.Omit(source.name(), message);
    if (draft_.image().partitions.size() > partition_count) partition_reads_ += partition_count;
  }

  bool has_read_enough() const { return partition_reads_ > kPartitionReadsMax; }

 private:
  // Returns nothing for a topic that is left alone.
  Answer<std::optional<TopicId>> CreateOrExtend(Draft& step, const SourceTopic& source) {
    const metadata::Topic* local = draft_.image().TopicNamed(source.name());
    const MirroredTopic* own = local != nullptr ? draft_.OwnTopic(local->id) : nullptr;
    if (own != nullptr ? !own->is_copied() : draft_.has_ended()) return std::nullopt;
    RETURN_IF_ERROR(CheckSourceTopic(source));
    if (local != nullptr && own == nullptr) return RefuseExisting(local->id);
    const TopicId id = local != nullptr ? local->id : NextTopicId();
    const Answer<void> done =
        own != nullptr ? Extend(step, id, *own, source) : Create(step, id, source);
    if (!done) return std::unexpected(done.error());
    return id;
  }

  TopicId NextTopicId() {
    const uint64_t high = random_();
    return TopicId(Uuid::FromRandom(high, random_()));
  }

  std::unexpected<Refusal> RefuseExisting(const TopicId& id) const {
    const std::string failback = "weir mirror failback " + draft_.mirror().name;
    if (draft_.image().IsMirrored(id)) {
      return Refuse(ErrorCode::kTopicAlreadyExists,
                    "mirror " + draft_.image().mirrored_topics.Find(id)->mirror +
                        " copies a topic of this name: exclude it here, or promote it there and "
                        "run " +
                        failback);
    }
    return Refuse(ErrorCode::kTopicAlreadyExists,
                  "a topic of this name exists here: make it follow the source with " + failback +
                      ", delete it so that it is copied afresh, or exclude it");
  }

  Answer<void> Create(Draft& step, const TopicId& id, const SourceTopic& source) {
    // A route outlives its target. A standby's groups, though, may name a dead-letter topic early.
    RETURN_IF_ERROR(CheckUnwritten(routes_, source.name()));
    const WallTime now = draft_.now();
    const CreateTopic command{.name = source.name(),
                              .partition_count = source.source_epochs_size(),
                              .replication_factor = replication_factor_,
                              .new_id = id,
                              .seed = random_()};
    const Answer<void> created =
        AddDecision(step, Decide(step.image(), command, {.wall = now}), source);
    if (!created) return created;
    SetMirrored(
        step, id,
        {.mirror = draft_.mirror().name,
         .source_id = metadata::UuidOf(source.source_topic_id()),
         .phase = draft_.mirror().is_finished ? MirrorPhase::kPromoting : MirrorPhase::kCopying,
         .mirrored_since = now,
         .phase_since = now,
         .caught_up_at = now});
    return {};
  }

  Answer<void> Extend(Draft& step, const TopicId& id, MirroredTopic topic,
                      const SourceTopic& source) {
    const Uuid source_id = metadata::UuidOf(source.source_topic_id());
    // A source begins to have topic ids when it is upgraded.
    if (topic.source_id.is_nil()) topic.source_id = source_id;
    if (!source_id.is_nil() && source_id != topic.source_id) {
      return Refuse(ErrorCode::kInconsistentTopicId,
                    "the source's topic was created again: delete the topic here so that the new "
                    "one is copied, or keep the copy with weir mirror failover " +
                        topic.mirror + " --topic " + source.name());
    }
    SetMirrored(step, id, topic);
    // A group's committed offset can carry an epoch that no copied batch has had yet.
    const int32_t count = std::min(step.image().PartitionCount(id), source.source_epochs_size());
    for (PartitionId partition{id, {}}; partition.index.value() < count; ++partition.index) {
      KeepEpochMargin(step, partition, SourceEpochOf(source, partition));
    }
    return AddMissingPartitions(step, id, source, random_());
  }

  MirrorDraft& draft_;
  const LocalWriters routes_;
  const int32_t replication_factor_;
  std::mt19937_64 random_;
  size_t partition_reads_ = 0;
};

Answer<void> CheckHoldable(const MirrorDraft& draft, const LocalWriters& writers,
                           const SourceTopic& source) {
  RETURN_IF_ERROR(CheckSourceTopic(source));
  const Image& image = draft.image();
  const metadata::Topic* local = image.TopicNamed(source.name());
  if (local == nullptr) {
    return Refuse(ErrorCode::kUnknownTopicOrPartition,
                  "it does not exist here, so the mirror copies it without a failback");
  }
  if (image.IsMirrored(local->id) && draft.OwnTopic(local->id) == nullptr) {
    return Refuse(ErrorCode::kPolicyViolation, "mirror " +
                                                   image.mirrored_topics.Find(local->id)->mirror +
                                                   " copies it; promote it there first");
  }
  // Nothing writes to a topic that is read-only already.
  if (!image.IsMirrored(local->id)) {
    RETURN_IF_ERROR(CheckUnwritten(writers, source.name()));
  }
  const int32_t count = image.PartitionCount(local->id);
  if (count > source.source_epochs_size()) {
    return Refuse(ErrorCode::kInvalidPartitions,
                  "it has " + std::to_string(count) + " partitions here and " +
                      std::to_string(source.source_epochs_size()) +
                      " at the source; add partitions there, or delete the topic here so that it "
                      "is copied afresh");
  }
  for (PartitionId id{local->id, {}}; id.index.value() < count; ++id.index) {
    const metadata::Partition& partition = *image.partitions.Find(id);
    RETURN_IF_ERROR(CheckSourceEpoch(partition.leader_epoch));
    if (!era::AwaitsLongestLog(image, partition)) continue;
    return Refuse(ErrorCode::kLeaderNotAvailable,
                  "partition " + std::to_string(id.index.value()) +
                      " has had no leader since the quorum was recovered; start its nodes first");
  }
  return {};
}

bool IsHeldAlready(const Image& image, const TopicId& id, const SourceTopic& source) {
  const MirroredTopic* topic = image.mirrored_topics.Find(id);
  bool is_held = topic != nullptr && topic->phase == MirrorPhase::kHeld &&
                 topic->source_id == metadata::UuidOf(source.source_topic_id()) &&
                 image.PartitionCount(id) == source.source_epochs_size();
  image.ForEachPartition(id, [&](const PartitionId& partition, const metadata::Partition&) {
    is_held = is_held && HasEpochMargin(image, partition, SourceEpochOf(source, partition));
  });
  return is_held;
}

Answer<void> HoldTopic(const MirrorDraft& draft, Draft& step, const SourceTopic& source,
                       uint64_t seed) {
  const Image& before = draft.image();
  const TopicId id = before.TopicNamed(source.name())->id;
  if (IsHeldAlready(before, id, source)) return {};
  const WallTime now = draft.now();
  // Equal times mark a first copy, which skips expired records without consent.
  const WallTime just_before{now.ms - 1};
  SetMirrored(
      step, id,
      {.mirror = draft.mirror().name,
       .source_id = metadata::UuidOf(source.source_topic_id()),
       .phase = MirrorPhase::kHeld,
       .mirrored_since = now,
       .phase_since = now,
       .caught_up_at = before.IsMirrored(id) ? draft.OwnTopic(id)->caught_up_at : just_before});
  before.ForEachPartition(id, [&](const PartitionId& partition, const metadata::Partition& own) {
    const LeaderEpoch highest = std::max(own.leader_epoch, SourceEpochOf(source, partition));
    RaiseLeaderEpoch(step, partition, EpochAbove(before, highest));
    SetMirrored(step, partition, metadata::MirroredPartition());
  });
  return AddMissingPartitions(step, id, source, seed);
}

std::unexpected<Refusal> RefuseHolding(const SourceTopic& source, const Refusal& why) {
  return Refuse(why.code, "topic " + Excerpt(source.name(), metadata::kTopicNameMax) +
                              " cannot follow the source: " + why.message);
}

}  // namespace

void SyncTopics(MirrorDraft& draft, const MirrorRequest::Topics& source, uint64_t seed) {
  if (draft.mirror().is_paused) return;
  TopicSync sync(draft, source.replication_factor(), seed);
  for (const SourceTopic& topic : source.topics()) {
    if (sync.has_read_enough()) return draft.MarkFull();
    sync.Sync(topic);
  }
}

Answer<void> HoldTopics(MirrorDraft& draft, const MirrorRequest::Topics& source, uint64_t seed) {
  LocalWriters writers = RouteWriters(draft.image());
  writers.merge(DeadLetterWriters(draft.image()));
  // All are checked before the first is held, because they may take several entries.
  std::set<std::string> names;
  for (const SourceTopic& topic : source.topics()) {
    const Answer<void> fits = CheckHoldable(draft, writers, topic);
    if (!fits) return RefuseHolding(topic, fits.error());
    if (names.insert(topic.name()).second) continue;
    return RefuseHolding(topic, {ErrorCode::kInvalidRequest, "it is named twice"});
  }
  metadata::Mirror mirror = draft.mirror();
  mirror.is_finished = false;
  draft.SetMirror(mirror);
  for (const SourceTopic& topic : source.topics()) {
    const Answer<void> held =
        draft.AddStep([&](Draft& step) { return HoldTopic(draft, step, topic, seed); });
    if (!held) return RefuseHolding(topic, held.error());
  }
  return {};
}

}  // namespace weir::decide

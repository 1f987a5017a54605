// SPDX-License-Identifier: Apache-2.0
// Takes mirrored topics from one phase to the next.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "controller/features/mirroring/core/changes.h"
#include "controller/features/mirroring/core/epochs.h"

namespace weir::decide {
namespace {

using metadata::Image;
using metadata::MirroredPartition;
using metadata::MirroredTopic;
using metadata::MirrorPhase;

std::string PartitionNameIn(const Image& image, const PartitionId& id) {
  return image.topics.Find(id.topic)->name + "/" + std::to_string(id.index.value());
}

MirroredTopic InPhase(MirroredTopic topic, MirrorPhase phase, WallTime now) {
  topic.phase = phase;
  topic.phase_since = now;
  return topic;
}

bool MayEnter(MirrorPhase from, MirrorPhase to, bool is_failover) {
  if (to == MirrorPhase::kPromoting) return from == MirrorPhase::kCopying;
  return is_failover ? from < MirrorPhase::kSealing : from == MirrorPhase::kPromoting;
}

Answer<void> CheckPhaseChange(const metadata::Mirror& mirror, MirrorPhase phase, bool is_failover) {
  if (phase < MirrorPhase::kCopying || phase > MirrorPhase::kSealing) {
    return Refuse(ErrorCode::kInvalidRequest, "the phase must be COPYING, PROMOTING or SEALING");
  }
  if (!mirror.is_paused || phase == MirrorPhase::kCopying || is_failover) return {};
  return Refuse(ErrorCode::kPolicyViolation,
                "mirror " + mirror.name +
                    " is paused, so it cannot catch up; run weir mirror resume " + mirror.name +
                    " first, or go on without the source with weir mirror failover " + mirror.name);
}

// A mirror that is finished takes up no topic, so one that it has just created goes along.
Answer<std::set<TopicId>> TopicsToChange(const MirrorDraft& draft,
                                         const MirrorRequest::Phase& change, bool takes_all) {
  std::set<TopicId> topics;
  for (const std::string& bytes : change.topic_ids()) {
    const Answer<TopicId> id = MirroredTopicIdIn(bytes);
    if (!id) return std::unexpected(id.error());
    topics.insert(*id);
  }
  if (takes_all) {
    for (const auto& [id, topic] : draft.image().mirrored_topics) topics.insert(id);
  }
  return topics;
}

void SealPartitions(Draft& step, const TopicId& topic) {
  const int32_t count = step.image().PartitionCount(topic);
  for (PartitionId id{topic, {}}; id.index.value() < count; ++id.index) {
    MirroredPartition partition = MirroredPartitionOf(step.image(), id);
    if (partition.truncate_to) BumpLeaderEpoch(step, id);
    partition.truncate_to.reset();
    partition.first_local_epoch = step.image().partitions.Find(id)->leader_epoch;
    SetMirrored(step, id, partition);
  }
}

// The listed partitions of the mirror's topics in `phase`, in the order of their indexes.
template <class Listed>
Answer<std::map<TopicId, std::vector<Listed>>> ByTopic(
    const MirrorDraft& draft, const google::protobuf::RepeatedPtrField<Listed>& listed,
    MirrorPhase phase) {
  std::map<TopicId, std::vector<Listed>> topics;
  for (const Listed& partition : listed) {
    const Answer<TopicId> id = MirroredTopicIdIn(partition.topic_id());
    if (!id) return std::unexpected(id.error());
    const MirroredTopic* topic = draft.OwnTopic(*id);
    if (topic != nullptr && topic->phase == phase) topics[*id].push_back(partition);
  }
  for (auto& [id, partitions] : topics) {
    std::ranges::sort(partitions, {}, &Listed::partition);
    int32_t next = 0;
    const auto is_next = [&](const Listed& each) { return each.partition() == next++; };
    if (std::ranges::all_of(partitions, is_next) && next == draft.image().PartitionCount(id)) {
      continue;
    }
    return Refuse(ErrorCode::kInvalidRequest, "the request must list each partition of topic " +
                                                  draft.image().topics.Find(id)->name + " once");
  }
  return topics;
}

void Promote(const MirrorDraft& draft, Draft& step, const TopicId& topic_id,
             const std::vector<MirrorRequest::Promotion::Partition>& sealed) {
  MirroredTopic topic = InPhase(*draft.OwnTopic(topic_id), MirrorPhase::kPromoted, draft.now());
  topic.caught_up_at = {sealed.front().caught_up_at_ms()};
  for (const auto& each : sealed) {
    const PartitionId id{topic_id, PartitionIndex(each.partition())};
    MirroredPartition partition = MirroredPartitionOf(step.image(), id);
    partition.copied_end = Offset(each.copied_end());
    partition.lost_offsets = each.lost_offsets();
    partition.aborted_transactions = each.aborted_transactions();
    SetMirrored(step, id, partition);
    topic.caught_up_at.ms = std::min(topic.caught_up_at.ms, each.caught_up_at_ms());
  }
  SetMirrored(step, topic_id, topic);
}

Answer<void> CheckTruncation(const MirrorDraft& draft,
                             const MirrorRequest::Truncation::Partition& wanted) {
  const Answer<TopicId> topic_id = MirroredTopicIdIn(wanted.topic_id());
  if (!topic_id) return std::unexpected(topic_id.error());
  const MirroredTopic* topic = draft.OwnTopic(*topic_id);
  // An earlier entry of this change has released it.
  if (topic != nullptr && topic->is_copied()) return {};
  const PartitionId id{*topic_id, PartitionIndex(wanted.partition())};
  const metadata::Partition* partition = draft.image().partitions.Find(id);
  if (topic == nullptr || topic->phase != MirrorPhase::kHeld || partition == nullptr) {
    return Refuse(ErrorCode::kPolicyViolation,
                  "a topic was deleted or failed over during the failback; run it again");
  }
  if (partition->leader_epoch != LeaderEpoch(wanted.leader_epoch())) {
    return Refuse(ErrorCode::kFencedLeaderEpoch, "the leader of " +
                                                     PartitionNameIn(draft.image(), id) +
                                                     " changed during the failback; run it again");
  }
  return wanted.has_end() ? CheckTruncatable(draft.image(), id, Offset(wanted.end()))
                          : Answer<void>();
}

void Release(const MirrorDraft& draft, Draft& step, const TopicId& topic,
             const std::vector<MirrorRequest::Truncation::Partition>& ends) {
  for (const auto& each : ends) {
    const PartitionId id{topic, PartitionIndex(each.partition())};
    const MirroredPartition stored = MirroredPartitionOf(step.image(), id);
    MirroredPartition partition{.skipped_offsets = stored.skipped_offsets};
    if (each.has_end()) partition.truncate_to = Offset(each.end());
    if (partition.truncate_to != stored.truncate_to) BumpLeaderEpoch(step, id);
    SetMirrored(step, id, partition);
  }
  SetMirrored(step, topic, InPhase(*draft.OwnTopic(topic), MirrorPhase::kCopying, draft.now()));
}

// `change(draft, step, topic, partitions)` is one step for each topic in `phase`.
template <class Listed, class Change>
Answer<void> ChangeListedTopics(MirrorDraft& draft,
                                const google::protobuf::RepeatedPtrField<Listed>& listed,
                                MirrorPhase phase, Change change) {
  const auto topics = ByTopic(draft, listed, phase);
  if (!topics) return std::unexpected(topics.error());
  for (const auto& topic : *topics) {
    const Answer<void> added = draft.AddStep([&](Draft& step) {
      change(draft, step, topic.first, topic.second);
      return Answer<void>();
    });
    if (!added) return added;
  }
  return {};
}

}  // namespace

Answer<void> CheckTruncatable(const Image& image, const PartitionId& id, Offset end) {
  if (end < Offset(0)) return Refuse(ErrorCode::kInvalidRequest, "an offset cannot be negative");
  const metadata::RemoteLog* remote = image.remote_logs.Find(id);
  if (remote == nullptr || !remote->is_active || remote->end <= end) return {};
  return Refuse(ErrorCode::kPolicyViolation,
                PartitionNameIn(image, id) + " would be truncated to offset " +
                    std::to_string(end.value()) + ", but its records up to " +
                    std::to_string(remote->end.value()) +
                    " are in the bucket; set remote.storage.enable=false on it and wait until they "
                    "are downloaded, or delete the topic here so that it is copied afresh");
}

Answer<void> SetPhase(MirrorDraft& draft, const MirrorRequest::Phase& change) {
  const auto phase = static_cast<MirrorPhase>(change.phase());
  const bool is_failover = phase == MirrorPhase::kSealing && change.failover();
  metadata::Mirror mirror = draft.mirror();
  RETURN_IF_ERROR(CheckPhaseChange(mirror, phase, is_failover));
  const bool finishes = change.finishes() && (phase == MirrorPhase::kPromoting || is_failover);
  auto topics = TopicsToChange(draft, change, finishes);
  if (!topics) return std::unexpected(topics.error());
  std::erase_if(*topics, [&](const TopicId& id) {
    const MirroredTopic* topic = draft.OwnTopic(id);
    return topic == nullptr || !MayEnter(topic->phase, phase, is_failover);
  });
  const bool reopens = phase == MirrorPhase::kCopying && !topics->empty();
  if (finishes || reopens) mirror.is_finished = finishes;
  draft.SetMirror(mirror);
  for (const TopicId& id : *topics) {
    const Answer<void> added = draft.AddStep([&](Draft& step) {
      MirroredTopic topic = InPhase(*draft.OwnTopic(id), phase, draft.now());
      topic.is_failover = is_failover;
      SetMirrored(step, id, topic);
      if (phase == MirrorPhase::kSealing) SealPartitions(step, id);
      return Answer<void>();
    });
    if (!added) return added;
  }
  return {};
}

Answer<void> FinishPromotion(MirrorDraft& draft, const MirrorRequest::Promotion& promotion) {
  return ChangeListedTopics(draft, promotion.partitions(), MirrorPhase::kSealing, Promote);
}

Answer<void> TruncateHeld(MirrorDraft& draft, const MirrorRequest::Truncation& truncation) {
  for (const auto& partition : truncation.partitions()) {
    RETURN_IF_ERROR(CheckTruncation(draft, partition));
  }
  return ChangeListedTopics(draft, truncation.partitions(), MirrorPhase::kHeld, Release);
}

}  // namespace weir::decide

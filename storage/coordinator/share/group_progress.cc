// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/share/group_progress.h"

#include <algorithm>
#include <map>
#include <set>

#include "common/base/planted_bug.h"
#include "common/metadata/topic_name.h"
#include "storage/coordinator/group/membership.h"
#include "storage/coordinator/share/obsolete_records.h"
#include "storage/coordinator/share/read_topics.h"
#include "storage/coordinator/share/records.h"
#include "storage/coordinator/share/validation.h"

namespace weir::coordinator::share {
namespace {

// A response to a load ends with the page that reaches this size.
constexpr size_t kLoadBytes = 512 << 10;

std::unexpected<Refusal> RefuseWriter() {
  return Refuse(ErrorCode::kFencedStateEpoch,
                "the state was reset or has another writer: load it again");
}

void RememberTopic(group::Turn& turn, const std::string& id, const std::string& topic) {
  if (At(turn.state().shares, id).topics.Contains(topic)) return;
  turn.Write(TopicRecord(id, topic, /*is_read=*/true));
}

// Gives the topic's other partitions a checkpoint without progress, which tells them from those
// that are added later. If there are too many, they lose nothing by counting as added.
void MarkExistingPartitions(group::Turn& turn, const std::string& id, const PartitionId& first) {
  const int32_t count = turn.image.PartitionCount(first.topic);
  if (!CheckPartitionCount(id, static_cast<size_t>(count))) return;
  const GroupState& stored = At(turn.state().shares, id);
  const Checkpoint unread{.is_reset = true};
  for (PartitionId each{first.topic, PartitionIndex(0)}; each.index.value() < count; ++each.index) {
    if (each == first || At(stored.partitions, each).checkpoint) continue;
    turn.Write(CheckpointRecord(id, each, &unread));
  }
}

}  // namespace

void AwaitTopics(group::Turn& turn, const std::string& id, const std::set<std::string>& topics) {
  constexpr size_t kTopicsMax = 1000;
  size_t count = At(turn.state().shares, id).topics.size();
  for (const std::string& topic : topics) {
    if (turn.image.topic_ids.Contains(topic) || !metadata::ValidateTopicName(topic)) continue;
    if (++count > kTopicsMax) return;
    RememberTopic(turn, id, topic);
  }
}

Checkpoint GroupProgress::CheckpointOf(const PartitionId& partition) const {
  return At(stored_.partitions, partition).checkpoint.value_or(Checkpoint{});
}

Answer<void> GroupProgress::CheckWriter(const PartitionId& partition, const Writer& writer) const {
  const auto& checkpoint = At(stored_.partitions, partition).checkpoint;
  if (!checkpoint || checkpoint->is_reset) return RefuseWriter();
  if (checkpoint->writer == writer || PLANTED_BUG("share state: any writer may write")) return {};
  return RefuseWriter();
}

void GroupProgress::BeginTopic(const PartitionId& partition) {
  const metadata::Topic* topic = turn_.image.topics.Find(partition.topic);
  if (topic == nullptr) return;
  if (!ReadsTopic(stored_, *topic)) MarkExistingPartitions(turn_, id_, partition);
  RememberTopic(turn_, id_, topic->name);
}

Answer<void> GroupProgress::TakeOver(const PartitionId& partition, const Writer& writer) {
  Checkpoint checkpoint = CheckpointOf(partition);
  if (writer < checkpoint.writer) {
    return Refuse(ErrorCode::kFencedLeaderEpoch, "a later writer has loaded the state");
  }
  if (writer == checkpoint.writer) {
    // A duplicate must neither undo a reset nor let earlier writes be applied again.
    if (checkpoint.is_reset) return RefuseWriter();
  } else {
    if (HasVoidPages(At(stored_.partitions, partition))) return RefuseUntilErased();
    checkpoint = {
        .writer = writer, .progress = checkpoint.progress, .claimed_at = ClaimTime(partition)};
    if (IsAddedPartition(stored_, turn_.image, partition)) checkpoint.progress = Progress{};
    BeginTopic(partition);
  }
  turn_.Write(CheckpointRecord(id_, partition, &checkpoint));
  return {};
}

Answer<LoadedState> GroupProgress::Run(const LoadState& load) {
  const metadata::Topic* topic = turn_.image.topics.Find(load.partition.topic);
  const bool begins_topic = topic != nullptr && !ReadsTopic(stored_, *topic);
  const Answer<void> is_writer = load.first_page > 0 ? CheckWriter(load.partition, load.writer)
                                                     : TakeOver(load.partition, load.writer);
  if (!is_writer) return std::unexpected(is_writer.error());
  // The load itself may have begun the partition.
  const PartitionState& state = At(At(turn_.state().shares, id_).partitions, load.partition);
  LoadedState loaded{.progress = state.checkpoint->progress, .begins_topic = begins_topic};
  const auto& pages = state.pages;
  size_t bytes = 0;
  auto page = pages.LowerBound(load.first_page);
  for (; page != pages.end() && bytes < kLoadBytes; ++page) {
    loaded.pages.push_back({page->first, page->second});
    bytes += sizeof(Page) + page->second.size();
  }
  if (page != pages.end()) loaded.next_page = page->first;
  return loaded;
}

Answer<Done> GroupProgress::Run(const WriteState& write) {
  RETURN_IF_ERROR(CheckWriter(write.partition, write.writer));
  Checkpoint checkpoint = CheckpointOf(write.partition);
  if (write.progress) {
    const bool is_repeated = write.sequence <= checkpoint.sequence;
    if (is_repeated && !PLANTED_BUG("share state: a late write is applied")) return Done{};
    checkpoint.sequence = write.sequence;
    checkpoint.progress = write.progress;
  }
  for (const auto& [index, records] : write.pages) {
    turn_.Write(PageRecord(id_, write.partition, index, records));
  }
  for (const auto& [index, start] : write.other_starts) {
    const PartitionId other{write.partition.topic, index};
    const PartitionState& state = At(stored_.partitions, other);
    if (state.checkpoint && !IsInUse(state) && start >= Offset(0)) Reset(other, start);
  }
  // A mere check writes this too, because a coordinator that was replaced cannot commit it.
  turn_.Write(CheckpointRecord(id_, write.partition, &checkpoint));
  return Done{};
}

Answer<std::vector<PartitionProgress>> GroupProgress::Run(const DescribeOffsets&) const {
  Partitions partitions;
  for (const auto& [member, target] : stored_.targets) {
    partitions.insert(target.begin(), target.end());
  }
  for (const auto& [partition, state] : stored_.partitions) {
    if (state.checkpoint && state.checkpoint->progress) partitions.insert(partition);
  }
  std::vector<PartitionProgress> all;
  for (const PartitionId& partition : partitions) {
    if (!turn_.image.partitions.Contains(partition)) continue;
    const Checkpoint checkpoint = CheckpointOf(partition);
    all.push_back({partition, checkpoint.progress, checkpoint.writer.leader_epoch});
  }
  return all;
}

std::optional<WallTime> GroupProgress::ClaimTime(const PartitionId& partition) const {
  return turn_.image.IsMirrored(partition.topic) ? std::optional(turn_.wall) : std::nullopt;
}

void GroupProgress::Reset(const PartitionId& partition, std::optional<Offset> start,
                          std::optional<WallTime> mirrored_at) {
  // The writer stays, so that its delayed loads and those of its predecessors are still refused.
  Checkpoint checkpoint = CheckpointOf(partition);
  const Progress before = checkpoint.progress.value_or(Progress{});
  checkpoint.is_reset = true;
  checkpoint.mirrored_at = mirrored_at;
  checkpoint.claimed_at = start && !mirrored_at ? ClaimTime(partition) : std::nullopt;
  checkpoint.progress = start.transform([&](Offset offset) {
    return Progress{.start_offset = offset,
                    .frontier = offset,
                    .dead_letter_count = before.dead_letter_count,
                    .expired_count = before.expired_count};
  });
  turn_.Write(CheckpointRecord(id_, partition, &checkpoint));
}

Answer<group::Verdicts> GroupProgress::Run(const AlterOffsets& alter) {
  if (!stored_.members.empty()) return group::RefuseInUse();
  group::Verdicts verdicts;
  if (alter.validate_only) return verdicts;
  std::set<std::string> begun(alter.read_topics.begin(), alter.read_topics.end());
  for (const auto& [name, start] : alter.offsets) {
    const auto partition = name.IdIn(turn_.image);
    // As in Kafka, a negative offset leaves the start to share.auto.offset.reset.
    if (partition) {
      Reset(*partition, start < Offset(0) ? std::nullopt : std::optional(start),
            alter.mirrored.contains(name) ? std::optional(WallTime()) : std::nullopt);
    }
    if (partition && start >= Offset(0)) begun.insert(name.topic);
    verdicts.push_back(partition ? ErrorCode::kNone : ErrorCode::kUnknownTopicOrPartition);
  }
  for (const std::string& topic : begun) RememberTopic(turn_, id_, topic);
  for (const AlterOffsets::State& state : alter.states) {
    // A leader's first load has a later writer than this one.
    const Checkpoint checkpoint{.progress = state.progress};
    turn_.Write(CheckpointRecord(id_, state.partition, &checkpoint));
    for (const auto& [index, records] : state.pages) {
      turn_.Write(PageRecord(id_, state.partition, index, records));
    }
  }
  return verdicts;
}

Answer<group::Verdicts> GroupProgress::Run(const CopyOffsets& command) {
  if (!stored_.members.empty() && !OverwritesActiveGroups()) return group::RefuseInUse();
  const MirroredOffsets& copy = command.copy;
  group::Verdicts verdicts;
  std::set<TopicId> begun;
  const bool was_used = std::ranges::any_of(stored_.partitions, [](const auto& each) {
    return each.second.checkpoint && each.second.checkpoint->claimed_at;
  });
  for (const MirroredOffsets::Entry& entry : copy.entries) {
    const Checkpoint stored = CheckpointOf(entry.partition);
    const OffsetOrigin origin{stored.mirrored_at, stored.claimed_at};
    verdicts.push_back(CheckCopy(turn_, copy, entry.partition, origin));
    if (verdicts.back() != ErrorCode::kNone) continue;
    const bool is_unchanged = IsErasable(turn_.image, entry.partition, origin) && stored.progress &&
                              stored.progress->start_offset == entry.offset;
    if (is_unchanged && !copy.is_last) continue;
    if (entry.offset == MirroredOffsets::kErased) {
      if (!was_used && IsErasable(turn_.image, entry.partition, origin))
        Reset(entry.partition, std::nullopt);
      continue;
    }
    if (copy.only_lowers) {
      // With this time the source's offset may replace it, and no mirror erases it.
      if (stored.progress && stored.progress->frontier > entry.offset)
        Reset(entry.partition, std::min(stored.progress->start_offset, entry.offset), WallTime());
      continue;
    }
    Reset(entry.partition, entry.offset, copy.read_at);
    begun.insert(entry.partition.topic);
  }
  for (const TopicId& topic : begun)
    RememberTopic(turn_, id_, turn_.image.topics.Find(topic)->name);
  return verdicts;
}

// Those that are in use.
std::vector<PartitionId> GroupProgress::PartitionsOf(const std::string& topic) const {
  const TopicId* id = turn_.image.topic_ids.Find(topic);
  if (id == nullptr) return {};
  std::vector<PartitionId> partitions;
  auto each = stored_.partitions.LowerBound({*id, PartitionIndex(0)});
  for (; each != stored_.partitions.end() && each->first.topic == *id; ++each) {
    if (IsInUse(each->second)) partitions.push_back(each->first);
  }
  return partitions;
}

Answer<group::Verdicts> GroupProgress::Run(const DeleteOffsets& erase) {
  if (!stored_.members.empty()) return group::RefuseInUse();
  std::map<std::string, ErrorCode> by_topic;
  std::vector<PartitionId> all;
  group::Verdicts verdicts;
  for (const std::string& topic : erase.topics) {
    const auto [verdict, is_new] = by_topic.try_emplace(topic, ErrorCode::kNone);
    if (is_new) {
      const std::vector<PartitionId> partitions = PartitionsOf(topic);
      if (partitions.empty() && !stored_.topics.Contains(topic)) {
        verdict->second = ErrorCode::kUnknownTopicOrPartition;
      }
      all.insert(all.end(), partitions.begin(), partitions.end());
    }
    verdicts.push_back(verdict->second);
  }
  RETURN_IF_ERROR(CheckPartitionCount(id_, all.size()));
  for (const PartitionId& partition : all) Reset(partition, std::nullopt);
  for (const auto& [topic, verdict] : by_topic) {
    if (stored_.topics.Contains(topic)) turn_.Write(TopicRecord(id_, topic, /*is_read=*/false));
  }
  return verdicts;
}

}  // namespace weir::coordinator::share

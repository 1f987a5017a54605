// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/share/group_progress.h"

#include <map>

#include "common/base/planted_bug.h"
#include "storage/coordinator/group/membership.h"
#include "storage/coordinator/share/obsolete_records.h"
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

}  // namespace

Checkpoint GroupProgress::CheckpointOf(const PartitionId& partition) const {
  return At(stored_.partitions, partition).checkpoint.value_or(Checkpoint{});
}

Answer<void> GroupProgress::CheckWriter(const PartitionId& partition, const Writer& writer) const {
  const auto& checkpoint = At(stored_.partitions, partition).checkpoint;
  if (!checkpoint || checkpoint->is_reset) return RefuseWriter();
  if (checkpoint->writer == writer || PLANTED_BUG("share state: any writer may write")) return {};
  return RefuseWriter();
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
    checkpoint = {.writer = writer, .progress = checkpoint.progress};
  }
  turn_.Write(CheckpointRecord(id_, partition, &checkpoint));
  return {};
}

Answer<LoadedState> GroupProgress::Run(const LoadState& load) {
  const Answer<void> is_writer = load.first_page > 0 ? CheckWriter(load.partition, load.writer)
                                                     : TakeOver(load.partition, load.writer);
  if (!is_writer) return std::unexpected(is_writer.error());
  LoadedState loaded{CheckpointOf(load.partition).progress};
  const auto& pages = At(stored_.partitions, load.partition).pages;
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
  if (auto is_writer = CheckWriter(write.partition, write.writer); !is_writer) {
    return std::unexpected(is_writer.error());
  }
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

void GroupProgress::Reset(const PartitionId& partition, std::optional<Offset> start) {
  // The writer stays, so that its delayed loads and those of its predecessors are still refused.
  Checkpoint checkpoint = CheckpointOf(partition);
  const int64_t dead_letters = checkpoint.progress.value_or(Progress{}).dead_letter_count;
  checkpoint.is_reset = true;
  checkpoint.progress = start.transform([&](Offset offset) {
    return Progress{.start_offset = offset, .frontier = offset, .dead_letter_count = dead_letters};
  });
  turn_.Write(CheckpointRecord(id_, partition, &checkpoint));
}

Answer<group::Verdicts> GroupProgress::Run(const AlterOffsets& alter) {
  if (!stored_.members.empty()) return group::RefuseInUse();
  group::Verdicts verdicts;
  for (const auto& [name, start] : alter.offsets) {
    const auto partition = name.IdIn(turn_.image);
    // As in Kafka, a negative offset leaves the start to share.auto.offset.reset.
    if (partition) Reset(*partition, start < Offset(0) ? std::nullopt : std::optional(start));
    verdicts.push_back(partition ? ErrorCode::kNone : ErrorCode::kUnknownTopicOrPartition);
  }
  return verdicts;
}

// Those that have progress, or a writer that may be about to store some.
std::vector<PartitionId> GroupProgress::PartitionsOf(const std::string& topic) const {
  const TopicId* id = turn_.image.topic_ids.Find(topic);
  if (id == nullptr) return {};
  std::vector<PartitionId> partitions;
  auto each = stored_.partitions.LowerBound({*id, PartitionIndex(0)});
  for (; each != stored_.partitions.end() && each->first.topic == *id; ++each) {
    const auto& checkpoint = each->second.checkpoint;
    if (checkpoint && (checkpoint->progress || !checkpoint->is_reset)) {
      partitions.push_back(each->first);
    }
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
      if (partitions.empty()) verdict->second = ErrorCode::kUnknownTopicOrPartition;
      all.insert(all.end(), partitions.begin(), partitions.end());
    }
    verdicts.push_back(verdict->second);
  }
  if (auto fits = CheckPartitionCount(id_, all.size()); !fits) return std::unexpected(fits.error());
  for (const PartitionId& partition : all) Reset(partition, std::nullopt);
  return verdicts;
}

}  // namespace weir::coordinator::share

// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/core/promotion.h"

#include <glog/logging.h>

#include <algorithm>

#include "common/base/planted_bug.h"

namespace weir::mirror {
namespace {

constexpr int64_t kWatchMs = int64_t{24} * 3600 * 1000;

std::string PartitionCalled(size_t index) { return "partition " + std::to_string(index); }

std::string CountOfOffsets(int64_t count) {
  return std::to_string(count) + (count == 1 ? " offset" : " offsets");
}

std::string UnknownEnd(size_t index, const Refusal& error) {
  return "the source does not tell where " + PartitionCalled(index) + " ends: " + error.message;
}

std::optional<std::string> WhyCopyIsStuck(size_t index, const node::v1::CopyStatus* copy) {
  if (copy != nullptr && copy->partition().has_problem()) {
    return PartitionCalled(index) + " is stuck: " + copy->partition().problem().message();
  }
  if (copy == nullptr || copy->partition().high_watermark() < 0) {
    return PartitionCalled(index) + " has no leader that responds";
  }
  return std::nullopt;
}

std::optional<std::string> WhyPartitionIsBehind(size_t index, const Answer<Offset>& end,
                                                const Answer<Offset>& last_stable,
                                                const node::v1::CopyStatus* copy) {
  if (!end) return UnknownEnd(index, end.error());
  if (!last_stable) return UnknownEnd(index, last_stable.error());
  if (auto stuck = WhyCopyIsStuck(index, copy)) return stuck;
  const int64_t lag = end->value() - copy->partition().high_watermark();
  if (lag > 0 && !PLANTED_BUG("mirror: promotion does not wait for the lag")) {
    return PartitionCalled(index) + " is " + CountOfOffsets(lag) + " behind the source";
  }
  if (*last_stable < *end) {
    return "a transaction is open at the source in " + PartitionCalled(index) + ", from offset " +
           std::to_string(last_stable->value());
  }
  if (*last_stable > *end || copy->log_end() > end->value()) {
    return PartitionCalled(index) + " is still written to at the source";
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> WhyNotCaughtUp(const LocalTopic& topic,
                                          const SourceEnds& high_watermarks,
                                          const SourceEnds& last_stable, const Copies& copies) {
  CHECK_EQ(high_watermarks.size(), last_stable.size());
  if (std::ssize(high_watermarks) != topic.partition_count) {
    return "the topic has " + std::to_string(high_watermarks.size()) +
           " partitions at the source, and " + std::to_string(topic.partition_count) + " here";
  }
  for (size_t i = 0; i < high_watermarks.size(); ++i) {
    const node::v1::CopyStatus* copy = FindCopy(copies, topic.id, static_cast<int32_t>(i));
    if (auto why = WhyPartitionIsBehind(i, high_watermarks[i], last_stable[i], copy)) return why;
    // Only a fetch shows that a log of the same length has not diverged.
    if (copy->caught_up_at_ms() < topic.state.phase_since.ms &&
        !PLANTED_BUG("mirror: promotion does not wait for the lag"))
      return PartitionCalled(i) + " has not been fetched since the promotion began";
  }
  return std::nullopt;
}

std::optional<std::string> WhyNotQuiet(const SourceEnds& before, const SourceEnds& after) {
  if (before.size() != after.size()) return "the source has added partitions to the topic";
  for (size_t i = 0; i < after.size(); ++i) {
    if (!after[i]) return UnknownEnd(i, after[i].error());
    if (!before[i] || *before[i] != *after[i]) {
      return PartitionCalled(i) + " is still written to at the source";
    }
  }
  return std::nullopt;
}

std::optional<std::string> WhyNotSealed(const LocalTopic& topic, const Copies& copies) {
  for (int32_t i = 0; i < topic.partition_count; ++i) {
    const node::v1::CopyStatus* copy = FindCopy(copies, topic.id, i);
    if (copy != nullptr && copy->is_sealed()) continue;
    const auto index = static_cast<size_t>(i);
    return WhyCopyIsStuck(index, copy)
        .value_or(PartitionCalled(index) + " is aborting its open transactions and resetting its " +
                  "producers");
  }
  return std::nullopt;
}

void AddSealedTopic(const LocalTopic& topic, const Copies& copies,
                    node::v1::ChangeMirrorRequest::Promotion& promotion) {
  for (int32_t i = 0; i < topic.partition_count; ++i) {
    const node::v1::CopyStatus& copy = copies.at({topic.id, PartitionIndex(i)});
    auto& sealed = *promotion.add_partitions();
    sealed.set_topic_id(topic.id.ToBytes());
    sealed.set_partition(i);
    sealed.set_copied_end(copy.partition().copied_end_offset());
    // A leader that was elected after the last check does not know that nothing is missing.
    sealed.set_lost_offsets(topic.state.is_failover ? copy.partition().lag() : 0);
    sealed.set_aborted_transactions(copy.partition().open_transactions());
    sealed.set_caught_up_at_ms(topic.state.is_failover ? copy.caught_up_at_ms()
                                                       : topic.state.phase_since.ms);
  }
}

bool IsWatched(const LocalTopic& topic, WallTime now) {
  return topic.state.phase == metadata::MirrorPhase::kPromoted &&
         now.ms < topic.state.phase_since.ms + kWatchMs;
}

Answer<int64_t> CountUncopiedOffsets(const metadata::Image& image, const LocalTopic& topic,
                                     const SourceEnds& high_watermarks,
                                     std::span<const LeaderEpoch> source_epochs) {
  CHECK_EQ(high_watermarks.size(), source_epochs.size());
  int64_t count = 0;
  for (size_t i = 0; i < high_watermarks.size(); ++i) {
    const PartitionId id{topic.id, PartitionIndex(static_cast<int32_t>(i))};
    const metadata::MirroredPartition* stored = image.mirrored_partitions.Find(id);
    // Only a failback lifts the source above this cluster's epochs. It then copies this topic.
    if (stored != nullptr && stored->first_local_epoch > LeaderEpoch(0) &&
        source_epochs[i] >= stored->first_local_epoch) {
      return 0;
    }
    if (!high_watermarks[i]) return std::unexpected(high_watermarks[i].error());
    const Offset copied_end = stored != nullptr ? stored->copied_end : Offset(0);
    if (*high_watermarks[i] > copied_end) {
      count += std::min(*high_watermarks[i] - copied_end, INT64_MAX - count);
    }
  }
  return count;
}

Problem SourceWrittenProblem(const LocalTopic& topic, int64_t uncopied_offsets) {
  const std::string when =
      topic.state.is_failover ? " that the failover has left behind" : " from after the promotion";
  return {Causes::CAUSE_SOURCE_WRITTEN, "the source has " + CountOfOffsets(uncopied_offsets) + when,
          "stop any producer that still writes to the source, and send those records to this "
          "cluster; the warning ends after a day, or with weir mirror delete " +
              topic.state.mirror};
}

}  // namespace weir::mirror

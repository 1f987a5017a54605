// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/core/dead_letter_plan.h"

#include <algorithm>
#include <cstddef>

#include "common/codec/reader.h"
#include "common/codec/writer.h"

namespace weir::share {
namespace {

constexpr uint8_t kPlanVersion = 1;
constexpr size_t kTopicIdBytes = 16;

}  // namespace

DeadLetterPlan::DeadLetterPlan(const PartitionId& target, ProducerPosition start,
                               std::span<const Run> runs)
    : target_(target), start_(start) {
  int64_t left = kLastPosition.value() - start.position.value();
  for (const Run& run : runs) {
    const int64_t size = std::min(left, run.size());
    if (size <= 0) break;
    left -= size;
    if (ranges_.empty() || ranges_.back().end != run.first) ranges_.push_back({run.first, {}});
    ranges_.back().end = run.first + size;
  }
}

std::string DeadLetterPlan::Encode() const {
  std::string bytes;
  codec::Writer out(&bytes);
  out.Fixed(kPlanVersion);
  out.Run(target_.topic.ToBytes());
  out.Fixed(target_.index.value());
  out.Fixed(start_.producer.value());
  out.Fixed(start_.position.value());
  Offset end(0);
  for (const Range& range : ranges_) {
    out.Varlong(range.first - end);
    out.Varlong(range.end - range.first);
    end = range.end;
  }
  return bytes;
}

std::optional<DeadLetterPlan> DeadLetterPlan::Decode(std::string_view bytes, Offset frontier) {
  codec::Reader in(bytes);
  const auto version = in.Fixed<uint8_t>();
  const auto topic = TopicId::FromBytes(in.Run(kTopicIdBytes));
  const PartitionIndex index(in.Fixed<int32_t>());
  const ProducerPosition start{ProducerId(in.Fixed<int64_t>()), ProducerEpoch(in.Fixed<int16_t>())};
  if (in.failed() || version != kPlanVersion || !topic || index < PartitionIndex(0) ||
      start.producer < ProducerId(0) || start.position < ProducerEpoch(0)) {
    return std::nullopt;
  }
  std::vector<Run> runs;
  for (Offset end(0); !in.rest().empty();) {
    const int64_t gap = in.Varlong();
    const int64_t size = in.Varlong();
    if (in.failed() || gap < 0 || size < 1) return std::nullopt;
    if (gap >= frontier - end) break;
    const Offset first = end + gap;
    end = first + std::min(size, frontier - first);
    runs.push_back({.first = first, .end = end});
  }
  return DeadLetterPlan({*topic, index}, start, runs);
}

ProducerEpoch DeadLetterPlan::PositionOf(Offset offset) const {
  int64_t position = start_.position.value();
  for (const Range& range : ranges_) {
    position += std::clamp(offset, range.first, range.end) - range.first;
  }
  return ProducerEpoch(static_cast<int16_t>(position));
}

std::vector<Run> DeadLetterPlan::RemainingIn(const SharePartition& state) const {
  std::vector<Run> remaining;
  for (const Range& range : ranges_) {
    for (Offset from = range.first; from < range.end;) {
      const std::vector<Run> next = state.DeadLetters(1, from);
      if (next.empty() || next.front().first >= range.end) break;
      remaining.push_back(next.front().Within(from, range.end));
      from = next.front().end;
    }
  }
  return remaining;
}

}  // namespace weir::share

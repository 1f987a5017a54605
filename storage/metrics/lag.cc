// SPDX-License-Identifier: Apache-2.0
#include "storage/metrics/lag.h"

#include <algorithm>

namespace weir::metrics {
namespace {

// What the reader can read now.
LagSurvey::Span ReadableSpan(const Reader& reader, const LogRange& range) {
  const Offset first = std::clamp(reader.next, std::min(range.log_start, range.high_watermark),
                                  range.high_watermark);
  const Offset limit =
      reader.isolation == Isolation::kUncommitted ? Offset::Max() : range.last_stable_offset;
  return {first, std::clamp(limit, first, range.high_watermark)};
}

}  // namespace

std::optional<LogRange> RangeIn(const node::v1::FindOffsetsResponse& response, int index) {
  if (index >= response.offsets_size() || response.offsets(index) < 0) return std::nullopt;
  const auto offset_in = [index](const auto& offsets, Offset otherwise) {
    return index < offsets.size() ? Offset(offsets[index]) : otherwise;
  };
  return LogRange{
      .log_start = offset_in(response.log_starts(), Offset(0)),
      .high_watermark = Offset(response.offsets(index)),
      .dense_from = offset_in(response.dense_froms(), Offset::Max()),
      .last_stable_offset = offset_in(response.last_stable_offsets(), Offset::Max()),
      .may_have_gaps = index < response.may_have_gaps_size() && response.may_have_gaps(index)};
}

std::string_view Lag::kind() const {
  switch (doubt) {
    case Doubt::kNone:
      return "";
    case Doubt::kUncounted:
    case Doubt::kOpenTransaction:
    case Doubt::kNoCommit:
      return api::kUpperBound;
    case Doubt::kAborted:
      return api::kCommittedOnly;
    case Doubt::kPastEnd:
      return api::kImpossible;
    case Doubt::kNoLeader:
    case Doubt::kNotBegun:
      break;
  }
  return api::kUnknown;
}

std::string_view Lag::reason() const {
  switch (doubt) {
    case Doubt::kNone:
      break;
    case Doubt::kUncounted:
      return "It counts offsets, some of which may be transaction markers, aborted or deleted.";
    case Doubt::kAborted:
      return "A consumer with read_uncommitted also gets any aborted records, which this leaves "
             "out.";
    case Doubt::kOpenTransaction:
      return "An open transaction holds back readers of committed records, and may still abort.";
    case Doubt::kNoCommit:
      return "The group has committed no offset there, so it may be waiting at the end.";
    case Doubt::kPastEnd:
      return "The reader's offset is beyond the end of the partition.";
    case Doubt::kNoLeader:
      return "The leader of a partition is unavailable.";
    case Doubt::kNotBegun:
      return "The queue chooses its start offset when it first reads a partition.";
  }
  return "";
}

std::optional<LagSurvey::Span> LagSurvey::SpanToCount(const Reader& reader) const {
  const auto range = ranges.find(reader.partition);
  if (range == ranges.end()) return std::nullopt;
  const Span span = ReadableSpan(reader, range->second);
  if (span.first == span.end || span.first >= range->second.dense_from) return std::nullopt;
  return span;
}

Lag LagSurvey::LagOf(const Reader& reader) const {
  const auto found = ranges.find(reader.partition);
  if (found == ranges.end()) return Lag::Unknown(Lag::Doubt::kNoLeader);
  const LogRange& range = found->second;
  if (reader.next > range.high_watermark) return {0, Lag::Doubt::kPastEnd};
  const Span span = ReadableSpan(reader, range);
  Lag lag{span.end - span.first};
  bool may_get_aborted = false;
  if (SpanToCount(reader)) {
    lag.doubt = Lag::Doubt::kUncounted;
    if (const auto counted = counts.find(reader); counted != counts.end()) {
      lag.records = counted->second.records();
      if (counted->second.is_exact()) lag.doubt = Lag::Doubt::kNone;
      may_get_aborted = counted->second.has_aborted() && reader.isolation == Isolation::kUnknown;
    }
  }
  if (span.end < range.high_watermark) {
    lag = {lag.records + (range.high_watermark - span.end), Lag::Doubt::kOpenTransaction};
  }
  if (reader.next < Offset(0) && lag.records > 0) lag.doubt = Lag::Doubt::kNoCommit;
  if (!may_get_aborted) return lag;
  if (lag.doubt == Lag::Doubt::kNone) return {lag.records, Lag::Doubt::kAborted};
  // An upper bound must hold at both isolation levels.
  return {range.high_watermark - span.first, lag.doubt};
}

Lag LagSurvey::DepthOf(const Reader& frontier, Offset start, int64_t unfinished_count) const {
  Lag depth = LagOf(frontier);
  if (!depth.is_known()) return depth;
  const LogRange& range = ranges.at(frontier.partition);
  const int64_t retained =
      std::clamp<int64_t>(frontier.next - range.log_start, 0, unfinished_count);
  depth.records += retained;
  // The stored progress does not say which of the unfinished records were deleted or compacted.
  if (retained > 0 && (range.log_start > start || range.may_have_gaps) &&
      depth.doubt == Lag::Doubt::kNone) {
    depth.doubt = Lag::Doubt::kUncounted;
  }
  return depth;
}

}  // namespace weir::metrics

// SPDX-License-Identifier: Apache-2.0
// Lag is the number of records that a reader will still get. Groups, queues and routes all use this
// definition, in the metrics and in the admin API. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

#include "common/api/caveats.h"
#include "common/base/ids.h"
#include "proto/node/coordination.pb.h"

namespace weir::metrics {

// The offsets of a partition that a consumer can read.
struct LogRange {
  Offset log_start;
  Offset high_watermark;
  // Each offset from here on is a record: there are neither transactions nor gaps.
  Offset dense_from = Offset::Max();
  Offset last_stable_offset = Offset::Max();
  bool may_have_gaps = false;
};

// As their leaders tell them; none where none does.
using LogRanges = std::map<PartitionId, LogRange>;

// Of the partition at `index` in the request. Nothing: its leader did not tell.
std::optional<LogRange> RangeIn(const node::v1::FindOffsetsResponse& response, int index);

// The cluster knows the isolation level of a queue and of a route, but not that of a group.
enum class Isolation : uint8_t { kCommitted, kUncommitted, kUnknown };

struct Reader {
  PartitionId partition;
  // Negative for a group that has not committed.
  Offset next;
  Isolation isolation = Isolation::kCommitted;
  auto operator<=>(const Reader&) const = default;
};

struct Lag {
  // Why the figure is not exact.
  enum class Doubt : uint8_t {
    kNone,
    kUncounted,
    kAborted,
    kOpenTransaction,
    kNoCommit,
    kPastEnd,
    kNoLeader,
    kNotBegun,
  };
  static Lag Unknown(Doubt doubt) { return {-1, doubt}; }

  bool is_known() const { return records >= 0; }
  // Those of a caveat. They are empty if the figure is exact.
  std::string_view kind() const;
  std::string_view reason() const;

  int64_t records = 0;
  Doubt doubt = Doubt::kNone;
  bool operator==(const Lag&) const = default;
};

template <class Message>
void AddCaveatOf(const Lag& lag, std::string_view field, Message& message) {
  if (lag.doubt != Lag::Doubt::kNone) api::AddCaveat(message, field, lag.kind(), lag.reason());
}

// What the leaders of partitions have said about some readers.
struct LagSurvey {
  struct Span {
    Offset first;
    Offset end;
  };

  // The offsets whose records the leader has to count. Nothing if arithmetic tells their number.
  std::optional<Span> SpanToCount(const Reader& reader) const;

  Lag LagOf(const Reader& reader) const;
  // A queue has read up to `frontier`, and has not finished so many records from `start` on.
  Lag DepthOf(const Reader& frontier, Offset start, int64_t unfinished_count) const;

  LogRanges ranges = {};
  // The records in each reader's SpanToCount.
  std::map<Reader, node::v1::CountRecordsResponse::Count> counts = {};
};

}  // namespace weir::metrics

// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/compare/shared_end.h"

#include <algorithm>
#include <cstdint>

#include "common/base/planted_bug.h"

namespace weir::mirror {
namespace {

// Compaction may have taken the last records from one side, so it looks ever further back, until it
// finds a record that both have.
host::Task<Answer<bool>> DiffersBefore(LogComparison& logs, Offset floor, Offset end) {
  ComparisonTally tally;
  for (Offset to = end; to > floor && tally.record_count == 0;) {
    const Offset from = to - std::clamp<int64_t>(end - to, 1, to - floor);
    for (Offset at = from; at < to;) {
      const Answer<Offset> next = co_await logs.CompareNext(at, to, tally);
      if (!next) co_return std::unexpected(next.error());
      if (tally.difference) co_return true;
      at = *next;
    }
    to = from;
  }
  co_return false;
}

// A source that cannot tell is taken to have the epoch, which leaves it to the batches.
host::Task<Answer<EpochEnd>> SourceEndOf(LogReader& source, LogBounds bounds, LeaderEpoch epoch) {
  const EpochEnd assumed{epoch, bounds.high_watermark};
  if (bounds.leader_epoch == kNoLeaderEpoch) co_return assumed;
  const auto found = co_await source.EndOf(epoch);
  if (!found) co_return std::unexpected(found.error());
  co_return found->value_or(assumed);
}

}  // namespace

host::Task<Answer<Offset>> FindSharedEnd(LogComparison& logs, SharedEndQuery query) {
  const auto [local, source, is_copy] = query;
  const Offset limit = std::min(local.high_watermark, source.high_watermark);
  LeaderEpoch epoch = local.leader_epoch;
  if (source.leader_epoch != kNoLeaderEpoch) epoch = std::min(epoch, source.leader_epoch);
  while (epoch >= LeaderEpoch(0) && limit > local.start) {
    const auto found = co_await logs.local().EndOf(epoch);
    if (!found) co_return std::unexpected(found.error());
    if (!*found) co_return Refuse(ErrorCode::kUnknownLeaderEpoch, "its leader here has changed");
    const EpochEnd here = **found;
    if (here.end <= local.start) break;
    const Answer<EpochEnd> there = co_await SourceEndOf(logs.source(), source, here.epoch);
    if (!there) co_return std::unexpected(there.error());
    if (there->epoch < here.epoch) {
      epoch = there->epoch;
      continue;
    }
    Answer<Offset> end = std::min({here.end, there->end, limit});
    if (*end > local.start) end = co_await logs.RoundDown(*end);
    if (!end) co_return end;
    if (*end <= local.start) break;
    // The source has nothing left to compare, and says of each older epoch that it ends at its
    // start.
    if (*end <= source.start) co_return is_copy || here.end == source.start ? *end : Offset(0);
    if (PLANTED_BUG("mirror: failback trusts an equal epoch")) co_return end;
    const Answer<bool> differs =
        co_await DiffersBefore(logs, std::max(local.start, source.start), *end);
    if (!differs) co_return std::unexpected(differs.error());
    if (!*differs) co_return end;
    epoch = here.epoch - 1;
  }
  co_return Offset(0);
}

host::Task<Answer<Offset>> FindFirstDifference(LogComparison& logs, Offset from, Offset end,
                                               int slices_max) {
  ComparisonTally tally;
  for (int slices = 0; from < end && slices < slices_max; ++slices) {
    const Answer<Offset> next = co_await logs.CompareNext(from, end, tally);
    if (!next) co_return next;
    if (tally.difference) {
      if (tally.difference->offset == Offset(0)) co_return Offset(0);
      co_return co_await logs.RoundDown(tally.difference->offset);
    }
    from = *next;
  }
  co_return end;
}

}  // namespace weir::mirror

// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/core/partition_copy.h"

#include <span>
#include <string>
#include <utility>

#include "common/base/planted_bug.h"
#include "storage/features/mirroring/core/control_batches.h"

namespace weir::mirror {
namespace {

Problem Expired(Offset start, Offset end) {
  return {Causes::CAUSE_EXPIRED, "the source deleted the offsets from " +
                                     std::to_string(start.value()) + " to " +
                                     std::to_string(end.value() - 1) + " before they were copied"};
}

// Their markers may have been among the lost offsets. All leaders write the same bytes here, which
// replication relies on, because the epoch is not their own.
Bytes AbortsInGap(const LocalLog& log, Offset gap_end, LeaderEpoch epoch, WallTime gap_at) {
  const auto room = static_cast<size_t>(gap_end - log.end);
  const auto aborted =
      std::span(log.open_transactions).first(std::min(room, log.open_transactions.size()));
  return AbortMarkers(aborted, log.end, epoch, gap_at);
}

}  // namespace

std::optional<int64_t> PartitionCopy::Lag(Offset high_watermark) const {
  const std::optional<Offset> end = recovery_point_.source_end();
  if (!end) return std::nullopt;
  // What the source deleted before the first copy is no lag.
  const Offset reached = high_watermark == Offset(0) ? source_start_ : high_watermark;
  const bool is_unplaced = high_watermark == Offset(0) && *end > Offset(0);
  return std::max<int64_t>(*end - reached, is_unplaced ? 1 : 0);
}

// An empty log that has a gap or has caught up, perhaps under an earlier leader, had an empty
// source.
bool PartitionCopy::IsFirstCopy(const LocalLog& log, const CopyRules& rules) const {
  return log.end == Offset(0) && !saw_empty_source_ && rules.stored.gap_at == WallTime{} &&
         recovery_point_.time() <= rules.mirrored_since;
}

bool PartitionCopy::MayHaveMissedTombstones(const CopyRules& rules, WallTime now) const {
  return rules.delete_retention_ms &&
         now.ms - recovery_point_.time().ms > *rules.delete_retention_ms;
}

Step PartitionCopy::Decide(const Inspection& inspection, const SourceLog& source,
                           const LocalLog& log, const CopyRules& rules, WallTime sent_at) {
  const bool has_batches = !inspection.batches.empty();
  if (!has_batches && inspection.problem) return *inspection.problem;
  source_start_ = source.start;
  recovery_point_.ObserveSource(source.high_watermark, sent_at);

  saw_empty_source_ =
      log.end == Offset(0) && (saw_empty_source_ || source.high_watermark == log.end);

  const bool is_source_emptied = source.start == source.high_watermark && source.start > log.end;
  if (!has_batches && !is_source_emptied) return Append{};
  const Offset first = has_batches ? inspection.first : source.start;
  const bool needs_confirmation = inspection.is_unconfirmed || !has_batches;
  if (needs_confirmation && std::exchange(unconfirmed_, first) != first) return Append{};

  const bool is_first_copy = IsFirstCopy(log, rules);
  const bool has_expired = !is_first_copy && source.start > log.end && first > log.end;
  const bool is_recorded = rules.stored.gap_start <= log.end && first <= rules.stored.gap_end;
  if (has_expired && !is_recorded && !PLANTED_BUG("mirror: expired offsets are passed over")) {
    return rules.skips_expired ? Step(Skip{log.end, first}) : Step(Expired(log.end, first));
  }
  if (inspection.has_gaps && !is_first_copy && !rules.skips_expired &&
      MayHaveMissedTombstones(rules, sent_at)) {
    return Problem{Causes::CAUSE_EXPIRED,
                   "the copy has been behind for longer than delete.retention.ms, so the source's "
                   "compaction may have removed tombstones and markers after offset " +
                       std::to_string(log.end.value())};
  }
  if (inspection.last_epoch > log.leader_epoch - metadata::kMirrorEpochMargin) {
    return RaiseEpoch{std::max(inspection.last_epoch, source.leader_epoch)};
  }

  Append append;
  const LeaderEpoch last_epoch = std::max(log.last_epoch, LeaderEpoch(0));
  const bool aborts = has_expired && !log.open_transactions.empty();
  if (aborts) append.runs.push_back(AbortsInGap(log, first, last_epoch, rules.stored.gap_at));
  if (has_batches) {
    append.runs.push_back(inspection.batches);
  } else if (!aborts || log.end + std::ssize(log.open_transactions) < first) {
    // Otherwise the offsets would begin too low after a promotion.
    append.runs.push_back(EmptyBatchBefore(first, last_epoch));
  }
  return append;
}

}  // namespace weir::mirror

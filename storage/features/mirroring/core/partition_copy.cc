// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/core/partition_copy.h"

#include <glog/logging.h>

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

// The producer's next marker would decide it, and could commit aborted records.
Problem UnknownOutcome(const LocalLog& log) {
  return {Causes::CAUSE_EXPIRED,
          "the source may have removed the marker of a transaction that is open at offset " +
              std::to_string(log.end.value()),
          "delete the topic here so that it is copied afresh; if it is compacted, first raise its "
          "delete.retention.ms at the source"};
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

// Retention overtakes a first copy at the front of the log, where a later start would have missed
// the same records. In a compacted topic the gap could hold tombstones for what is copied.
bool PartitionCopy::MaySkipExpired(const CopyRules& rules) const {
  const bool found_empty_source =
      saw_empty_source_ || (rules.stored.gap_at != WallTime{} && rules.stored.gap_end == Offset(0));
  return rules.skips_expired ||
         (rules.never_caught_up && !rules.is_compacted && !found_empty_source &&
          recovery_point_.time() <= rules.mirrored_since);
}

// For a fetch in which compaction has left gaps.
std::optional<Problem> PartitionCopy::CheckCompaction(const LocalLog& log, const CopyRules& rules,
                                                      WallTime now) const {
  WallTime behind_since = recovery_point_.time();
  // A log that a failback has taken over may have been behind ever since its last record.
  if (behind_since < rules.mirrored_since && !began_empty_) {
    behind_since = std::min(behind_since, std::max(log.largest_timestamp, WallTime()));
  }
  if (now.ms - behind_since.ms <= least_retention_ms_) return std::nullopt;
  if (!log.open_transactions.empty()) return UnknownOutcome(log);
  if (rules.skips_expired) return std::nullopt;
  return Problem{Causes::CAUSE_EXPIRED,
                 "the copy has been behind for longer than delete.retention.ms, so the source's "
                 "compaction may have removed tombstones after offset " +
                     std::to_string(log.end.value())};
}

Step PartitionCopy::Decide(const Inspection& inspection, const SourceLog& source,
                           const LocalLog& log, const CopyRules& rules, WallTime sent_at) {
  const bool has_batches = !inspection.batches.empty();
  if (!has_batches && inspection.problem) {
    if (source.high_watermark > log.end) {
      recovery_point_.ObserveSource(source.high_watermark, source.leader_epoch, sent_at);
    }
    return *inspection.problem;
  }
  source_start_ = source.start;
  recovery_point_.ObserveSource(source.high_watermark, source.leader_epoch, sent_at);
  if (std::exchange(least_retention_since_, recovery_point_.time()) != recovery_point_.time()) {
    least_retention_ms_ = INT64_MAX;
  }
  least_retention_ms_ =
      std::min({least_retention_ms_, rules.delete_retention_ms, source.delete_retention_ms});

  began_empty_ = began_empty_ || log.end == Offset(0);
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
  CHECK_GE(first, log.end);
  // The gap must have room for an abort marker of each.
  if (has_expired && std::ssize(log.open_transactions) > first - log.end)
    return UnknownOutcome(log);
  if (has_expired && !is_recorded && !PLANTED_BUG("mirror: expired offsets are passed over")) {
    return MaySkipExpired(rules) ? Step(Skip{log.end, first}) : Step(Expired(log.end, first));
  }
  const bool may_be_compacted =
      source.is_compacted || rules.is_compacted || inspection.has_wide_gaps;
  if (inspection.has_gaps && may_be_compacted && !is_first_copy) {
    if (auto problem = CheckCompaction(log, rules, sent_at)) return *std::move(problem);
  }
  if (inspection.last_epoch > log.leader_epoch - metadata::kMirrorEpochMargin) {
    return RaiseEpoch{std::max(inspection.last_epoch, source.leader_epoch)};
  }

  Append append;
  const LeaderEpoch last_epoch = std::max(log.last_epoch, LeaderEpoch(0));
  const bool aborts = has_expired && !log.open_transactions.empty();
  // Their markers may have been among the lost offsets. All leaders write the same bytes here,
  // which replication relies on, because the epoch is not their own.
  if (aborts) {
    append.runs.push_back(
        AbortMarkers(log.open_transactions, log.end, last_epoch, rules.stored.gap_at));
  }
  if (has_batches) {
    append.runs.push_back(inspection.batches);
  } else if (!aborts || log.end + std::ssize(log.open_transactions) < first) {
    // Otherwise the offsets would begin too low after a promotion.
    append.runs.push_back(EmptyBatchBefore(first, last_epoch));
  }
  return append;
}

}  // namespace weir::mirror

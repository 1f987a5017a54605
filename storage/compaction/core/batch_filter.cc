// SPDX-License-Identifier: Apache-2.0
#include "storage/compaction/core/batch_filter.h"

#include <glog/logging.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/records/batch_builder.h"

namespace weir::compaction {
namespace {

using records::BatchHeader;

constexpr int16_t kDeleteHorizonBit = 0x40;
constexpr int16_t kCompressionBits = 0x07;
constexpr WallTime kNoTimestamp{-1};

WallTime After(WallTime now, int64_t ms) {
  constexpr int64_t kMax = std::numeric_limits<int64_t>::max();
  int64_t from = std::max<int64_t>(now.ms, 0);
  return {from + std::clamp<int64_t>(ms, 0, kMax - from)};
}

Bytes RebuiltWithHorizon(BatchHeader header, const Bytes& batch, const std::vector<RecordRun>& runs,
                         WallTime horizon) {
  header.attributes = static_cast<int16_t>(header.attributes | kDeleteHorizonBit);
  header.base_timestamp = horizon;
  return Rebuilt(header, batch, runs);
}

Bytes Emptied(BatchHeader header) {
  header.attributes =
      static_cast<int16_t>(header.attributes & ~(kDeleteHorizonBit | kCompressionBits));
  header.base_timestamp = kNoTimestamp;
  header.count = 0;
  return records::AssembleBatch(header, "");
}

// Of the records that stay; that of a batch stamped by the log is the log's.
WallTime MaxTimestamp(const BatchHeader& header, const std::vector<RecordRun>& runs) {
  if (header.has_append_time()) return header.max_timestamp;
  return std::ranges::max(runs, {}, &RecordRun::timestamp).timestamp;
}

Offset EndOfTombstones(const std::vector<RecordRun>& runs) {
  Offset end;
  for (const RecordRun& record : runs) {
    if (record.is_tombstone) end = record.offset + 1;
  }
  return end;
}

}  // namespace

BatchFilter::Verdict BatchFilter::Judge(const BatchHeader& header, const Bytes& batch,
                                        bool closes_segment, uint64_t room) {
  bool begins_epoch = header.leader_epoch != std::exchange(epoch_, header.leader_epoch);
  ++tally_.batches;
  tally_.records += header.count;
  // Nothing is known of what was not mapped.
  if (header.base_offset >= scope_.mapped_end) return Keep(header, batch);
  const bool is_needed = StaysEmpty(header, closes_segment, begins_epoch);
  if (header.is_control()) return JudgeMarker(header, batch, is_needed, room);
  if (header.is_transactional() && header.count > 0) with_records_.insert(header.producer_id);
  const int64_t kept_before = tally_.records_kept;
  Verdict verdict = JudgeRecords(header, batch, is_needed, room);
  if (header.is_transactional() && tally_.records_kept > kept_before) {
    unspent_.insert(header.producer_id);
  }
  return verdict;
}

BatchFilter::Verdict BatchFilter::JudgeMarker(const BatchHeader& header, const Bytes& batch,
                                              bool is_needed, uint64_t room) {
  const bool has_records = unspent_.erase(header.producer_id) > 0;
  const bool had_records = with_records_.erase(header.producer_id) > 0;
  const bool may_end_earlier =
      scope_.has_earlier_records && marked_.insert(header.producer_id).second;
  const bool may_go = header.is_transactional() && !has_records && !may_end_earlier;
  if (!may_go || !scope_.now) return Keep(header, batch);
  if (header.has_delete_horizon()) {
    const bool is_over =
        scope_.now >= header.base_timestamp && header.base_offset < scope_.clean_everywhere;
    return is_over && !is_needed ? Verdict{Fate::kDropped, {}} : Keep(header, batch);
  }
  // Another copy has the transaction's records until it is as clean as this one was without them.
  const Offset spent_at =
      had_records ? scope_.mapped_end : std::max(scope_.first_dirty, header.end_offset());
  if (!IsCleanEverywhere(spent_at)) {
    Verdict kept = Keep(header, batch);
    kept.awaits_horizon = had_records || !IsCleanEverywhere(header.end_offset());
    return kept;
  }
  if (!ReadRecords(header, batch.view(), &room_, &runs_)) return Keep(header, batch);
  Bytes stamped =
      RebuiltWithHorizon(header, batch, runs_, After(*scope_.now, scope_.delete_retention_ms));
  if (stamped.size() > batch.size() + room) return Keep(header, batch);
  tally_.records_kept += header.count;
  return Verdict{Fate::kChanged, std::move(stamped)};
}

BatchFilter::Verdict BatchFilter::JudgeRecords(const BatchHeader& header, const Bytes& batch,
                                               bool is_needed, uint64_t room) {
  if (scope_.aborted.Has(header)) {
    runs_.clear();
  } else if (!ReadRecords(header, batch.view(), &room_, &runs_)) {
    ++tally_.unreadable;
    return Keep(header, batch);
  }
  std::erase_if(runs_, [&](const RecordRun& record) { return !Stays(header, record); });
  auto count = static_cast<int32_t>(runs_.size());
  if (count == 0) {
    if (!is_needed) return Verdict{Fate::kDropped, {}};
    if (header.count == 0) return Keep(header, batch);
    return Verdict{Fate::kEmptied, Emptied(header)};
  }
  BatchHeader changed = header;
  changed.max_timestamp = MaxTimestamp(header, runs_);
  const bool lacks_horizon = !header.has_delete_horizon() && HasTombstonesThatAreMapped();
  const bool may_begin = lacks_horizon && scope_.now && IsCleanEverywhere(EndOfTombstones(runs_));
  if (may_begin) {
    WallTime horizon = After(*scope_.now, scope_.delete_retention_ms);
    Bytes stamped = RebuiltWithHorizon(changed, batch, runs_, horizon);
    // Timestamps lie further from their base than before. Where a segment has no room for that, the
    // tombstones wait for a later run.
    if (stamped.size() <= batch.size() + room) {
      tally_.records_kept += count;
      return Verdict{Fate::kChanged, std::move(stamped)};
    }
  }
  tally_.records_kept += count;
  const bool awaits_horizon = lacks_horizon && !may_begin;
  if (count == header.count) return Verdict{Fate::kKept, batch, awaits_horizon};
  return Verdict{Fate::kChanged, Rebuilt(changed, batch, runs_), awaits_horizon};
}

bool BatchFilter::IsCleanEverywhere(Offset end) const {
  return end <= scope_.clean_everywhere || PLANTED_BUG("tier: a tombstone's time starts on disk") ||
         PLANTED_BUG("compaction: a tombstone goes before all replicas have it");
}

BatchFilter::Verdict BatchFilter::Keep(const BatchHeader& header, const Bytes& batch) {
  tally_.records_kept += header.count;
  return Verdict{Fate::kKept, batch};
}

// Kafka begins to count before the run that takes away what a tombstone deletes: here, a batch that
// was mapped only in part waits for the run that maps the rest.
bool BatchFilter::HasTombstonesThatAreMapped() const {
  bool has_tombstones = false;
  for (const RecordRun& record : runs_) {
    if (!record.is_tombstone) continue;
    bool is_mapped =
        record.offset < scope_.mapped_end || PLANTED_BUG("compaction: a horizon before its time");
    if (!is_mapped) return false;
    has_tombstones = true;
  }
  return has_tombstones;
}

bool BatchFilter::Stays(const BatchHeader& header, const RecordRun& record) const {
  if (record.offset >= scope_.mapped_end) return true;
  // The topic was none of keys when it came; nobody could ever tell that it is superseded.
  if (!record.key) return false;
  auto latest = scope_.map->Latest(*record.key);
  if (latest && *latest > record.offset) {
    if (on_superseded) on_superseded(header, record.offset);
    return false;
  }
  if (!record.is_tombstone) return true;
  if (PLANTED_BUG("compaction: a tombstone goes at once")) return false;
  const bool is_over = header.has_delete_horizon() && scope_.now >= header.base_timestamp;
  if (!is_over) return true;
  const bool is_needed = record.offset >= scope_.clean_everywhere;
  return is_needed && !PLANTED_BUG("compaction: a tombstone goes before all replicas have it");
}

// What folds over the headers of a log must come to the same after compaction: where it ends, which
// epoch began where, and what each producer wrote last.
bool BatchFilter::StaysEmpty(const BatchHeader& header, bool closes_segment,
                             bool begins_epoch) const {
  if (PLANTED_BUG("compaction: an epoch's first batch goes")) begins_epoch = false;
  return closes_segment || begins_epoch || IsOfActiveProducer(header);
}

bool BatchFilter::IsOfActiveProducer(const BatchHeader& header) const {
  if (!header.is_idempotent()) return false;
  if (PLANTED_BUG("compaction: an active producer's last batch goes")) return false;
  auto active = scope_.producers.find(header.producer_id);
  if (active == scope_.producers.end() || active->second.empty()) return false;
  if (std::ranges::count(active->second, header.last_offset()) > 0) return true;
  // The log may be cut, though not below what is cleaned: then its last batch before the cut is the
  // one by which the producer is known.
  auto dirty = scope_.last_of_producers.find(header.producer_id);
  if (dirty != scope_.last_of_producers.end()) return header.last_offset() == dirty->second;
  return active->second.back() >= scope_.mapped_end;
}

}  // namespace weir::compaction

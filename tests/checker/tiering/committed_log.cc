// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/tiering/committed_log.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "common/records/batch.h"
#include "common/records/contents.h"
#include "common/records/marker.h"

namespace weir::checker {
namespace {

LoggedRecord::Kind KindOf(const records::BatchRun::Batch& batch) {
  const auto marker = MarkerIn(batch.header, batch.bytes.view().substr(records::kHeaderBytes));
  if (!marker) return LoggedRecord::Kind::kData;
  return marker->commits ? LoggedRecord::Kind::kCommitMarker : LoggedRecord::Kind::kAbortMarker;
}

template <class Map>
auto Between(const Map& map, Offset from, Offset to) {
  return std::ranges::subrange(map.lower_bound(from), map.lower_bound(std::max(from, to)));
}

}  // namespace

void LogCopy::Add(const Bytes& batches) {
  records::BatchRun run(batches);
  while (const auto batch = run.Next().value()) {
    const records::BatchHeader& header = batch->header;
    to = std::max(to, header.end_offset());
    batch_bytes[header.last_offset()] = static_cast<int64_t>(header.size());
    const auto contents = records::Contents::Of(header, batch->bytes).value();
    records::RecordReader reader = contents.Records();
    while (const auto record = reader.Next().value()) {
      if (record->offset < from) continue;
      records[record->offset] = {
          .kind = KindOf(*batch),
          .epoch = header.leader_epoch,
          .timestamp = record->timestamp,
          .key = std::optional<std::string>(record->key),
          .value = std::optional<std::string>(record->value),
          .transaction = header.is_transactional() ? header.producer_id : kNoProducer};
    }
  }
}

CommittedLog::CommittedLog(std::string name, bool is_compacted, Findings& findings)
    : name_(std::move(name)), is_compacted_(is_compacted), findings_(findings) {}

void CommittedLog::Extend(const LogCopy& copy) {
  if (copy.to <= end_) return;
  if (copy.from > end_) {
    entries_.clear();
    open_transactions_.clear();
    start_ = end_ = copy.from;
  }
  for (const auto& [offset, record] : Between(copy.records, end_, copy.to)) Append(offset, record);
  batch_bytes_.insert(copy.batch_bytes.lower_bound(end_), copy.batch_bytes.end());
  end_ = copy.to;
}

void CommittedLog::Append(Offset offset, const LoggedRecord& record) {
  entries_[offset].record = record;
  if (record.kind == LoggedRecord::Kind::kData && record.transaction != kNoProducer) {
    return open_transactions_[record.transaction].push_back(offset);
  }
  Decide(offset, Outcome::kCommitted);
  if (const auto ended = open_transactions_.extract(record.transaction)) {
    const bool commits = record.kind == LoggedRecord::Kind::kCommitMarker;
    for (Offset each : ended.mapped()) {
      Decide(each, commits ? Outcome::kCommitted : Outcome::kAborted);
    }
  }
}

void CommittedLog::Decide(Offset offset, Outcome outcome) {
  Entry& entry = entries_.at(offset);
  entry.outcome = outcome;
  if (!IsCommittedData(offset) || !entry.record.key) return;
  Offset& latest = latest_[*entry.record.key];
  latest = std::max(latest, offset);
}

bool CommittedLog::IsCommittedData(Offset offset) const {
  const auto entry = entries_.find(offset);
  return entry != entries_.end() && entry->second.outcome == Outcome::kCommitted &&
         entry->second.record.kind == LoggedRecord::Kind::kData;
}

bool CommittedLog::IsLatestValue(Offset offset, const LoggedRecord& record) const {
  return IsCommittedData(offset) && record.key && record.value && latest_.at(*record.key) == offset;
}

void CommittedLog::CheckCopy(const LogCopy& copy) {
  if (!is_compacted_ && std::ssize(copy.records) != copy.to - copy.from) {
    return findings_.Add(Checker::kContents, name_, ": ", copy.source, " has ", copy.records.size(),
                         " records in [", copy.from, ", ", copy.to, ")");
  }
  for (const auto& [offset, entry] : Between(entries_, copy.from, copy.to)) {
    const auto held = copy.records.find(offset);
    if (held == copy.records.end()) {
      CheckMissing(copy, offset, entry);
    } else if (held->second != entry.record) {
      findings_.Add(Checker::kContents, name_, ": ", copy.source, " has another record at offset ",
                    offset, " than the one that was committed");
    }
  }
  if (dropped_.empty()) return;
  for (const auto& [offset, record] : copy.records) CheckNotDeleted(copy, offset, record);
}

void CommittedLog::CheckMissing(const LogCopy& copy, Offset offset, const Entry& entry) {
  const LoggedRecord& record = entry.record;
  // What makes the record obsolete may be in the part that is not known yet.
  if (!is_complete()) return;
  if (record.kind != LoggedRecord::Kind::kData || entry.outcome == Outcome::kAborted) return;
  if (!record.key || latest_[*record.key] > offset) return;
  if (record.value || entry.outcome == Outcome::kOpen) {
    return findings_.Add(Checker::kContents, name_, ": ", copy.source, " lacks offset ", offset,
                         ", the last record of key ", *record.key);
  }
  DroppedTombstone& dropped = dropped_[*record.key];
  if (offset > dropped.offset) dropped = {offset, copy.source, copy.read_until};
}

void CommittedLog::CheckNotDeleted(const LogCopy& copy, Offset offset, const LoggedRecord& record) {
  if (!record.key || !record.value || !IsCommittedData(offset)) return;
  const auto dropped = dropped_.find(*record.key);
  if (dropped == dropped_.end()) return;
  const DroppedTombstone& tombstone = dropped->second;
  if (offset > tombstone.offset || copy.read_from < tombstone.seen) return;
  findings_.Add(Checker::kTombstones, name_, ": ", copy.source, " has a value of key ", *record.key,
                " at offset ", offset, ", but ", tombstone.source,
                " has dropped its tombstone at offset ", tombstone.offset);
}

void CommittedLog::CheckReadCommitted(const LogCopy& copy, const std::set<Offset>& delivered) {
  for (const auto& [offset, entry] : Between(entries_, copy.from, copy.to)) {
    if (!copy.records.contains(offset)) continue;
    if (entry.outcome == Outcome::kOpen && !is_complete()) continue;
    const bool is_delivered = delivered.contains(offset);
    if (is_delivered == IsCommittedData(offset)) continue;
    findings_.Add(Checker::kContents, name_, ": with read_committed, ", copy.source,
                  is_delivered ? " delivers uncommitted" : " hides committed", " offset ", offset);
  }
}

void CommittedLog::CheckStable(Offset end) {
  if (end > high_watermark_) {
    return findings_.Add(Checker::kContents, name_, ": the bucket ends at offset ", end,
                         ", above the high watermark ", high_watermark_);
  }
  if (!is_complete()) return;
  for (const auto& [producer, offsets] : open_transactions_) {
    if (offsets.front() >= end) continue;
    findings_.Add(Checker::kContents, name_, ": the bucket ends at offset ", end,
                  ", but the transaction at offset ", offsets.front(), " is open");
  }
}

void CommittedLog::CheckLookup(WallTime at, std::optional<Offset> found, Offset start) {
  if (is_compacted_) return;
  const auto hit = found ? entries_.find(*found) : entries_.end();
  if (hit != entries_.end() && hit->second.record.timestamp < at) {
    return findings_.Add(Checker::kContents, name_, ": a lookup of time ", at.ms, " finds offset ",
                         *found, ", which is older");
  }
  // A lookup that finds nothing cannot know of records that were committed after it.
  for (const auto& [offset, entry] : Between(entries_, start, found.value_or(end_))) {
    const LoggedRecord& record = entry.record;
    if (record.kind != LoggedRecord::Kind::kData) continue;
    if (found ? record.timestamp < at : record.timestamp != at) continue;
    return findings_.Add(Checker::kContents, name_, ": a lookup of time ", at.ms, " skips offset ",
                         offset);
  }
}

size_t CommittedLog::CountObsolete(const LogCopy& copy) const {
  std::set<std::optional<std::string>> keys;
  size_t obsolete = 0;
  for (const auto& [offset, record] : copy.records) {
    if (IsCommittedData(offset) && !keys.insert(record.key).second) ++obsolete;
  }
  return obsolete;
}

std::optional<int64_t> CommittedLog::BytesFrom(Offset offset) const {
  if (offset < start_ || !is_complete()) return std::nullopt;
  int64_t sum = 0;
  for (const auto& [last, bytes] : Between(batch_bytes_, offset, end_)) sum += bytes;
  return sum;
}

std::optional<WallTime> CommittedLog::LargestTimestamp(Offset from, Offset to) const {
  std::optional<WallTime> largest;
  for (const auto& [offset, entry] : Between(entries_, from, to)) {
    if (entry.record.kind != LoggedRecord::Kind::kData) continue;
    if (is_compacted_ && !IsLatestValue(offset, entry.record)) continue;
    largest = std::max(largest, std::optional(entry.record.timestamp));
  }
  return largest;
}

}  // namespace weir::checker

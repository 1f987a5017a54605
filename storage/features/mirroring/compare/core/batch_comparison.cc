// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/compare/core/batch_comparison.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "common/codec/crc32c.h"
#include "common/records/batch.h"
#include "common/records/record_scanner.h"

namespace weir::mirror {
namespace {

using records::BatchHeader;
using Batch = records::BatchRun::Batch;

// Compaction leaves batches without records on one side and not on the other, so they are skipped.
class BatchCursor {
 public:
  BatchCursor(const LogSlice& slice, Offset from, Offset to)
      : run_(slice.batches, records::BatchRun::Check::kHeaders), from_(from), to_(to) {
    Advance();
  }

  // Null at the end.
  const Batch* get() const { return batch_ ? &*batch_ : nullptr; }

  void Advance() {
    do {
      batch_ = run_.Next().value_or(std::nullopt);
    } while (batch_ && (batch_->header.count == 0 || batch_->header.end_offset() <= from_));
    if (batch_ && batch_->header.base_offset >= to_) batch_.reset();
  }

 private:
  records::BatchRun run_;
  Offset from_;
  Offset to_;
  std::optional<Batch> batch_;
};

struct RecordDigest {
  Offset offset;
  WallTime timestamp;
  size_t body_bytes = 0;
  // Of the key, the value and the headers.
  uint32_t checksum = 0;
  bool operator==(const RecordDigest&) const = default;
};

std::optional<RecordDigest> NextDigest(const BatchHeader& header, records::RecordScanner& scanner) {
  const std::optional<records::RecordPrefix> record = scanner.Next();
  if (!record) return std::nullopt;
  RecordDigest digest{header.base_offset + record->offset_delta,
                      header.has_append_time() ? header.max_timestamp : record->timestamp,
                      record->body_bytes};
  for (std::string_view piece; !(piece = scanner.NextBodyPiece()).empty();) {
    digest.checksum = codec::Crc32c(piece, digest.checksum);
  }
  return scanner.error() ? std::nullopt : std::optional(digest);
}

// Compaction changes none of these.
bool HasSameOrigin(const BatchHeader& a, const BatchHeader& b) {
  return a.base_offset == b.base_offset && a.last_offset_delta == b.last_offset_delta &&
         a.producer_id == b.producer_id && a.producer_epoch == b.producer_epoch &&
         a.base_sequence == b.base_sequence && a.is_control() == b.is_control() &&
         a.is_transactional() == b.is_transactional();
}

class SliceComparison {
 public:
  explicit SliceComparison(const ComparisonRules& rules) : rules_(rules) {}

  ComparisonTally Run(BatchCursor local, BatchCursor source) {
    while (!tally_.difference && (local.get() != nullptr || source.get() != nullptr)) {
      if (IsBefore(local.get(), source.get())) {
        OnlyHere(local.get()->header.base_offset, local.get()->header.count,
                 local.get()->header.max_timestamp);
        local.Advance();
      } else if (IsBefore(source.get(), local.get())) {
        OnlyAtSource(source.get()->header.base_offset, source.get()->header.count,
                     source.get()->header.max_timestamp);
        source.Advance();
      } else {
        CompareBatches(*local.get(), *source.get());
        local.Advance();
        source.Advance();
      }
    }
    return tally_;
  }

 private:
  static bool IsBefore(const Batch* a, const Batch* b) {
    return a != nullptr && (b == nullptr || a->header.end_offset() <= b->header.base_offset);
  }

  void Differ(Offset offset, std::string message) {
    if (!tally_.difference) tally_.difference = {offset, std::move(message)};
  }

  bool IsSkipped(Offset offset) const {
    return rules_.gap_start <= offset && offset < rules_.gap_end;
  }

  void OnlyHere(Offset offset, int32_t count, WallTime time) {
    if ((!rules_.is_source_compacted || time > rules_.source_kept_from) && !IsSkipped(offset)) {
      return Differ(offset, "the source lacks a record that this cluster has");
    }
    tally_.uncompared_offsets += count;
  }

  void OnlyAtSource(Offset offset, int32_t count, WallTime time) {
    if ((!rules_.is_local_compacted || time > rules_.local_kept_from) && !IsSkipped(offset)) {
      return Differ(offset, "this cluster lacks a record that the source has");
    }
    tally_.uncompared_offsets += count;
  }

  void CompareBatches(const Batch& local, const Batch& source) {
    const Offset base = std::min(local.header.base_offset, source.header.base_offset);
    if (!HasSameOrigin(local.header, source.header)) {
      return Differ(base, "the two sides have batches of other lengths or producers");
    }
    if (rules_.compares_epochs && source.header.leader_epoch != kNoLeaderEpoch &&
        source.header.leader_epoch != local.header.leader_epoch) {
      return Differ(base, "the two sides have batches of other leader epochs");
    }
    const int64_t uncompared_before = tally_.uncompared_offsets;
    if (local.bytes.Slice(records::kChecksumAt) == source.bytes.Slice(records::kChecksumAt)) {
      tally_.record_count += local.header.count;
    } else if (const auto valid = records::ParseBatch(source.bytes.view()); !valid) {
      Differ(base, "the source's batch is corrupt: " + valid.error().message);
    } else {
      CompareRecords(local, source);
    }
    if (tally_.difference || tally_.uncompared_offsets != uncompared_before) return;
    ++tally_.batch_count;
    tally_.bytes += static_cast<int64_t>(local.bytes.size());
  }

  void CompareRecords(const Batch& local, const Batch& source) {
    records::RecordScanner local_records(local.header, local.bytes.view());
    records::RecordScanner source_records(source.header, source.bytes.view());
    auto here = NextDigest(local.header, local_records);
    auto there = NextDigest(source.header, source_records);
    const auto has_error = [&] { return local_records.error() || source_records.error(); };
    while (!tally_.difference && !has_error() && (here || there)) {
      const Offset offset =
          std::min(here ? here->offset : Offset::Max(), there ? there->offset : Offset::Max());
      const bool is_here = here && here->offset == offset;
      const bool is_there = there && there->offset == offset;
      if (!is_there) {
        OnlyHere(offset, 1, here->timestamp);
      } else if (!is_here) {
        OnlyAtSource(offset, 1, there->timestamp);
      } else if (*here != *there) {
        Differ(offset, "the two sides have other records");
      } else {
        ++tally_.record_count;
      }
      if (is_here) here = NextDigest(local.header, local_records);
      if (is_there) there = NextDigest(source.header, source_records);
    }
    if (has_error()) {
      Differ(local.header.base_offset, "the batches differ, and one of them cannot be decoded");
    }
  }

  const ComparisonRules& rules_;
  ComparisonTally tally_;
};

}  // namespace

Answer<std::optional<LogSlice>> SliceOfFetch(const Bytes& records, Offset offset) {
  size_t bytes = 0;
  std::optional<Offset> end;
  // A message of an old format may be shorter than a batch's header.
  const bool is_old = records.size() > records::kStampedBytes &&
                      records.view()[records::kStampedBytes] != records::kMagic;
  while (is_old || records.size() - bytes >= records::kHeaderBytes) {
    const auto header = records::ParseHeader(records.view().substr(bytes));
    if (!header && !end) return std::unexpected(header.error());
    if (!header || header->size() > records.size() - bytes) break;
    if (end && header->base_offset < *end) break;
    bytes += header->size();
    end = header->end_offset();
  }
  if (!end) return std::nullopt;
  if (*end > offset) return LogSlice{records.Slice(0, bytes), *end};
  return Refuse(ErrorCode::kCorruptMessage, "its batches end before the offset of the fetch");
}

void ComparisonTally::Add(const ComparisonTally& later) {
  batch_count += later.batch_count;
  bytes += later.bytes;
  record_count += later.record_count;
  uncompared_offsets += later.uncompared_offsets;
  if (!difference) difference = later.difference;
}

ComparisonTally CompareSlices(const LogSlice& local, const LogSlice& source, Offset from, Offset to,
                              const ComparisonRules& rules) {
  return SliceComparison(rules).Run({local, from, to}, {source, from, to});
}

Offset BoundaryAtOrBelow(const LogSlice& slice, Offset end) {
  const BatchCursor cursor(slice, end, end);
  return cursor.get() != nullptr ? cursor.get()->header.base_offset : end;
}

}  // namespace weir::mirror

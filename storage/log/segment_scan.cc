// SPDX-License-Identifier: Apache-2.0
#include "storage/log/segment_scan.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/base/planted_bug.h"
#include "common/codec/big_endian.h"
#include "common/host/task.h"
#include "common/records/batch.h"
#include "storage/log/damage.h"
#include "storage/log/files.h"
#include "storage/log/format/identifier.h"
#include "storage/log/identifier_reader.h"

namespace weir::log {
namespace {

constexpr char kCutShort[] = "the file is missing, or ends within or before this batch";

ScannedBatch CorruptBatch(std::string fault) { return {.fault = std::move(fault)}; }

// Its length may still be intact, and lead to the next batch.
ScannedBatch CorruptBatch(std::string fault, std::string_view header, uint64_t size_max) {
  constexpr size_t kLengthAt = records::kLengthCountsFrom - sizeof(uint32_t);
  const uint64_t size =
      records::kLengthCountsFrom + codec::LoadBigEndian<uint32_t>(header.data() + kLengthAt);
  const bool is_possible = size >= records::kHeaderBytes && size <= size_max;
  return {.identifier = {.size = is_possible ? size : 0}, .fault = std::move(fault)};
}

}  // namespace

bool ScannedBatch::is_cut_short() const { return fault == kCutShort; }

SegmentScan::SegmentScan(std::string path, FilePointer records, IdentifierReader identifiers,
                         Offset base, Boundary end, ScanOptions options)
    : path_(std::move(path)),
      records_(std::move(records), options.cache, identifiers.file().file()),
      identifiers_(std::move(identifiers)),
      base_(base),
      end_(end),
      options_(std::move(options)),
      at_{.position = 0, .offset = base} {}

void SegmentScan::MoveTo(Boundary boundary, uint64_t slot) {
  at_ = boundary;
  identifiers_.MoveTo(slot);
}

host::Task<Result<void>> SegmentScan::MoveTo(uint64_t position, Offset offset) {
  at_ = {.position = position, .offset = base_};
  return identifiers_.Seek(position == 0 ? base_ : offset, base_, end_.offset);
}

host::Task<Result<void>> SegmentScan::Seek(Offset offset) {
  CO_RETURN_IF_ERROR(co_await identifiers_.Seek(offset, base_, end_.offset));
  while (!identifiers_.AdvanceTo({.position = 0, .offset = offset})) {
    CO_RETURN_IF_ERROR(co_await identifiers_.Read());
  }
  const auto& next = identifiers_.next();
  if (next && next->identifier.base <= offset && next->identifier.position < end_.position) {
    at_ = next->identifier.front();
    co_return Result<void>();
  }
  // Only the batches around it can tell a gap from a lost identifier.
  co_return co_await SeekByIndex(offset);
}

// An index entry has only its batch's last offset. If that batch is corrupt, the one before it has
// to say where the corrupt range begins.
host::Task<Result<void>> SegmentScan::SeekByIndex(Offset offset) {
  const OffsetIndex& index = options_.indexes->offsets;
  const std::optional<LeaderEpoch> epoch = previous_epoch_;
  for (int64_t step = 1;; step *= 2) {
    const uint64_t position = index.Floor(offset);
    const Offset last = index.LastOf(position).value_or(base_);
    CO_RETURN_IF_ERROR(co_await MoveTo(position, last));
    if (position == 0 || is_done()) co_return Result<void>();
    CO_ASSIGN_OR_RETURN(const ScannedBatch first, co_await ReadNext());
    previous_epoch_ = epoch;
    if (first.is_intact() || first.is_identified) co_return co_await MoveTo(position, last);
    offset = last - step;
  }
}

std::optional<std::string_view> SegmentScan::Peek(uint64_t position, size_t size) {
  if (position >= file_end_) return std::string_view();
  const uint64_t end = std::min(position + size, file_end_);
  if (position >= chunk_position_ && end <= chunk_position_ + chunk_.size()) {
    return chunk_.view().substr(position - chunk_position_, size);
  }
  needed_position_ = position;
  needed_bytes_ = size;
  return std::nullopt;
}

host::Task<Result<void>> SegmentScan::Read() {
  if (!needs_records()) co_return co_await identifiers_.Read();
  const uint64_t rest = end_.position - std::min(end_.position, needed_position_);
  const size_t size = std::max<uint64_t>(needed_bytes_, std::min(rest, options_.read_bytes));
  // Many scans may wait for their disk, so they hold no memory meanwhile.
  chunk_ = Bytes();
  auto read = co_await records_.Read(needed_position_, size);
  if (!read) co_return std::unexpected(read.error().While("reading " + path_));
  chunk_ = *std::move(read);
  chunk_position_ = needed_position_;
  if (chunk_.size() < size) file_end_ = chunk_position_ + chunk_.size();
  needed_bytes_ = 0;
  co_return Result<void>();
}

template <class Check>
std::optional<ScannedBatch> SegmentScan::Parse(uint64_t position, uint64_t limit, Check check) {
  auto bytes = Peek(position, records::kHeaderBytes);
  if (!bytes) return std::nullopt;
  if (bytes->size() < records::kHeaderBytes) return CorruptBatch(kCutShort);
  const auto header = records::ParseHeader(*bytes);
  std::string fault = header ? check(*header) : header.error().message;
  if (!fault.empty()) return CorruptBatch(std::move(fault), *bytes, limit - position);
  if (position + header->size() > limit) {
    return CorruptBatch(limit == end_.position ? kCutShort : "the batch is longer than its place");
  }
  if (!options_.wants_records || options_.wants_records(*header)) {
    bytes = Peek(position, header->size());
    if (!bytes) return std::nullopt;
    if (bytes->size() < header->size()) return CorruptBatch(kCutShort);
    const auto whole = records::ParseBatch(*bytes);
    if (!whole && !PLANTED_BUG("log: a damaged batch is served")) {
      return CorruptBatch(whole.error().message, *bytes, limit - position);
    }
  }
  return ScannedBatch{
      .identifier = Identifier::Of(*header, position, *bytes), .header = *header, .bytes = *bytes};
}

std::optional<ScannedBatch> SegmentScan::Next() {
  if (!identifiers_.AdvanceTo(at_)) return std::nullopt;
  const std::optional<SlottedIdentifier>& stored = identifiers_.next();
  const bool is_stored = stored && stored->identifier.position == at_.position &&
                         stored->identifier.base >= at_.offset &&
                         stored->identifier.end <= end_.offset;
  const auto other = !is_stored && options_.identify ? options_.identify(at_) : std::nullopt;
  std::optional<ScannedBatch> batch = is_stored || other
                                          ? NextIdentified(is_stored ? stored->identifier : *other)
                                          : NextUnidentified();
  if (!batch) return batch;
  if (is_stored) batch->slot = stored->slot;
  // The identifiers may be from before a compaction, and then end too early in the shorter file.
  Identifier& found = batch->identifier;
  if (!batch->is_intact() && options_.may_have_gaps && found.back().position >= end_.position &&
      found.end < end_.offset && end_.offset != Offset::Max()) {
    found.end = end_.offset;
    found.outcome.reset();
  }
  at_ = batch->identifier.back();
  previous_epoch_ = std::max(batch->identifier.epoch, previous_epoch_.value_or(kNoLeaderEpoch));
  return batch;
}

std::optional<ScannedBatch> SegmentScan::NextIdentified(const Identifier& identifier) {
  auto batch = Parse(identifier.position, UINT64_MAX, [&](const records::BatchHeader& header) {
    return std::string(identifier.Describes(header) ? "" : "it is not the batch that was written");
  });
  if (!batch) return batch;
  if (!batch->is_intact()) batch->identifier = identifier;
  batch->identifier.is_inferred = identifier.is_inferred;
  batch->is_identified = true;
  return batch;
}

std::string SegmentScan::WhyMisplaced(const records::BatchHeader& header, uint64_t position,
                                      const Identifier& successor) const {
  if (PLANTED_BUG("log: offset and epoch are believed")) return "";
  if (header.base_offset < at_.offset) return "its offset goes back";
  // Kafka's indexes have 32 bits for an offset.
  if (header.base_offset - base_ > INT32_MAX - int64_t{header.last_offset_delta}) {
    return "its offsets are not of this file";
  }
  const auto indexed = options_.indexes ? options_.indexes->offsets.LastOf(position) : std::nullopt;
  const bool must_adjoin = previous_epoch_ && position == at_.position && !options_.may_have_gaps;
  if (header.end_offset() > successor.base || (indexed && *indexed != header.last_offset()) ||
      (must_adjoin && header.base_offset != at_.offset)) {
    return "its offset does not fit between its neighbours";
  }
  const LeaderEpoch epoch = header.leader_epoch;
  const auto known = options_.epochs ? options_.epochs->EpochAt(header.base_offset) : std::nullopt;
  if (epoch < previous_epoch_ || (known && epoch != *known && epoch != kNoLeaderEpoch) ||
      (successor.epoch != kNoLeaderEpoch && epoch > successor.epoch)) {
    return "its leader epoch does not fit between its neighbours";
  }
  return "";
}

std::optional<ScannedBatch> SegmentScan::NextUnidentified() {
  Identifier successor{.base = end_.offset, .position = end_.position};
  const std::optional<SlottedIdentifier>& stored = identifiers_.next();
  if (stored && stored->identifier.position > at_.position &&
      stored->identifier.position < end_.position && stored->identifier.base >= at_.offset) {
    successor = stored->identifier;
  }
  if (fault_.empty()) candidate_ = at_.position;
  while (candidate_ < successor.position) {
    auto batch = Parse(candidate_, successor.position, [&](const records::BatchHeader& header) {
      return WhyMisplaced(header, candidate_, successor);
    });
    if (!batch) return std::nullopt;
    const Identifier& own = batch->identifier;
    // Only the next header reveals an offset or a leader epoch that has become too large.
    const bool jumps = own.base > at_.offset || (!options_.epochs && own.epoch > previous_epoch_);
    batch->is_bounded = successor.base != Offset::Max();
    if (batch->is_intact() && jumps && batch->bytes.size() == own.size &&
        own.back().position < successor.position) {
      const auto both = Peek(candidate_, own.size + records::kHeaderBytes);
      if (!both) return std::nullopt;
      const auto next = records::ParseHeader(both->substr(own.size));
      batch->is_bounded |= next.has_value();
      if (next) batch->next_epoch = next->leader_epoch;
      if (next && (next->base_offset < own.end || next->leader_epoch < own.epoch)) {
        batch->fault = "its offset or leader epoch is above that of the next batch";
      }
    }
    if (batch->is_intact() && fault_.empty()) return batch;
    if (batch->is_intact()) {
      successor = own;
      break;
    }
    if (fault_.empty()) fault_ = std::move(batch->fault);
    const auto indexed =
        options_.indexes ? options_.indexes->offsets.PositionAfter(candidate_) : std::nullopt;
    candidate_ =
        std::min(indexed.value_or(UINT64_MAX), own.size > 0 ? candidate_ + own.size : UINT64_MAX);
  }
  return ScannedBatch{.identifier = {.base = at_.offset,
                                     .end = std::max(successor.base, at_.offset),
                                     .position = at_.position,
                                     .size = successor.position - at_.position},
                      .next_epoch = successor.epoch,
                      .fault = std::exchange(fault_, "")};
}

host::Task<Result<ScannedBatch>> SegmentScan::ReadNext() {
  while (true) {
    if (auto batch = Next()) co_return *std::move(batch);
    CO_RETURN_IF_ERROR(co_await Read());
  }
}

host::Task<Result<void>> SegmentScan::ForEach(std::function<bool(const ScannedBatch&)> visit) {
  while (!is_done()) {
    const auto batch = Next();
    if (batch && !visit(*batch)) break;
    if (!batch) CO_RETURN_IF_ERROR(co_await Read());
  }
  co_return Result<void>();
}

Bytes SegmentScan::BytesAt(uint64_t position, size_t size) const {
  constexpr size_t kSpareBytesMax = 64 << 10;
  Bytes slice = chunk_.Slice(position - chunk_position_, size);
  if (chunk_.size() - size <= std::max(kSpareBytesMax, size)) return slice;
  return Bytes::FromString(slice.ToString());
}

Damage SegmentScan::DamageOf(const ScannedBatch& corrupt) const {
  return {.file = path_,
          .position = corrupt.identifier.position,
          .from = corrupt.identifier.base,
          .to = corrupt.identifier.end,
          .what = corrupt.fault};
}

}  // namespace weir::log

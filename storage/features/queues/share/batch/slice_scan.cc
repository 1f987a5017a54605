// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/batch/slice_scan.h"

#include <algorithm>
#include <cstring>
#include <limits>
#include <string_view>
#include <utility>

#include "common/codec/varint.h"
#include "common/records/limits.h"
#include "common/records/record_scanner.h"
#include "storage/features/queues/share/batch/delay_header.h"
#include "storage/features/queues/share/core/headers.h"

namespace weir::share {
namespace {

using records::BatchHeader;

constexpr std::string_view kDelayHeaderPrefix = "weir-del";
static_assert(kDeliverAtHeader.starts_with(kDelayHeaderPrefix));
static_assert(kDelayHeader.starts_with(kDelayHeaderPrefix));

// What a scan may still do, in bytes of batches, and of their records once decompressed.
struct ScanBudget {
  size_t searched = std::numeric_limits<size_t>::max();
  size_t parsed = std::numeric_limits<size_t>::max();
  size_t compressed = std::numeric_limits<size_t>::max();
  size_t expansion_max = records::kDecompressedBytesMax;
};
// A few hundred microseconds.
constexpr ScanBudget kQuickBudget{
    .searched = 2 << 20, .parsed = 128 << 10, .compressed = 4 << 10, .expansion_max = 16};

bool Spend(size_t& budget, size_t bytes) {
  if (bytes > budget) return false;
  budget -= bytes;
  return true;
}

// Reads the fields of a record as the scanner decompresses them. A field that is cut short reads as
// null or shorter, and the scanner then has the error.
class FieldStream {
 public:
  explicit FieldStream(records::RecordScanner& scanner) : scanner_(scanner) {}

  // -1 at the end of the record.
  int32_t Varint() {
    if (const auto value = codec::TakeShortVarint(&piece_)) return *value;
    std::string bytes;
    while (bytes.size() < codec::kVarintBytesMax && (bytes.empty() || (bytes.back() & 0x80) != 0)) {
      const std::string_view next = Take(1);
      if (next.empty()) break;
      bytes += next;
    }
    std::string_view view = bytes;
    return codec::TakeVarint(&view).value_or(-1);
  }

  // Passes each piece of the next field to `visit`. False if the field is null.
  template <class Visit>
  bool Field(Visit visit) {
    const int32_t length = Varint();
    for (auto left = static_cast<size_t>(std::max(length, 0)); left > 0;) {
      const std::string_view piece = Take(left);
      if (piece.empty()) break;
      visit(piece);
      left -= piece.size();
    }
    return length >= 0;
  }

  bool Skip() {
    return Field([](std::string_view) {});
  }

  // Keeps the first `bytes_max` bytes in `out`.
  bool Copy(size_t bytes_max, std::string& out) {
    out.clear();
    return Field([&](std::string_view piece) { out += piece.substr(0, bytes_max - out.size()); });
  }

  // FNV-1a. Pages store it, so it must never change.
  KeyHash Hash() {
    uint64_t hash = 0xcbf29ce484222325;
    const bool has_key = Field([&hash](std::string_view piece) {
      for (const char c : piece) hash = (hash ^ static_cast<uint8_t>(c)) * 0x100000001b3;
    });
    return has_key ? KeyHash(std::max<uint64_t>(hash, 1)) : kNoKey;
  }

 private:
  std::string_view Take(size_t bytes_max) {
    if (piece_.empty()) piece_ = scanner_.NextBodyPiece();
    const std::string_view taken = piece_.substr(0, bytes_max);
    piece_.remove_prefix(taken.size());
    return taken;
  }

  records::RecordScanner& scanner_;
  std::string_view piece_;
};

class SliceScanner {
 public:
  SliceScanner(const BatchList& batches, const ScanOptions& options, ScanBudget budget)
      : batches_(batches), options_(options), budget_(budget) {
    scanned_.slice = {.from = batches.from(), .end = batches.end()};
  }

  std::optional<ScannedSlice> Scan() {
    for (size_t index = 0; index < batches_.size() && !is_full_; ++index) {
      const BatchHeader& header = batches_.header(index);
      scanned_.slice.batches.push_back({header.size(), header.count});
      if (!ScanBatch(index)) return std::nullopt;
    }
    return std::move(scanned_);
  }

 private:
  // False if the budget is used up.
  bool ScanBatch(size_t index) {
    const BatchHeader& header = batches_.header(index);
    const bool is_compressed = header.compression() != records::Compression::kNone;
    const bool has_holes = header.count <= header.last_offset_delta;
    const bool is_new = header.end_offset() > options_.frontier;
    bool needs_parsing = has_holes || (is_new && (is_compressed || options_.hashes_keys));
    if (is_new && !needs_parsing) {
      if (!Spend(budget_.searched, header.size())) return false;
      const Bytes bytes = batches_.RecordsAt(index);
      needs_parsing = memmem(bytes.data(), bytes.size(), kDelayHeaderPrefix.data(),
                             kDelayHeaderPrefix.size()) != nullptr;
    }
    if (!needs_parsing) {
      AddSpan({header.base_offset, header.end_offset(), index});
      return true;
    }
    return Spend(is_compressed ? budget_.compressed : budget_.parsed, header.size()) &&
           Parse(index);
  }

  bool Parse(size_t index) {
    const BatchHeader& header = batches_.header(index);
    const Bytes batch = batches_.BatchAt(index);
    const size_t bytes_max =
        std::min(batch.size() * budget_.expansion_max, records::kDecompressedBytesMax);
    records::RecordScanner scanner(header, batch.view(),
                                   records::RecordScanner::OffsetDeltas::kIncreasing, bytes_max);
    Offset next = header.base_offset;
    while (const auto prefix = is_full_ ? std::nullopt : scanner.Next()) {
      const Offset offset = header.base_offset + prefix->offset_delta;
      LogSlice::Span span{offset, offset + 1, index};
      if (offset >= options_.frontier) {
        Inspect(scanner, header.has_append_time() ? header.max_timestamp : prefix->timestamp, span);
      }
      AddSpan(span);
      next = span.end;
    }
    if (!scanner.error()) return true;
    if (budget_.expansion_max < records::kDecompressedBytesMax) return false;
    // Only a log from before batches were validated has such a batch. Its consumer gets the error.
    AddSpan({next, header.end_offset(), index});
    return true;
  }

  void Inspect(records::RecordScanner& scanner, WallTime timestamp, LogSlice::Span& span) {
    FieldStream fields(scanner);
    if (options_.hashes_keys) {
      span.key = fields.Hash();
    } else {
      fields.Skip();
    }
    fields.Skip();
    bool is_bad = false;
    for (int32_t left = fields.Varint(); left > 0; --left) {
      if (!fields.Copy(kDeliverAtHeader.size() + 1, name_)) break;
      if (name_ != kDeliverAtHeader && name_ != kDelayHeader) {
        fields.Skip();
        continue;
      }
      records::Header header{name_, std::nullopt};
      if (fields.Copy(kDelayValueBytesMax + 1, value_)) header.value = value_;
      const Answer<WallTime> due = DueTimeOf(header, timestamp);
      span.due = std::max(span.due, due.value_or(kNoDue));
      if (due || std::exchange(is_bad, true)) continue;
      ++scanned_.bad_header_count;
      scanned_.bad_header_error =
          "offset " + std::to_string(span.first.value()) + ": " + due.error().message;
    }
  }

  void AddSpan(LogSlice::Span span) {
    std::vector<LogSlice::Span>& spans = scanned_.slice.spans;
    span.first = std::max(span.first, batches_.from());
    if (span.first >= span.end || is_full_) return;
    if (!spans.empty() && spans.back().end == span.first && spans.back().batch == span.batch &&
        spans.back().due == span.due && spans.back().key == kNoKey && span.key == kNoKey) {
      spans.back().end = span.end;
      return;
    }
    spans.push_back(span);
    is_full_ = spans.size() == kSliceSpansMax;
    if (is_full_) scanned_.slice.end = span.end;
  }

  const BatchList& batches_;
  const ScanOptions options_;
  ScanBudget budget_;
  ScannedSlice scanned_;
  bool is_full_ = false;
  // Of the current header. They are members so that their memory is reused.
  std::string name_;
  std::string value_;
};

}  // namespace

ScannedSlice ScanSlice(const BatchList& batches, const ScanOptions& options) {
  return SliceScanner(batches, options, {}).Scan().value();
}

std::optional<ScannedSlice> TryScanSliceQuickly(const BatchList& batches,
                                                const ScanOptions& options) {
  return SliceScanner(batches, options, kQuickBudget).Scan();
}

}  // namespace weir::share

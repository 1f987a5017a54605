// SPDX-License-Identifier: Apache-2.0
#include "storage/log/batch_search.h"

#include <algorithm>
#include <string_view>

#include "common/codec/reader.h"
#include "storage/log/batch_size.h"
#include "storage/log/scan.h"
#include "storage/log/unwritten.h"

namespace weir::log {
namespace {

using records::BatchHeader;
using records::kHeaderBytes;

// A sequence is a series of batches with no byte between them, whose offsets continue one another.
class Sequences {
 public:
  Sequences(OffsetBounds bounds, const TailIndex& index)
      : bounds_(bounds), index_(index), highest_(bounds.begin) {}

  // Where the last sequence in `bytes` begins, or the first that goes on behind them.
  std::optional<WholeBatch> FindLast(std::string_view bytes, size_t skip);

  // Takes the batch if it continues the current sequence.
  bool Extend(const BatchHeader& header) {
    if (!Continues(end_, header)) return false;
    Take(header);
    return true;
  }
  // Whether `bytes`, which follow the current sequence, are what a crash left of its next batch.
  bool IsTornAt(std::string_view bytes) const;
  uint64_t size() const { return size_; }
  Offset highest() const { return highest_; }

 private:
  bool Continues(Offset end, const BatchHeader& header) const {
    return bounds_.Contains(header) && header.base_offset >= end &&
           index_.gaps.BaseAfter(end).value_or(header.base_offset) == header.base_offset;
  }
  bool HasNext(Offset end, std::string_view bytes) const {
    const auto header = records::ParseHeader(bytes);
    return header && Continues(end, *header);
  }
  void Take(const BatchHeader& header) {
    size_ += header.size();
    end_ = header.end_offset();
    highest_ = std::max(highest_, end_);
  }
  std::optional<BatchHeader> IntactAt(std::string_view bytes);

  const OffsetBounds bounds_;
  const TailIndex& index_;
  Offset highest_;
  // Of the current sequence.
  uint64_t size_ = 0;
  Offset end_;
  // Records may contain headers whose batches overlap, and each would have its checksum computed.
  size_t checksum_budget_ = 8 * kSearchBytes;
};

std::optional<BatchHeader> Sequences::IntactAt(std::string_view bytes) {
  if (bytes[records::kStampedBytes] != records::kMagic) return std::nullopt;
  const auto header = records::ParseHeader(bytes);
  if (!header || !bounds_.Contains(*header) || index_.HasOtherEpoch(*header)) return std::nullopt;
  if (header->size() > std::min(bytes.size(), checksum_budget_)) return std::nullopt;
  checksum_budget_ -= header->size();
  return records::ParseBatch(bytes) ? std::optional(*header) : std::nullopt;
}

bool Sequences::IsTornAt(std::string_view bytes) const {
  if (HasNext(end_, bytes)) return !CheckedSize(bytes);
  const size_t written = bytes.find_last_not_of('\0') + 1;
  if (bytes.size() < sizeof(Offset) || written >= kHeaderBytes) return false;
  return written == 0 ||
         Offset(codec::Reader(bytes).Fixed<int64_t>()) == index_.gaps.BaseAfter(end_);
}

std::optional<WholeBatch> Sequences::FindLast(std::string_view bytes, size_t skip) {
  std::optional<WholeBatch> last;
  size_t gap = 0;
  for (size_t at = skip; at + kHeaderBytes <= bytes.size(); ++at) {
    const std::optional<BatchHeader> first = IntactAt(bytes.substr(at));
    if (!first) continue;
    if (HasUnwritten(bytes.substr(gap, at - gap))) break;
    highest_ = std::max(highest_, first->end_offset());
    // The offset of a batch that adjoins a sequence and does not continue it may be corrupt.
    if (at == gap && !HasNext(first->end_offset(), bytes.substr(at + first->size()))) continue;
    last = {at, first->base_offset};
    size_ = 0;
    Take(*first);
    for (gap = at + size_; HasNext(end_, bytes.substr(gap)); gap = at + size_) {
      const BatchHeader next = records::ParseHeader(bytes.substr(gap)).value();
      if (next.size() > bytes.size() - gap) return last;
      Take(next);
    }
    at = gap - 1;
  }
  return last;
}

}  // namespace

host::Task<Result<std::optional<RotEnd>>> SearchBatches(FilePointer file, std::string path,
                                                        BatchSearch search,
                                                        const TailIndex* index) {
  const uint64_t size = search.file_size;
  Sequences sequences(search.bounds, *index);
  std::optional<RotEnd> found;
  uint64_t position = search.position;
  auto bytes = co_await ReadFile(file, position, std::min(kSearchBytes, size - position));
  for (; bytes; search.skip = 1) {
    std::optional<WholeBatch> start = sequences.FindLast(bytes->view(), search.skip);
    if (!start) co_return found;
    start->position += position;
    const auto end = co_await Scan(
        file, path, start->position + sequences.size(), size, records::BatchRun::Check::kHeaders,
        [&](const BatchHeader& header, uint64_t) { return sequences.Extend(header) ? "" : "end"; });
    if (!end) co_return std::unexpected(end.error());
    position = end->position;
    bytes = co_await ReadFile(file, position, std::min(kSearchBytes, size - position));
    const bool is_torn = bytes && sequences.IsTornAt(bytes->view());
    // Of two sequences that both seem to end the file, either may be inside a record. The range
    // then takes all bytes, because a truncation would make the last sequence end the file.
    const bool is_verified = (position == size || is_torn) && !search.is_within_torn;
    found = is_verified ? RotEnd{*start} : RotEnd{{size, sequences.highest()}, false};
    search.is_within_torn |= is_torn;
  }
  co_return std::unexpected(bytes.error().While("reading " + path));
}

}  // namespace weir::log

// SPDX-License-Identifier: Apache-2.0
#include "storage/journal/frame.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/codec/crc32c.h"
#include "common/codec/reader.h"
#include "common/codec/writer.h"

namespace weir::journal {
namespace {

// The format follows as one digit.
constexpr std::string_view kFileMark = "weirjrn";
constexpr uint32_t kFrameMark = 0x574a4632;
constexpr size_t kIdBytes = 16;

// A frame up to this size is written as one piece: to copy it costs less than to name its pieces.
constexpr size_t kJoinedBytesMax = 128 << 10;

// Reads a checksum, and compares it with all of `bytes` that `in` has read.
bool ReadChecksum(codec::Reader& in, std::string_view bytes) {
  const uint32_t sum = codec::Crc32c(bytes.substr(0, bytes.size() - in.rest().size()));
  return in.Fixed<uint32_t>() == sum && !in.failed();
}

// As much of the range as a short file has.
std::string_view RangeOf(std::string_view bytes, uint64_t from, uint64_t length) {
  return bytes.substr(std::min<uint64_t>(from, bytes.size()), length);
}

// The summary that `bytes` begin with, if it is intact and of frame `sequence`; otherwise empty.
std::string_view IntactSummary(std::string_view bytes, uint64_t sequence, const Uuid& file) {
  const auto head = FrameHead::Decode(bytes, file);
  if (!head || head->sequence != sequence) return {};
  const uint64_t size = FrameHead::SummaryBytes(head->records);
  if (bytes.size() < size) return {};
  bytes = bytes.substr(0, size);
  return codec::Crc32c(bytes.substr(FrameHead::kBytes)) == head->checksum ? bytes : "";
}

std::optional<std::vector<Frame::Record>> RecordsOf(const FrameHead& head, std::string_view summary,
                                                    std::string_view bytes) {
  if (summary.empty()) return std::nullopt;
  codec::Reader table(summary.substr(FrameHead::kBytes));
  std::vector<Frame::Record> records;
  uint64_t at = summary.size() + head.repeated_bytes;
  while (!table.rest().empty()) {
    auto record = RecordHead::Decode(table.Run(RecordHead::kBytes));
    const auto checksum = table.Fixed<uint32_t>();
    if (!record) return std::nullopt;
    if (record->kind == RecordKind::kIdentifier) record->checksum = checksum;
    const std::string_view batch = RangeOf(bytes, at, record->body_bytes());
    const bool is_intact = batch.size() == record->length && !batch.empty() &&
                           (codec::Crc32c(batch) == checksum ||
                            PLANTED_BUG("journal: a batch is not compared with its checksum"));
    records.push_back({.head = *record});
    if (is_intact) records.back().position = BytesAt(head.position) + at;
    at += record->body_bytes();
  }
  return records;
}

}  // namespace

// Every format begins with the same three fields, so that a newer one is told from corruption.
std::string FileHead::Encode() const {
  std::string bytes(kFileMark);
  codec::Writer out(&bytes);
  out.Fixed(static_cast<uint8_t>('0' + format));
  out.Run(id.ToBytes());
  out.Fixed(codec::Crc32c(bytes));
  out.Fixed(sequence);
  out.Fixed(previous);
  out.Fixed(codec::Crc32c(bytes));
  bytes.resize(kBlockBytes);
  return bytes;
}

std::optional<FileHead> FileHead::Decode(std::string_view bytes) {
  codec::Reader in(bytes);
  if (in.Run(kFileMark.size()) != kFileMark) return std::nullopt;
  const int format = in.Fixed<uint8_t>() - '0';
  const auto id = Uuid::FromBytes(in.Run(kIdBytes));
  if (!id || !ReadChecksum(in, bytes)) return std::nullopt;
  FileHead head{.id = *id, .format = format};
  if (format != kFormat) return head;
  head.sequence = in.Fixed<uint64_t>();
  head.previous = in.Fixed<uint64_t>();
  return ReadChecksum(in, bytes) ? std::optional(head) : std::nullopt;
}

bool FrameHead::is_sound() const {
  return previous < sequence && needed <= sequence && needed > 0 && bytes > 0 &&
         position < ring_blocks && blocks() <= ring_blocks - position;
}

std::string FrameHead::Encode(const Uuid& file) const {
  std::string encoded;
  encoded.reserve(kBytes);
  codec::Writer out(&encoded);
  out.Fixed(kFrameMark);
  out.Run({reinterpret_cast<const char*>(file.bytes.data()), file.bytes.size()});
  out.Fixed(sequence);
  out.Fixed(previous);
  out.Fixed(needed);
  out.Fixed(position);
  out.Fixed(ring_blocks);
  out.Fixed(records);
  out.Fixed(checksum);
  out.Fixed(repeated_bytes);
  out.Fixed(bytes);
  out.Fixed(codec::Crc32c(encoded));
  CHECK_EQ(encoded.size(), kBytes);
  return encoded;
}

std::optional<FrameHead> FrameHead::Decode(std::string_view bytes, const Uuid& file) {
  codec::Reader in(bytes);
  if (in.Fixed<uint32_t>() != kFrameMark) return std::nullopt;
  if (Uuid::FromBytes(in.Run(kIdBytes)) != file) return std::nullopt;
  FrameHead head;
  head.sequence = in.Fixed<uint64_t>();
  head.previous = in.Fixed<uint64_t>();
  head.needed = in.Fixed<uint64_t>();
  head.position = in.Fixed<uint64_t>();
  head.ring_blocks = in.Fixed<uint64_t>();
  head.records = in.Fixed<uint32_t>();
  head.checksum = in.Fixed<uint32_t>();
  head.repeated_bytes = in.Fixed<uint32_t>();
  head.bytes = in.Fixed<uint32_t>();
  const bool is_valid =
      ReadChecksum(in, bytes) && head.is_sound() && SummaryBytes(head.records) <= head.bytes;
  return is_valid ? std::optional(head) : std::nullopt;
}

Frame Frame::Decode(const FrameHead& head, std::string_view bytes, std::string_view copy,
                    const Uuid& file) {
  Frame frame{.head = head};
  const std::string_view own = IntactSummary(bytes, head.sequence, file);
  frame.summary = own.empty() ? IntactSummary(copy, head.sequence, file) : own;
  frame.repeated =
      IntactSummary(RangeOf(bytes, FrameHead::SummaryBytes(head.records), head.repeated_bytes),
                    head.previous, file);
  frame.records = RecordsOf(head, frame.summary, bytes);
  frame.is_whole =
      !own.empty() && frame.records && std::ranges::none_of(*frame.records, &Record::is_corrupt);
  return frame;
}

FrameBuilder::FrameBuilder(size_t records) {
  summary_.reserve(FrameHead::SummaryBytes(records));
  summary_.resize(FrameHead::kBytes);
  // A leader's batch has two pieces, and the summaries and the padding have one each.
  pieces_.reserve((2 * records) + 2);
  pieces_.emplace_back();
}

void FrameBuilder::Add(const RecordHead& record, Pieces batch) {
  CHECK_EQ(SizeOf(batch), record.body_bytes());
  uint32_t checksum = record.checksum;
  for (Bytes& piece : batch) {
    checksum = codec::Crc32c(piece.view(), checksum);
    pieces_.push_back(std::move(piece));
  }
  record.Encode(&summary_);
  codec::Writer(&summary_).Fixed(checksum);
}

FrameBuilder::Built FrameBuilder::Finish(FrameHead head, std::string_view repeated,
                                         const Uuid& file) && {
  const std::string_view table = std::string_view(summary_).substr(FrameHead::kBytes);
  head.records = static_cast<uint32_t>(table.size() / FrameHead::kEntryBytes);
  head.checksum = codec::Crc32c(table);
  head.repeated_bytes = static_cast<uint32_t>(repeated.size());
  head.bytes = static_cast<uint32_t>(summary_.size() + repeated.size() + SizeOf(pieces_));
  summary_.replace(0, FrameHead::kBytes, head.Encode(file));
  const uint64_t padded_bytes = head.blocks() * kBlockBytes;
  const bool is_joined = head.bytes <= kJoinedBytesMax;
  std::string front;
  front.reserve(is_joined ? padded_bytes : summary_.size() + repeated.size());
  front.append(summary_).append(repeated);
  if (is_joined) {
    for (const Bytes& piece : pieces_) front.append(piece.view());
    front.resize(padded_bytes);
    pieces_.resize(1);
  } else if (padded_bytes > head.bytes) {
    static const Bytes kZeros = Bytes::FromString(std::string(kBlockBytes, '\0'));
    pieces_.push_back(kZeros.Slice(0, padded_bytes - head.bytes));
  }
  pieces_.front() = Bytes::FromString(std::move(front));
  return {head, std::move(summary_), std::move(pieces_)};
}

}  // namespace weir::journal

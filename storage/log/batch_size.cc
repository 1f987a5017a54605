// SPDX-License-Identifier: Apache-2.0
#include "storage/log/batch_size.h"

#include <string>
#include <utility>

#include "common/codec/crc32c.h"
#include "common/codec/reader.h"
#include "common/codec/varint.h"
#include "common/codec/writer.h"
#include "common/records/batch.h"
#include "common/records/record_scanner.h"

namespace weir::log {
namespace {

// A producer can choose a value so that a part of its batch has the checksum of the whole. The
// leader has verified that the records fill the batch, so they cannot also fill that part.
bool IsFilledWithRecords(std::string_view batch) {
  std::string front(sizeof(Offset), '\0');
  codec::Writer(&front).Fixed(static_cast<uint32_t>(batch.size() - records::kLengthCountsFrom));
  front += batch.substr(front.size(), records::kHeaderBytes - front.size());
  front[records::kStampedBytes] = records::kMagic;
  const auto header = records::ParseHeader(front);
  if (!header) return false;
  records::RecordScanner scanner(*header, batch);
  while (scanner.Next()) {
  }
  return !scanner.error();
}

}  // namespace

uint64_t StatedSize(std::string_view header) {
  codec::Reader length(header.substr(sizeof(Offset)));
  return records::kLengthCountsFrom + length.Fixed<uint32_t>();
}

std::optional<uint64_t> CheckedSize(std::string_view bytes) {
  const auto checksum = codec::Reader(bytes.substr(records::kChecksumAt)).Fixed<uint32_t>();
  size_t summed = records::kChecksumCoversFrom;
  for (const uint64_t size : {StatedSize(bytes), SizeByRecords(bytes).value_or(0)}) {
    if (size < records::kHeaderBytes || size > bytes.size()) continue;
    if (codec::Crc32c(bytes.substr(summed, size - summed)) == checksum) return size;
  }
  uint32_t sum = 0;
  for (size_t size = records::kHeaderBytes; size <= bytes.size(); ++size) {
    const size_t magic_at = size + records::kStampedBytes;
    if (magic_at < bytes.size() && bytes[magic_at] != records::kMagic) continue;
    sum = codec::Crc32c(bytes.substr(summed, size - summed), sum);
    summed = size;
    if (sum != checksum) continue;
    // Each attempt may decompress the batch, so there is only one.
    return IsFilledWithRecords(bytes.substr(0, size)) ? std::optional(size) : std::nullopt;
  }
  return std::nullopt;
}

std::optional<uint64_t> SizeByRecords(std::string_view bytes) {
  const auto header = records::ParseHeader(bytes);
  if (!header || header->compression() != records::Compression::kNone) return std::nullopt;
  std::string_view rest = bytes.substr(records::kHeaderBytes);
  for (int32_t left = header->count; left > 0; --left) {
    const std::optional<int32_t> length = codec::TakeVarint(&rest);
    if (!length || *length <= 0 || std::cmp_greater(*length, rest.size())) return std::nullopt;
    rest.remove_prefix(static_cast<size_t>(*length));
  }
  return bytes.size() - rest.size();
}

}  // namespace weir::log

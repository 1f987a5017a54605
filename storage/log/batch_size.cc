// SPDX-License-Identifier: Apache-2.0
#include "storage/log/batch_size.h"

#include "common/codec/crc32c.h"
#include "common/codec/reader.h"
#include "common/records/batch.h"

namespace weir::log {

uint64_t StatedSize(std::string_view header) {
  codec::Reader length(header.substr(sizeof(Offset)));
  return records::kLengthCountsFrom + length.Fixed<uint32_t>();
}

std::optional<uint64_t> CheckedSize(std::string_view bytes) {
  const auto checksum = codec::Reader(bytes.substr(records::kChecksumAt)).Fixed<uint32_t>();
  uint32_t sum = 0;
  size_t summed = records::kChecksumCoversFrom;
  for (size_t size = records::kHeaderBytes; size <= bytes.size(); ++size) {
    const size_t magic_at = size + records::kStampedBytes;
    if (magic_at < bytes.size() && bytes[magic_at] != records::kMagic) continue;
    sum = codec::Crc32c(bytes.substr(summed, size - summed), sum);
    summed = size;
    if (sum == checksum) return size;
  }
  return std::nullopt;
}

}  // namespace weir::log

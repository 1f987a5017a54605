// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/pending_batch.h"

#include <glog/logging.h>

#include <optional>

#include "common/base/planted_bug.h"
#include "common/codec/varint.h"
#include "common/records/record_reader.h"

namespace weir::partition {

bool PendingBatch::IsPlain(const records::BatchHeader& header) {
  if (PLANTED_BUG("coordinator: transactional offsets join a plain batch")) {
    return !header.is_control();
  }
  return header.attributes == 0 && !header.is_idempotent();
}

size_t PendingBatch::SizeBound(const records::BatchHeader& header) {
  // A record's length, timestamp and offset are encoded again, and may take more bytes.
  constexpr size_t kGrowthMax = codec::kVarlongBytesMax + 2 * codec::kVarintBytesMax;
  return header.size() + kGrowthMax * static_cast<size_t>(header.count);
}

size_t PendingBatch::SizeWith(const records::BatchHeader& header) const {
  return builder_.size() + SizeBound(header) - records::kHeaderBytes;
}

void PendingBatch::Add(const records::BatchHeader& header, const Bytes& batch) {
  CHECK(IsPlain(header)) << header;
  records::RecordReader reader(header, batch.view(), records::RecordReader::Offsets::kAll);
  for (int32_t i = 0; i < header.count; ++i) {
    const auto next = reader.Next();
    CHECK(next) << next.error();
    const std::optional<records::Record>& record = *next;
    CHECK(record.has_value()) << header;
    builder_.Add(record->timestamp, record->key, record->value, record->headers);
  }
}

}  // namespace weir::partition

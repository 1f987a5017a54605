// SPDX-License-Identifier: Apache-2.0
#include "storage/internal_client/batch/batch_contents.h"

#include <cstdint>

#include "common/codec/reader.h"

namespace weir::storage {
namespace {

constexpr int32_t kRecordHeadersMax = 10'000;

// Zero for a malformed record, which RecordReader reports.
int32_t HeaderCountOf(std::string_view record) {
  codec::Reader in(record);
  in.Fixed<int8_t>();  // Attributes.
  in.Varlong();        // Timestamp delta.
  in.Varint();         // Offset delta.
  in.NullableRun();    // Key.
  in.NullableRun();    // Value.
  return in.Varint();
}

}  // namespace

Answer<records::Contents> BoundedContents(const records::BatchRun::Batch& batch) {
  auto contents = records::Contents::Of(batch.header, batch.bytes, records::kBatchBytesMax);
  if (!contents) return contents;
  for (codec::Reader in(contents->bytes().view()); !in.failed() && !in.rest().empty();) {
    if (HeaderCountOf(in.NullableRun().value_or("")) > kRecordHeadersMax) {
      return Refuse(ErrorCode::kMessageTooLarge, "a record has more than 10,000 headers");
    }
  }
  return contents;
}

}  // namespace weir::storage

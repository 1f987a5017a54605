// SPDX-License-Identifier: Apache-2.0
#include "common/records/batch_rewriter.h"

#include <string_view>

#include "common/codec/varint.h"
#include "common/codec/writer.h"
#include "common/records/batch_builder.h"

namespace weir::records {

BatchRewriter::BatchRewriter(const BatchHeader& header, int level, size_t bytes_max)
    : header_(header), bytes_max_(bytes_max), compressor_(header.compression(), level, &records_) {
  header_.count = 0;
}

bool BatchRewriter::Add(const RecordPrefix& record, RecordScanner& scanner) {
  // Unsigned, because a producer's numbers may overflow.
  const auto timestamp_delta =
      static_cast<int64_t>(static_cast<uint64_t>(record.timestamp.ms) -
                           static_cast<uint64_t>(header_.base_timestamp.ms));
  const size_t length = sizeof(record.attributes) + codec::VarlongSize(timestamp_delta) +
                        codec::VarlongSize(record.offset_delta) + record.body_bytes;
  prefix_.clear();
  codec::Writer writer(&prefix_);
  writer.Varint(static_cast<int32_t>(length));
  writer.Fixed(record.attributes);
  writer.Varlong(timestamp_delta);
  writer.Varint(record.offset_delta);
  for (std::string_view piece = prefix_; !piece.empty() && Fits();
       piece = scanner.NextBodyPiece()) {
    compressor_.Write(piece);
  }
  ++header_.count;
  if (!Fits() || scanner.error()) has_failed_ = true;
  return !has_failed_;
}

std::optional<Bytes> BatchRewriter::Finish() {
  if (has_failed_) return std::nullopt;
  compressor_.Finish();
  if (!Fits()) return std::nullopt;
  return AssembleBatch(header_, records_);
}

}  // namespace weir::records

// SPDX-License-Identifier: Apache-2.0
// Decodes the record batches of one response a few records at a time, in memory that does not grow
// with what they hold: a megabyte of compressed batches can be hundreds of millions of records.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "client/core/record.h"
#include "common/base/bytes.h"
#include "common/base/error_code.h"
#include "common/codec/compression_stream.h"
#include "common/records/batch.h"
#include "common/records/record_reader.h"

namespace weir::client {

class BatchDecoder {
 public:
  explicit BatchDecoder(Bytes batches) : run_(std::move(batches)) {}

  // Appends the next records, and stops when they take `bytes_wanted` in memory. They are slices of
  // the batches, or of what was decompressed. Control batches are left out. After an error,
  // `records` has those that came before it, and this must not be called again.
  Answer<void> Decode(size_t bytes_wanted, std::vector<ReadRecord>& records);

  bool is_over() const { return is_over_; }
  // The memory of all records so far.
  size_t decoded_bytes() const { return decoded_bytes_; }

 private:
  Answer<void> OpenBatch();
  Answer<std::optional<records::Record>> NextRecord();
  Answer<void> Decompress();
  Refusal Explained(Refusal refusal) const;

  records::BatchRun run_;
  records::BatchRun::Batch batch_;
  // It reads from `batch_`. Null if the batch is not compressed, or is decompressed to its end.
  std::unique_ptr<codec::Decompressor> decompressor_;
  Bytes contents_;
  // It reads from `contents_`. There is none between two batches.
  std::optional<records::RecordReader> reader_;
  size_t decoded_bytes_ = 0;
  bool is_over_ = false;
};

}  // namespace weir::client

// SPDX-License-Identifier: Apache-2.0
// Builds a batch out of records that a RecordScanner passes: some or all of them, at other offsets,
// in another compression. It holds the batch that it builds, but never a whole record. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "common/base/bytes.h"
#include "common/codec/compression_stream.h"
#include "common/records/batch.h"
#include "common/records/record_scanner.h"

namespace weir::records {

class BatchRewriter {
 public:
  // The batch gets `header`, with its own count, length and checksum, and the compression that the
  // header names. `level` as in codec::Compress.
  BatchRewriter(const BatchHeader& header, int level, size_t bytes_max);

  // Copies the record that `scanner` has just returned. It keeps its timestamp, and gets the offset
  // delta that `record` has. False once the batch exceeds `bytes_max`, or the scanner has failed.
  bool Add(const RecordPrefix& record, RecordScanner& scanner);

  // Nothing if the batch exceeds `bytes_max`, or an Add has failed. To be called once.
  std::optional<Bytes> Finish();

 private:
  bool Fits() const { return kHeaderBytes + records_.size() <= bytes_max_; }

  BatchHeader header_;
  const size_t bytes_max_;
  std::string records_;
  codec::Compressor compressor_;
  std::string prefix_;
  bool has_failed_ = false;
};

}  // namespace weir::records

// SPDX-License-Identifier: Apache-2.0
// A record batch that is built once and sent many times. It is stored in a memory file, so that
// sending it copies nothing. It has no producer id, because sequence numbers would change it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "bench/lean/values.h"
#include "common/base/bytes.h"
#include "common/codec/compression.h"

namespace weir::bench {

class PrebuiltBatch {
 public:
  // With as many records as fit into `batch_bytes` before compression, and at least one.
  PrebuiltBatch(Values values, size_t batch_bytes, codec::Compression compression);
  ~PrebuiltBatch();
  PrebuiltBatch(const PrebuiltBatch&) = delete;
  PrebuiltBatch& operator=(const PrebuiltBatch&) = delete;

  std::string_view bytes() const { return bytes_.view(); }
  int file() const { return file_; }
  int32_t records() const { return records_; }

 private:
  Bytes bytes_;
  int file_;
  int32_t records_;
};

}  // namespace weir::bench

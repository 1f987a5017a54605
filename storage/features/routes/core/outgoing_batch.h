// SPDX-License-Identifier: Apache-2.0
// A batch for one target partition, before it is compressed. It owns its bytes, so a worker thread
// can compress it. Pure.
#pragma once

#include "common/base/bytes.h"
#include "common/codec/compression.h"
#include "storage/internal_client/batch/fitted_batch.h"

namespace weir::route {

struct OutgoingBatch {
  Bytes plain;
  codec::Compression compression = codec::Compression::kNone;
  int level = codec::kUsualLevel;

  bool is_compressed() const { return compression != codec::Compression::kNone; }
  Bytes Encode() const { return storage::Compressed(plain, compression, level); }
};

}  // namespace weir::route

// SPDX-License-Identifier: Apache-2.0
// A batch for one target partition, before it is compressed. It owns its bytes, so a worker thread
// can compress it. Pure.
#pragma once

#include "common/base/bytes.h"
#include "common/codec/compression.h"
#include "common/records/batch.h"
#include "common/records/contents.h"

namespace weir::route {

struct OutgoingBatch {
  Bytes plain;
  codec::Compression compression = codec::Compression::kNone;
  int level = codec::kUsualLevel;

  bool is_compressed() const { return compression != codec::Compression::kNone; }
  Bytes Encode() const {
    if (!is_compressed()) return plain;
    return records::Repacked(*records::ParseHeader(plain.view()),
                             plain.view().substr(records::kHeaderBytes), compression, level);
  }
};

}  // namespace weir::route

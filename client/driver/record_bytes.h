// SPDX-License-Identifier: Apache-2.0
// Batches as the bytes that cross the wire, both ways.
#pragma once

#include "client/core/batch.h"
#include "client/core/record.h"
#include "common/base/bytes.h"
#include "common/codec/compression.h"

namespace weir::client {

// As it is where compressing makes it no smaller.
Bytes EncodeBatch(const Batch& batch, codec::Compression compression = codec::Compression::kNone);

// All records of whole batches at once. For what others have written, use a BatchDecoder.
// CORRUPT_MESSAGE and the like where they are not what they say.
Answer<std::vector<ReadRecord>> DecodeBatches(const Bytes& bytes);

}  // namespace weir::client

// SPDX-License-Identifier: Apache-2.0
// Compresses a batch of copied records so that the topic that it is written to takes it. Pure.
#pragma once

#include <cstddef>

#include "common/base/bytes.h"
#include "common/codec/compression.h"
#include "common/metadata/topic_config.h"
#include "common/records/batch.h"

namespace weir::storage {

Bytes Compressed(const Bytes& plain, records::Compression compression,
                 int level = codec::kUsualLevel);

// The largest batch that such a topic takes.
size_t BatchBytesMaxOf(const metadata::TopicConfig& config);

// `plain` in the compression `preferred`, unless that makes it larger. If it then exceeds
// `bytes_max`, zstd is tried, which can take seconds. The result may still exceed it.
Bytes FitBatch(const Bytes& plain, records::Compression preferred, size_t bytes_max);

}  // namespace weir::storage

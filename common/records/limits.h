// SPDX-License-Identifier: Apache-2.0
// The limits of a record batch that no setting raises (decision 17).
#pragma once

#include <cstddef>

namespace weir::records {

// As it is stored. A batch travels between nodes in one message, which has at most 128 MiB with its
// envelope. The keys of a batch in a compacted topic have at most as much when decompressed.
inline constexpr size_t kBatchBytesMax = size_t{127} << 20;

// Its records when they are decompressed. librdkafka's largest batch, 10^9 bytes, fits.
inline constexpr size_t kDecompressedBytesMax = size_t{1} << 30;

// One record that Weir's own client writes or reads, which holds it in memory as a whole. Only a
// compressed batch can have a larger one.
inline constexpr size_t kClientRecordBytesMax = size_t{128} << 20;

// The headers of a record that is read: one of two bytes takes forty in memory. A record within the
// default max.message.bytes cannot have as many without compression.
inline constexpr size_t kReadHeadersMax = 1'000'000;

}  // namespace weir::records

// SPDX-License-Identifier: Apache-2.0
// The size of a corrupt batch. Its records may contain what looks like batches, so a search for the
// next one must not begin inside it. All functions need at least a header's worth of bytes.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace weir::log {

// By its length field, even if the rest of the header is invalid.
uint64_t StatedSize(std::string_view header);

// The size at which the batch at the front of `bytes` has its checksum and all its records,
// whatever its length says.
std::optional<uint64_t> CheckedSize(std::string_view bytes);

// By the lengths of its records, if it is uncompressed and they end within `bytes`.
std::optional<uint64_t> SizeByRecords(std::string_view bytes);

}  // namespace weir::log

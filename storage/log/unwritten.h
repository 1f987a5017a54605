// SPDX-License-Identifier: Apache-2.0
// Recognizes the zeros of sectors that a crash kept from reaching the disk. `position` is where
// `bytes`, or the batch in question, begins in its file.
#pragma once

#include <cstdint>
#include <string_view>

#include "common/base/ids.h"

namespace weir::log {

// A sector that was never written; records have such runs too, which then count as torn.
inline constexpr size_t kUnwrittenBytes = 512;

bool HasUnwritten(std::string_view bytes);

bool LacksFirstSector(std::string_view bytes, uint64_t position);

// Whether the batch of `size` bytes at the front of `bytes` may have lost its end.
bool LacksLastSector(std::string_view bytes, size_t size, uint64_t position);

bool LacksHighBytes(Offset found, Offset expected, uint64_t position);

}  // namespace weir::log

// SPDX-License-Identifier: Apache-2.0
// Aligned memory for direct I/O, from a pool of huge pages that the process reuses. A buffer in one
// huge page is one segment of a request to the device, and in small pages it is hundreds.
// Safe from any thread.
#pragma once

#include <cstddef>
#include <memory>

namespace weir::host {

inline constexpr size_t kHugePageBytes = 2 << 20;
// Buffers are held for as long as a consumer takes to receive them. Beyond this much, they have the
// size that was asked for, which is what the memory budgets count.
inline constexpr size_t kPoolBytesMax = 32 << 20;

// Lowers that bound, for a process with little memory.
void LimitIoBufferPool(size_t bytes);
void FreeIdleIoBuffers();

// At least `size` bytes, at a multiple of `alignment`, with any content.
std::shared_ptr<char> AcquireIoBuffer(size_t size, size_t alignment);

}  // namespace weir::host

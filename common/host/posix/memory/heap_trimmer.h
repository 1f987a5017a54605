// SPDX-License-Identifier: Apache-2.0
// Keeps freed memory for reuse while the process is busy, and returns it to the kernel when it is
// not. Otherwise each of glibc's arenas would stay as large as it has ever been.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <future>
#include <thread>

#include "common/base/time.h"

namespace weir::host {

// Returns the free memory. The top of a thread's arena is returned only if a large block is freed
// there during `wait`, because malloc_trim leaves it alone.
void TrimHeap(int kept_bytes, const std::function<void()>& wait);

// At most one in a process.
class HeapTrimmer {
 public:
  // `kept_bytes` is how much free memory each arena may keep at its top.
  explicit HeapTrimmer(size_t kept_bytes, Duration interval = std::chrono::seconds(20));
  ~HeapTrimmer();
  HeapTrimmer(const HeapTrimmer&) = delete;
  HeapTrimmer& operator=(const HeapTrimmer&) = delete;

 private:
  std::promise<void> stop_;
  std::thread thread_;
};

}  // namespace weir::host

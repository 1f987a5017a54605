// SPDX-License-Identifier: Apache-2.0
// Keeps freed memory for reuse while the process is busy, and returns it to the kernel when it is
// not. Otherwise each of glibc's arenas would stay as large as it has ever been.
#pragma once

#include <chrono>
#include <cstddef>
#include <future>
#include <thread>

#include "common/base/time.h"

namespace weir::host {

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

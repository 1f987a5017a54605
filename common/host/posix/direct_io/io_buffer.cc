// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/direct_io/io_buffer.h"

#include <glog/logging.h>
#include <sys/mman.h>

#include <cstdlib>
#include <map>
#include <mutex>

namespace weir::host {
namespace {

char* AllocateAligned(size_t size, size_t alignment) {
  void* memory = nullptr;
  CHECK_EQ(posix_memalign(&memory, alignment, size), 0) << "no memory for " << size << " bytes";
  return static_cast<char*>(memory);
}

// All sizes are multiples of a huge page.
class BufferPool {
 public:
  // Null if too much is in use.
  char* Acquire(size_t size) {
    const std::lock_guard lock(mutex_);
    if (used_bytes_ + size > bytes_max_) return nullptr;
    used_bytes_ += size;
    const auto found = idle_.lower_bound(size);
    if (found != idle_.end() && found->first == size) return Remove(found);
    while (used_bytes_ + idle_bytes_ > bytes_max_) FreeSmallest();
    char* buffer = AllocateAligned(size, kHugePageBytes);
    // Where huge pages are disabled, small ones work too.
    madvise(buffer, size, MADV_HUGEPAGE);
    return buffer;
  }
  void Release(char* buffer, size_t size) {
    const std::lock_guard lock(mutex_);
    used_bytes_ -= size;
    idle_bytes_ += size;
    // In front of its equals, because it is the most likely to be in the processor's cache.
    idle_.emplace_hint(idle_.lower_bound(size), size, buffer);
  }

  void Limit(size_t bytes) {
    const std::lock_guard lock(mutex_);
    bytes_max_ = bytes;
  }
  void FreeIdle() {
    const std::lock_guard lock(mutex_);
    while (!idle_.empty()) FreeSmallest();
  }

 private:
  using BySize = std::multimap<size_t, char*>;

  char* Remove(BySize::iterator buffer) {
    idle_bytes_ -= buffer->first;
    return idle_.extract(buffer).mapped();
  }

  void FreeSmallest() {
    const auto [size, buffer] = *idle_.begin();
    // Otherwise the next small allocation there would make a whole huge page resident.
    madvise(buffer, size, MADV_NOHUGEPAGE);
    std::free(Remove(idle_.begin()));
  }

  std::mutex mutex_;
  size_t bytes_max_ = kPoolBytesMax;
  BySize idle_;
  size_t idle_bytes_ = 0;
  size_t used_bytes_ = 0;
};

BufferPool* ProcessPool() {
  // Never destroyed, because a buffer may be released after main has returned.
  static auto* const pool = new BufferPool;
  return pool;
}

}  // namespace

void LimitIoBufferPool(size_t bytes) { ProcessPool()->Limit(bytes); }

void FreeIdleIoBuffers() { ProcessPool()->FreeIdle(); }

std::shared_ptr<char> AcquireIoBuffer(size_t size, size_t alignment) {
  BufferPool* const pool = ProcessPool();
  const size_t capacity = (size + kHugePageBytes - 1) / kHugePageBytes * kHugePageBytes;
  if (char* pooled = pool->Acquire(capacity)) {
    return {pooled, [pool, capacity](char* buffer) { pool->Release(buffer, capacity); }};
  }
  return {AllocateAligned(size, alignment), std::free};
}

}  // namespace weir::host

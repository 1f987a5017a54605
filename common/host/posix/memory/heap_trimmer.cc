// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/memory/heap_trimmer.h"

#include <malloc.h>
#include <pthread.h>

#include <algorithm>
#include <ctime>

#include "common/host/posix/direct_io/io_buffer.h"

namespace weir::host {
namespace {

// Trimming locks each arena in turn and causes page faults, which a busy process cannot afford.
constexpr double kBusyCores = 0.25;
// The highest that glibc accepts. It stops adjusting this itself once the others are set.
constexpr int kMmapThresholdBytes = 32 << 20;
constexpr int kGlibcKeptBytes = 128 << 10;

// By default glibc shrinks an arena whenever a few request buffers are free at its top. The next
// requests would then pay for faulting in and zeroing those pages again.
void KeepInArenas(int bytes) {
  mallopt(M_TOP_PAD, bytes);
  mallopt(M_TRIM_THRESHOLD, bytes);
}

std::chrono::duration<double> CpuTime() {
  return std::chrono::duration<double>(std::clock()) / CLOCKS_PER_SEC;
}

void TrimWhenQuiet(int kept_bytes, Duration interval, const std::future<void>& stop) {
  for (auto before = CpuTime(); stop.wait_for(interval) == std::future_status::timeout;
       before = CpuTime()) {
    if (CpuTime() - before > interval * kBusyCores) continue;
    TrimHeap(kept_bytes, [&] { stop.wait_for(interval / 10); });
  }
}

}  // namespace

void TrimHeap(int kept_bytes, const std::function<void()>& wait) {
  KeepInArenas(kGlibcKeptBytes);
  FreeIdleIoBuffers();
  malloc_trim(0);
  wait();
  KeepInArenas(kept_bytes);
}

HeapTrimmer::HeapTrimmer(size_t kept_bytes, Duration interval) {
  const auto kept = static_cast<int>(kept_bytes);
  // A larger buffer would stay resident in the middle of an arena, beyond what the plan counts.
  mallopt(M_MMAP_THRESHOLD, std::clamp(kept, 2 << 20, kMmapThresholdBytes));
  KeepInArenas(kept);
  thread_ = std::thread(TrimWhenQuiet, kept, interval, stop_.get_future());
  pthread_setname_np(thread_.native_handle(), "weir-trim");
}

HeapTrimmer::~HeapTrimmer() {
  stop_.set_value();
  thread_.join();
}

}  // namespace weir::host

// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/memory/heap_trimmer.h"

#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstdint>
#include <cstring>
#include <memory>
#include <thread>
#include <vector>

#include "common/host/posix/direct_io/io_buffer.h"

namespace weir::host {
namespace {

constexpr size_t kKeptBytes = 64 << 20;
constexpr size_t kBurstBytes = 8 << 20;

// Returns a page in the middle of the buffer.
[[clang::optnone]] char* Fill(char* buffer, size_t bytes) {
  std::memset(buffer, 1, bytes);
  char* middle = buffer + (bytes / 2);
  return middle - (reinterpret_cast<uintptr_t>(middle) % static_cast<size_t>(getpagesize()));
}

char* FillAndFree(size_t bytes) { return Fill(std::vector<char>(bytes).data(), bytes); }

bool IsResident(char* page) {
  unsigned char state = 0;
  return mincore(page, 1, &state) == 0 && (state & 1U) != 0;
}

bool IsReturnedUnderLightLoad(char* page) {
  EXPECT_TRUE(IsResident(page));
  TrimHeap(kKeptBytes, [] { FillAndFree(64 << 10); });
  return !IsResident(page);
}

class HeapTrimmerTest : public testing::Test {
 protected:
  void SetUp() override {
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
    GTEST_SKIP() << "the sanitizer replaces glibc's allocator";
#endif
  }
};

TEST_F(HeapTrimmerTest, KeepsFreedMemoryBetweenTrims) {
  const HeapTrimmer trimmer(kKeptBytes, std::chrono::hours(1));
  char* page = FillAndFree(kBurstBytes);
  EXPECT_TRUE(IsResident(page));
}

TEST_F(HeapTrimmerTest, ReturnsTheTopOfAThreadsArena) {
  const HeapTrimmer trimmer(kKeptBytes, std::chrono::hours(1));
  std::thread([] { EXPECT_TRUE(IsReturnedUnderLightLoad(FillAndFree(kBurstBytes))); }).join();
}

TEST_F(HeapTrimmerTest, ReturnsAnIdleIoBufferBelowOneInUse) {
  const HeapTrimmer trimmer(kKeptBytes, std::chrono::hours(1));
  auto idle = AcquireIoBuffer(kBurstBytes, 4096);
  const auto used = AcquireIoBuffer(kBurstBytes, 4096);
  char* idle_page = Fill(idle.get(), kBurstBytes);
  const char* used_page = Fill(used.get(), kBurstBytes);
  idle.reset();
  EXPECT_TRUE(IsReturnedUnderLightLoad(idle_page));
  EXPECT_EQ(*used_page, 1);
}

}  // namespace
}  // namespace weir::host

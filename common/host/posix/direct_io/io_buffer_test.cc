// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/direct_io/io_buffer.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <cstring>
#include <set>
#include <vector>

namespace weir::host {
namespace {

TEST(IoBuffer, IsReused) {
  const char* first = AcquireIoBuffer(1 << 20, 4096).get();
  EXPECT_EQ(AcquireIoBuffer(1 << 10, 4096).get(), first);
}

TEST(IoBuffer, IsAlignedAndDistinctBeyondThePool) {
  std::vector<std::shared_ptr<char>> held;
  std::set<const char*> addresses;
  for (size_t i = 0; i < 2 * kPoolBytesMax / kHugePageBytes; ++i) {
    const size_t size = i == 0 ? 2 * kHugePageBytes + 1 : 8192;
    held.push_back(AcquireIoBuffer(size, 4096));
    std::memset(held.back().get(), 1, size);
    EXPECT_EQ(reinterpret_cast<uintptr_t>(held.back().get()) % 4096, 0U);
    EXPECT_TRUE(addresses.insert(held.back().get()).second);
  }
}

}  // namespace
}  // namespace weir::host

// SPDX-License-Identifier: Apache-2.0
#include "storage/log/truncated_tail.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "storage/log/log_fixture.h"
#include "storage/log/unwritten.h"

namespace weir::log {
namespace {

std::string BatchOfThreeSectors() { return BatchOf(std::string(1100, 'x'), 1).ToString(); }

// A false alarm would make the leader wait for another replica after an ordinary power failure.
TEST(TruncatedTail, IsTornWhicheverSectorsACrashLeavesUnwritten) {
  const std::string batch = BatchOfThreeSectors();
  for (size_t position = 0; position < kUnwrittenBytes; ++position) {
    for (unsigned lost = 1; lost < 16; ++lost) {
      std::string bytes = batch;
      for (size_t i = 0; i < bytes.size(); ++i) {
        if (((lost >> ((position + i) / kUnwrittenBytes)) & 1U) != 0) bytes[i] = '\0';
      }
      for (const size_t size : {size_t{30}, size_t{70}, size_t{600}, bytes.size()}) {
        ASSERT_EQ(ClassifyTail(bytes.substr(0, size), position), TruncatedTail::kTorn)
            << "position " << position << ", sectors " << lost << ", size " << size;
      }
    }
  }
}

TEST(TruncatedTail, IsCorruptIfItsHeaderOrRecordsAreOverwritten) {
  for (const int at : {0, 16, 100}) {
    std::string bytes = BatchOfThreeSectors();
    std::fill_n(bytes.begin() + at, records::kHeaderBytes, '\xa5');
    EXPECT_EQ(ClassifyTail(bytes, 0), TruncatedTail::kCorrupt) << at;
  }
}

}  // namespace
}  // namespace weir::log

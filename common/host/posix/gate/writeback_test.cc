// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/gate/writeback.h"

#include <gtest/gtest.h>

#include <sstream>
#include <string>

namespace weir::host {
namespace {

bool Says(const std::string& text) {
  std::istringstream meminfo(text);
  return IsWritingBack(meminfo);
}

TEST(Writeback, DirtyPagesCountOnlyWhileTheyAreBeingWritten) {
  EXPECT_FALSE(Says("Dirty:  150000 kB\nWriteback:      12 kB\nWritebackTmp: 9000 kB\n"));
  EXPECT_TRUE(Says("Dirty:       0 kB\nWriteback:    9000 kB\n"));
}

TEST(Writeback, CountsWhereTheKernelDoesNotTell) { EXPECT_TRUE(Says("MemTotal: 1 kB\n")); }

}  // namespace
}  // namespace weir::host

// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/removal/doomed_file.h"

#include <gtest/gtest.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <vector>

#include "common/host/posix/refused_call_fixture.h"

namespace weir::host {
namespace {

namespace fs = std::filesystem;

constexpr int64_t kBytes = 4 * DoomedFile::kStepBytes;

class DoomedFileTest : public testing::Test {
 protected:
  DoomedFileTest() {
    std::ofstream(path_) << "records";
    fs::resize_file(path_, kBytes);
  }
  ~DoomedFileTest() override {
    fs::remove(path_);
    fs::remove(link_);
  }

  int RemoveAndShrink() {
    const auto file = DoomedFile::Hold(path_);
    fs::remove(path_);
    return file ? file->Shrink(is_ending_) : -1;
  }

  const std::string path_ = testing::TempDir() + "/doomed." + std::to_string(getpid());
  const std::string link_ = path_ + ".link";
  std::atomic<bool> is_ending_ = false;
};

TEST_F(DoomedFileTest, FreesARemovedFileInSteps) { EXPECT_EQ(RemoveAndShrink(), 3); }

TEST_F(DoomedFileTest, LeavesTheFileWholeWhileACrashCouldBringItsNameBack) {
  WhereRefused(SYS_fsync, EIO, [&] { EXPECT_EQ(RemoveAndShrink(), 0); });
}

TEST_F(DoomedFileTest, FreesInStepsWhereDirectoriesCannotBeSynced) {
  WhereRefused(SYS_fsync, EINVAL, [&] { EXPECT_EQ(RemoveAndShrink(), 3); });
}

TEST_F(DoomedFileTest, LeavesAHardLinkWhole) {
  fs::create_hard_link(path_, link_);
  EXPECT_EQ(RemoveAndShrink(), 0);
  EXPECT_EQ(fs::file_size(link_), kBytes);
}

TEST_F(DoomedFileTest, LeavesTheFileWholeForAReaderThatHasItOpen) {
  std::ifstream reader(path_);
  EXPECT_EQ(RemoveAndShrink(), 0);
  EXPECT_EQ(reader.seekg(0, std::ios::end).tellg(), kBytes);
}

TEST_F(DoomedFileTest, DoesNotFollowASymbolicLink) {
  fs::create_symlink(path_, link_);
  EXPECT_EQ(DoomedFile::Hold(link_), nullptr);
}

TEST_F(DoomedFileTest, StopsWhenTheProcessEnds) {
  is_ending_ = true;
  EXPECT_EQ(RemoveAndShrink(), 0);
}

TEST_F(DoomedFileTest, HoldsNoSmallFile) {
  fs::resize_file(path_, DoomedFile::kStepBytes);
  EXPECT_EQ(DoomedFile::Hold(path_), nullptr);
}

TEST_F(DoomedFileTest, HoldsALimitedNumberOfDescriptors) {
  std::vector<std::unique_ptr<DoomedFile>> held(DoomedFile::kHeldMax);
  for (auto& each : held) ASSERT_NE(each = DoomedFile::Hold(path_), nullptr);
  EXPECT_EQ(DoomedFile::Hold(path_), nullptr);
  held.pop_back();
  EXPECT_NE(DoomedFile::Hold(path_), nullptr);
}

}  // namespace
}  // namespace weir::host

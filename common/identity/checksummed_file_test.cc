// SPDX-License-Identifier: Apache-2.0
#include "common/identity/checksummed_file.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <optional>
#include <string>
#include <utility>

#include "common/base/error.h"
#include "common/host/disk.h"
#include "common/host/task.h"
#include "common/identity/data_folder.h"
#include "tests/sim/world.h"

namespace weir::identity {
namespace {

class ChecksummedFileTest : public testing::Test {
 protected:
  template <class T>
  Result<T> Finish(host::Task<Result<T>> task) {
    std::optional<Result<T>> result;
    host::Spawn<Result<T>>(std::move(task), [&](Result<T> got) { result.emplace(std::move(got)); });
    EXPECT_TRUE(world_.RunUntil([&] { return result.has_value(); }));
    return result.value_or(Result<T>());
  }
  Result<std::string> ReadAs(const std::string& contents) {
    EXPECT_TRUE(Finish(ReplaceFile(*disk(), "f", contents)));
    return Finish(ReadChecksummedFile(disk(), "f"));
  }
  // A parser expects its own first line, so it refuses a text that has another.
  bool IsAccepted(const std::string& contents) {
    return ReadAs(contents).value_or("").starts_with("0\n");
  }
  host::Disk* disk() { return &process_->host_disk(0); }
  std::string Contents() { return process_->disk().Contents("f"); }

 private:
  sim::World world_{1};
  sim::Process* process_ = &world_.AddProcess("node");
};

TEST_F(ChecksummedFileTest, ReadsWhatItWrote) {
  ASSERT_TRUE(Finish(ReplaceChecksummedFile(disk(), "f", "0\n20\n")));
  EXPECT_EQ(Finish(ReadChecksummedFile(disk(), "f")).value(), "0\n20\n");
  // The CRC-32C of "123456789" is the algorithm's check value.
  EXPECT_EQ(WithChecksum("folder/1234", "56789"), "crc32c=e3069283\n56789");
}

TEST_F(ChecksummedFileTest, NoticesEveryFlippedBitAndEveryShortFile) {
  const std::string intact = WithChecksum("f", "0\n20\n");
  ASSERT_TRUE(IsAccepted(intact));
  for (size_t bit = 0; bit < intact.size() * 8; ++bit) {
    std::string flipped = intact;
    flipped[bit / 8] = static_cast<char>(static_cast<unsigned>(flipped[bit / 8]) ^ (1U << bit % 8));
    EXPECT_FALSE(IsAccepted(flipped)) << bit;
    EXPECT_FALSE(IsAccepted(intact.substr(0, bit / 8))) << bit;
  }
}

TEST_F(ChecksummedFileTest, NoticesTheContentsOfAnotherFile) {
  const auto read = ReadAs(WithChecksum("g", "0\n20\n"));
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().kind, Error::Kind::kCorrupt);
}

TEST_F(ChecksummedFileTest, ReadsAFileOfAnEarlierVersionAndAddsItsChecksumOnce) {
  ASSERT_TRUE(Finish(AddMissingChecksum(disk(), "f")));
  EXPECT_FALSE(Finish(ReadChecksummedFile(disk(), "f")));
  EXPECT_EQ(ReadAs("0\n20\n").value(), "0\n20\n");
  for (int start = 0; start < 2; ++start) {
    ASSERT_TRUE(Finish(AddMissingChecksum(disk(), "f")));
    EXPECT_EQ(Contents(), WithChecksum("f", "0\n20\n"));
  }
}

}  // namespace
}  // namespace weir::identity

// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

class ReadAheadTest : public testing::Test {
 protected:
  static constexpr int kBatches = 60;
  // Room for two batches.
  static constexpr size_t kMaxBytes = 700;

  void SetUp() override {
    t_.Open();
    Fill('a');
  }
  void Fill(char letter) {
    while (t_.log->end() < Offset(kBatches)) {
      ASSERT_TRUE(t_.Append(BatchOf(std::string(250, letter))));
    }
    t_.world.RunAll();
  }
  // The first letter of each record, or "!" for an error.
  static std::string LettersIn(const Result<Bytes>& read) {
    if (!read) return "!";
    std::string letters;
    records::BatchRun run(*read);
    for (auto batch = run.Next(); batch && *batch; batch = run.Next()) {
      letters += (*batch)->bytes.view()[records::kHeaderBytes + 100];
    }
    return letters;
  }
  std::string Read(int64_t from, int64_t limit = kBatches, size_t max_bytes = kMaxBytes) {
    return LettersIn(t_.Read(from, limit, max_bytes));
  }
  // From here on, only what is in memory can be read.
  void CorruptFile() {
    std::string& file = *t_.world.Find(std::string(kFolder) + "/00000000000000000000.log");
    file.assign(file.size(), '?');
  }

  LogFixture t_;
};

TEST_F(ReadAheadTest, HasTheNextBatchesInMemory) {
  EXPECT_EQ(Read(0), "aa");
  CorruptFile();
  EXPECT_EQ(Read(2), "aa");
  EXPECT_EQ(Read(4), "!") << "a read ahead that failed is reported when its reader comes";
}

TEST_F(ReadAheadTest, ServesAReaderThatComesBeforeItIsDone) {
  std::optional<std::string> second;
  t_.log->Read(Offset(0), Offset(kBatches), kMaxBytes, [&](const Result<Bytes>&) {
    t_.log->Read(Offset(2), Offset(kBatches), kMaxBytes,
                 [&](const Result<Bytes>& read) { second = LettersIn(read); });
  });
  t_.world.RunAll();
  EXPECT_EQ(second, "aa");
}

TEST_F(ReadAheadTest, KeepsToTheLimitsOfTheReadThatItServes) {
  Read(0);
  EXPECT_EQ(Read(2, 3), "a");
  Read(10);
  EXPECT_EQ(Read(12, kBatches, kMaxBytes / 2), "a");
  Read(20);
  EXPECT_EQ(Read(22, kBatches, 1), "a");
}

TEST_F(ReadAheadTest, DoesNotServeWhatWasTruncated) {
  Read(0);
  ASSERT_TRUE(t_.Truncate(2));
  Fill('b');
  EXPECT_EQ(Read(2), "bb");
}

TEST_F(ReadAheadTest, DoesNotServeWhatWasDeleted) {
  Read(0);
  ASSERT_TRUE(t_.DeleteBefore(3));
  EXPECT_EQ(Read(2), "!");
}

TEST_F(ReadAheadTest, BorrowsAtMostHalfOfTheCacheAndReturnsWhatIsUnused) {
  for (const int from : {0, 10, 20}) Read(from);
  EXPECT_LE(t_.recent.bytes(), (4 << 10) - 2 * kMaxBytes);
  t_.Upkeep(0);
  t_.Upkeep(0);
  for (const int from : {30, 34, 38}) Read(from);
  CorruptFile();
  EXPECT_EQ(Read(32), "aa");
  EXPECT_EQ(Read(36), "aa");
  EXPECT_EQ(Read(40), "!");
  EXPECT_EQ(Read(2), "!");
}

TEST(SequentialRead, DoesNotReadTheBatchBeforeAgain) {
  LogFixture t;
  t.Open();
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(t.Append(BatchOf(std::string(5000, 'a'), 2)));
  t.world.RunAll();
  // Each limit is the end of the read, so nothing is read ahead.
  const size_t batch_bytes = t.Read(0, 2).value().size();
  ASSERT_TRUE(t.Read(2, 4));
  t.world.Find(std::string(kFolder) + "/00000000000000000000.log")
      ->replace(0, 2 * batch_bytes, 2 * batch_bytes, '?');
  EXPECT_EQ(t.Read(4, 6).value_or(Bytes()).size(), batch_bytes);
}

}  // namespace
}  // namespace weir::log

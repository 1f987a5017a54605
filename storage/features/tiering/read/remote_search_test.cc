// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/read/reader_fixture.h"

namespace weir::tier {
namespace {

// Timestamps that jump back and forth, epochs with gaps, and offsets that are missing.
class RemoteSearchTest : public ReaderTest {
 protected:
  RemoteSearchTest() {
    for (int64_t base = 0; base < 400; base += 20) {
      Pieces batches;
      for (int64_t offset = base; offset < base + 20 && base != 100; ++offset) {
        if (offset % 7 == 3) continue;
        const auto epoch = static_cast<int32_t>(2 + offset / 30 * 2);
        const int64_t time = offset == 45 ? 9000 : offset * 10 + offset * 37 % 500;
        batches.push_back(Batch(offset, epoch, time));
        records_.push_back({Offset(offset), WallTime{time}, LeaderEpoch(epoch)});
        epochs_.Assign(LeaderEpoch(epoch), Offset(offset));
      }
      Upload(log_, batches, base + 20);
    }
  }

  void DeleteBefore(int64_t start) {
    log_.remote.start = Offset(start);
    Publish(log_);
    std::erase_if(records_, [start](const auto& each) { return each.offset < Offset(start); });
  }
  RemoteSearch::Timed Find(WallTime at) {
    return Await<RemoteSearch::Timed>([&](auto done) { log_.reader->OffsetForTime(at, done); });
  }
  LeaderEpoch FirstEpoch() {
    return Await<Result<LeaderEpoch>>([&](auto done) { log_.reader->FindFirstEpoch(done); })
        .value();
  }

  TestLog& log_ = AddLog();
  std::vector<log::TimedOffset> records_;
  log::LeaderEpochs epochs_;
};

TEST_F(RemoteSearchTest, FindsTheFirstRecordOfATimeAboveTheLogStart) {
  for (const int64_t start : {0, 46, 233}) {
    DeleteBefore(start);
    for (WallTime at{0}; at.ms < 4700; at.ms += 53) {
      const auto first =
          std::ranges::find_if(records_, [at](const auto& each) { return each.timestamp >= at; });
      const auto expected = first == records_.end() ? std::nullopt : std::optional(*first);
      EXPECT_EQ(Find(at).value(), expected) << at << " from " << start;
    }
    EXPECT_EQ(Find(log::kLargestTime).value(),
              std::ranges::max(records_, {}, &log::TimedOffset::timestamp));
  }
}

TEST_F(RemoteSearchTest, NeedsNoRequestForATimeAfterAllRecords) {
  EXPECT_EQ(Find(WallTime{9001}).value(), std::nullopt);
  EXPECT_EQ(gets(), 0u);
}

TEST_F(RemoteSearchTest, FindsTheEndOfEachEpoch) {
  for (LeaderEpoch epoch(0); epoch < *epochs_.latest(); ++epoch) {
    EXPECT_FALSE(log_.reader->KnownEndOf(epoch));
    const auto end =
        Await<RemoteSearch::EpochEnd>([&](auto done) { log_.reader->FindEndOf(epoch, done); });
    EXPECT_EQ(end.value(), epochs_.EndOf(epoch, Offset(400))) << epoch;
    EXPECT_EQ(log_.reader->KnownEndOf(epoch).value().value(), *end);
  }
}

TEST_F(RemoteSearchTest, FindsTheEpochAtTheLogStart) {
  EXPECT_EQ(FirstEpoch(), LeaderEpoch(2));
  DeleteBefore(95);
  EXPECT_EQ(FirstEpoch(), LeaderEpoch(8));
}

TEST_F(RemoteSearchTest, FailsInsteadOfPassingOverAMissingObject) {
  bucket_.objects().erase(KeyOf(log_.keys, log_.objects[0]));
  EXPECT_EQ(Find(WallTime{0}).error().kind, Error::Kind::kNotFound);
  EXPECT_TRUE(status_.damaged.contains(KeyOf(log_.keys, log_.objects[0])));
}

}  // namespace
}  // namespace weir::tier

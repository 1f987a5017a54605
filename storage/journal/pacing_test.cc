// SPDX-License-Identifier: Apache-2.0
// When the journal begins its writes.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <memory>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "storage/journal/journal.h"
#include "storage/journal/journal_fixture.h"

namespace weir::journal {
namespace {

using std::chrono::microseconds;

class PacedJournal : public JournalFixture, public StreamEvents {
 public:
  explicit PacedJournal(Duration write_time) : JournalFixture(1, 1 << 20), write_time_(write_time) {
    options.step_bytes = options.bytes;
    Open();
    stream_ = journal->Attach(PartitionOf(1), this);
  }

  void Append() {
    last_ = stream_->Append(end_, end_ + 1, LeaderEpoch(1), {Bytes::FromString("batch")}).value();
    end_ = end_ + 1;
  }
  // Commits one record. If `is_busy`, another arrives during the write.
  void Commit(bool is_busy) {
    Append();
    world.RunOne();
    world.Advance(write_time_);
    if (is_busy) Append();
    world.RunAll();
  }
  Duration TimeUntilCommitted() {
    const Instant from = world.now;
    while (committed_ < last_ && world.now - from < kIdle) {
      world.Advance(microseconds(10));
      world.RunAll();
    }
    return world.now - from;
  }

  void OnCommitted(Ticket last) override { committed_ = last; }
  void OnSyncWanted() override {}
  void OnFailed(const Error& error) override { ADD_FAILURE() << error; }

 private:
  Duration write_time_;
  std::unique_ptr<Stream> stream_;
  Offset end_;
  Ticket last_;
  Ticket committed_;
};

TEST(Pacing, OneRecordAtATimeNeverWaits) {
  PacedJournal t(microseconds(100));
  for (int i = 0; i < 10; ++i) {
    t.Commit(/*is_busy=*/false);
    EXPECT_EQ(t.TimeUntilCommitted(), Duration(0));
  }
}

TEST(Pacing, ABusyJournalWaitsLessOnAFastDiskAndNotAtAllOnASlowOne) {
  const auto wait_after = [](int64_t write_us) {
    PacedJournal t{microseconds(write_us)};
    t.Commit(/*is_busy=*/true);
    return t.TimeUntilCommitted() / microseconds(1);
  };
  EXPECT_EQ(wait_after(50), 100);
  EXPECT_EQ(wait_after(400), 500);
  EXPECT_EQ(wait_after(2000), 0);
}

TEST(Pacing, EndsAfterAWaitInWhichNothingArrived) {
  PacedJournal t(microseconds(100));
  t.Commit(/*is_busy=*/true);
  ASSERT_GT(t.TimeUntilCommitted(), Duration(0));
  t.Commit(/*is_busy=*/false);
  EXPECT_EQ(t.TimeUntilCommitted(), Duration(0));
}

}  // namespace
}  // namespace weir::journal

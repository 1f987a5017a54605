// SPDX-License-Identifier: Apache-2.0
// A log gets back the records below its start, whatever is left of them in its first segment.
#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "common/records/marker.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

constexpr int64_t kEnd = 24;
constexpr records::ProducerLife kWriter{ProducerId(7), ProducerEpoch(0)};

Bytes TransactionalBatch() {
  records::BatchBuilder builder;
  builder.Add({0}, std::nullopt, "aborted");
  builder.SetProducer(ProducerId(7), ProducerEpoch(0), 0);
  builder.SetAttributes(records::kTransactionalBit);
  return builder.Build();
}

// Offsets 2 to 4 and 7 to 13 are aborted transactions. Each batch has one record.
std::string StampedBatch(int64_t offset) {
  Bytes batch = BatchOf("value " + std::to_string(offset));
  if (offset == 2 || offset == 7) batch = TransactionalBatch();
  if (offset == 4 || offset == 13) batch = records::BatchOf({kWriter, false, LeaderEpoch(0)}, {0});
  std::string bytes = batch.ToString();
  records::Stamp(bytes.data(), Offset(offset), LeaderEpoch(static_cast<int32_t>(1 + offset / 5)));
  return bytes;
}

std::string StampedBatches(int64_t from, int64_t to) {
  std::string bytes;
  for (int64_t offset = from; offset < to; ++offset) bytes += StampedBatch(offset);
  return bytes;
}

const std::vector<AbortedTransaction> kAborted = {
    {ProducerId(7), Offset(2), Offset(4), Offset(5)},
    {ProducerId(7), Offset(7), Offset(13), Offset(14)}};

class ShortenedLog : public LogFixture {
 public:
  // A log that was restarted at `start` has never seen what lies below it.
  ShortenedLog(int64_t start, bool was_restarted, uint64_t segment_bytes, uint64_t seed)
      : LogFixture({.roll = {.bytes = segment_bytes}}, seed,
                   seed % 2 == 0 ? Flush::kFiles : Flush::kJournal) {
    Open();
    const int64_t first = was_restarted ? start : 0;
    EXPECT_TRUE(
        Wait<Result<void>>([&](auto done) { log->Restart(Offset(first), std::move(done)); }));
    for (int64_t offset = first; offset < kEnd; ++offset) Follow(offset);
    EXPECT_TRUE(DeleteBefore(start));
  }

  void Follow(int64_t offset) {
    EXPECT_TRUE(log->AppendAsFollower(Bytes::FromString(StampedBatch(offset)), LeaderEpoch(99)));
    world.RunAll();
  }

  void StartPrepending(int64_t from, Callback<void(Result<void>)> done) {
    Prefix prefix{Offset(from), log->start(), kAborted};
    std::erase_if(prefix.aborted,
                  [&](const auto& each) { return !each.Overlaps(prefix.start, prefix.end); });
    Put(log->PrefixPath(), StampedBatches(from, prefix.end.value()));
    log->Prepend(prefix, std::move(done));
  }
  Result<void> Prepend(int64_t from) {
    return Wait<Result<void>>([&](auto done) { StartPrepending(from, std::move(done)); });
  }

  std::string Batches() {
    std::string bytes;
    for (int64_t offset = log->start().value(); offset < log->end().value(); ++offset) {
      const auto read = Read(offset, offset + 1);
      bytes += read ? read->ToString() : read.error().message;
    }
    return bytes;
  }

  void ExpectWhole(int64_t end = kEnd) {
    ASSERT_EQ(log->start(), Offset(0));
    EXPECT_EQ(Batches(), StampedBatches(0, end));
    for (int64_t offset = 0; offset < end; ++offset) {
      EXPECT_EQ(log->epochs().EpochAt(Offset(offset)).value_or(kNoLeaderEpoch).value(),
                1 + offset / 5);
    }
    EXPECT_TRUE(log->transactions().has_any());
    EXPECT_EQ(log->transactions().StableEnd(Offset(end)), Offset(end));
    const auto aborted = Wait<Result<std::vector<AbortedTransaction>>>(
        [&](auto done) { log->FindAborted(Offset(0), Offset(end), std::move(done)); });
    EXPECT_EQ(aborted.value(), kAborted);
    EXPECT_TRUE(log->damages().empty());
    EXPECT_TRUE(events.failed.empty());
  }
};

TEST(Prepend, RestoresRecordsEpochsAndAbortedTransactionsFromAnyStart) {
  for (int64_t start = 1; start <= kEnd; ++start) {
    for (uint64_t variant = 0; variant < 8; ++variant) {
      SCOPED_TRACE(testing::Message() << "start " << start << ", variant " << variant);
      ShortenedLog shortened(start, variant & 2, variant & 4 ? 300 : 1 << 20, variant);
      if (start > 6) ASSERT_EQ(shortened.Prepend(6), Result<void>());
      ASSERT_EQ(shortened.Prepend(0), Result<void>());
      shortened.ExpectWhole();
      shortened.Follow(kEnd);
      shortened.Crash();
      shortened.Open();
      shortened.ExpectWhole(kEnd + 1);
      ASSERT_TRUE(shortened.Truncate(20));
      shortened.Close();
      shortened.Open();
      shortened.ExpectWhole(20);
      if (HasFailure()) return;
    }
  }
}

TEST(Prepend, HappensWhollyOrNotAtAllAcrossACrash) {
  for (uint64_t variant = 0; variant < 16; ++variant) {
    const int64_t start = variant & 8 ? 10 : 17;
    bool is_done = false;
    for (int steps = 0; !is_done; ++steps) {
      SCOPED_TRACE(testing::Message() << "variant " << variant << ", " << steps << " steps");
      ShortenedLog shortened(start, variant & 2, variant & 4 ? 300 : 1 << 20,
                             variant + (2 * static_cast<uint64_t>(steps)));
      shortened.StartPrepending(0, [&](const Result<void>& done) {
        EXPECT_TRUE(done);
        is_done = true;
      });
      for (int i = 0; i < steps; ++i) shortened.world.RunOne();
      shortened.Crash();
      shortened.Open();
      if (!is_done && shortened.log->start() == Offset(start)) {
        EXPECT_EQ(shortened.Batches(), StampedBatches(start, kEnd));
        ASSERT_EQ(shortened.Prepend(0), Result<void>());
      }
      shortened.ExpectWhole();
      if (HasFailure()) return;
    }
  }
}

TEST(Prepend, RemembersAGapAtTheEndOfThePrefix) {
  ShortenedLog shortened(20, true, 300, 0);
  shortened.Put(shortened.log->PrefixPath(), StampedBatches(15, 18));
  ASSERT_TRUE(shortened.Wait<Result<void>>(
      [&](auto done) { shortened.log->Prepend({Offset(15), Offset(20)}, std::move(done)); }));
  shortened.Crash();
  shortened.Open();
  EXPECT_TRUE(shortened.log->may_have_gaps());
}

TEST(Prepend, RefusesRecordsThatDoNotEndAtTheStart) {
  ShortenedLog shortened(10, false, 300, 0);
  shortened.Put(shortened.log->PrefixPath(), StampedBatches(0, 8));
  const auto refused = shortened.Wait<Result<void>>(
      [&](auto done) { shortened.log->Prepend({Offset(0), Offset(8)}, std::move(done)); });
  EXPECT_EQ(refused.error().kind, Error::Kind::kInvalid);
  EXPECT_EQ(shortened.Batches(), StampedBatches(10, kEnd));
}

}  // namespace
}  // namespace weir::log

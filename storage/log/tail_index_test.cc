// SPDX-License-Identifier: Apache-2.0
// The tail index rejects corrupt offsets and leader epochs that fit between their neighbours, and
// never a batch that was acknowledged and is intact.
#include "storage/log/tail_index.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "storage/log/checkpoint.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

constexpr size_t kOffsetLowByte = sizeof(int64_t) - 1;

std::string PathOf(std::string_view name) { return std::string(kFolder) + "/" + std::string(name); }

struct Stamp {
  char offset = 0;
  char epoch = 0;
};

std::string Stamped(Stamp stamp) {
  std::string batch = BatchOf("value").ToString();
  batch.at(kOffsetLowByte) = stamp.offset;
  batch.replace(records::kLengthCountsFrom, sizeof(int32_t), {0, 0, 0, stamp.epoch});
  return batch;
}

// A follower whose batches have one record each, and no journal.
class Follower : public LogFixture {
 public:
  explicit Follower(bool flush = true, uint64_t seed = 1)
      : LogFixture({.flush = flush, .compacted = true}, seed) {
    Open();
  }
  void Receive(const std::vector<Stamp>& stamps) {
    for (const Stamp stamp : stamps) {
      ASSERT_TRUE(log->AppendAsFollower(Bytes::FromString(Stamped(stamp)), LeaderEpoch(100)));
      world.RunAll();
    }
  }
  // Kills the process, and restarts it with another offset and epoch in one batch.
  void Corrupt(size_t batch, Stamp stamp) {
    log.reset();
    const std::string bytes = Stamped(stamp);
    world.Find(PathOf(RecordsName(Offset(0))))->replace(batch * bytes.size(), bytes.size(), bytes);
    Open();
  }
  std::string Epochs() const { return testing::PrintToString(log->epochs()); }
};

TEST(TailIndex, RejectsACorruptLastBatch) {
  const std::vector<std::pair<Stamp, Stamp>> corruptions = {
      {{2, 2}, {66, 2}}, {{2, 2}, {2, 3}}, {{2, 3}, {2, 2}}, {{9, 2}, {8, 2}}, {{9, 2}, {11, 2}}};
  for (const bool flush : {false, true}) {
    for (const auto& [intact, corrupt] : corruptions) {
      SCOPED_TRACE(testing::Message() << int{corrupt.offset} << " in epoch " << int{corrupt.epoch});
      Follower t(flush);
      t.Receive({{0, 2}, {1, 2}, intact});
      t.Corrupt(2, intact);
      ASSERT_EQ(t.log->end(), Offset(intact.offset + 1));
      t.Corrupt(2, corrupt);
      EXPECT_EQ(t.log->end(), Offset(2));
      EXPECT_EQ(t.Epochs(), "2@0");
    }
  }
}

TEST(TailIndex, KeepsTheBoundaryOfAnEpochInPlace) {
  for (const Stamp corrupt : {Stamp{1, 3}, Stamp{2, 2}}) {
    Follower t;
    t.Receive({{0, 2}, {1, 2}, {2, 3}, {3, 3}});
    t.Corrupt(static_cast<size_t>(corrupt.offset), corrupt);
    EXPECT_EQ(t.log->end(), Offset(4));
    EXPECT_EQ(t.Epochs(), "2@0 3@2");
    ASSERT_EQ(t.log->damages().size(), 1U);
    EXPECT_EQ(t.log->damages().front().from, Offset(corrupt.offset));
    EXPECT_EQ(t.log->damages().front().to, Offset(corrupt.offset + 1));
  }
}

TEST(TailIndex, KeepsTheLastBatchBehindARaisedEpoch) {
  Follower t;
  t.Receive({{0, 2}, {1, 2}, {2, 2}});
  t.Corrupt(1, {1, 3});
  EXPECT_EQ(t.log->end(), Offset(3));
  ASSERT_EQ(t.log->damages().size(), 1U);
  EXPECT_EQ(t.log->damages().front().to, Offset(2));
}

TEST(TailIndex, VerifiesTheOffsetBehindACorruptBatch) {
  const size_t size = Stamped({}).size();
  // The header says where the corrupt batch ends, unless that is what is corrupt.
  for (const size_t corrupt_byte : {size - 2, records::kStampedBytes}) {
    Follower t;
    t.Receive({{0, 2}, {1, 2}, {2, 2}, {3, 2}, {4, 2}});
    t.world.Find(PathOf(RecordsName(Offset(0))))->at(size + corrupt_byte) ^= 1;
    t.Corrupt(2, {18, 2});
    EXPECT_EQ(t.log->end(), Offset(5));
    ASSERT_EQ(t.log->damages().size(), 1U);
    EXPECT_EQ(t.log->damages().front().to, Offset(3));
  }
  Follower t;
  t.Receive({{0, 2}, {1, 2}, {2, 2}});
  t.world.Find(PathOf(RecordsName(Offset(0))))->at((2 * size) - 2) ^= 1;
  t.Corrupt(2, {18, 2});
  EXPECT_EQ(t.log->end(), Offset(2));
}

TEST(TailIndex, FollowsATruncation) {
  Follower t;
  t.Receive({{0, 2}, {5, 3}, {6, 3}});
  ASSERT_TRUE(t.Truncate(1));
  t.Receive({{1, 2}, {2, 2}, {3, 2}, {4, 2}, {5, 2}});
  t.Crash();
  t.Open();
  EXPECT_EQ(t.log->end(), Offset(6));
  EXPECT_EQ(t.Epochs(), "2@0");
}

TEST(TailIndex, StillDescribesEarlierBatchesAfterARestartAndATruncation) {
  for (const bool appends : {false, true}) {
    Follower t;
    t.Receive({{0, 2}, {1, 2}, {2, 2}, {3, 2}, {4, 2}});
    t.Open();
    t.Receive({{5, 2}});
    if (appends) {
      ASSERT_TRUE(t.Truncate(4));
      t.Receive({{4, 3}});
    }
    ASSERT_TRUE(t.Truncate(2));
    t.Corrupt(1, {2, 2});
    EXPECT_EQ(t.log->end(), Offset(1));
  }
}

TEST(TailIndex, VerifiesTheBatchBeforeAGapThatWasCutOff) {
  Follower t;
  t.Receive({{0, 2}, {1, 2}, {9, 2}});
  ASSERT_TRUE(t.Truncate(2));
  t.Corrupt(1, {3, 2});
  EXPECT_EQ(t.log->end(), Offset(1));
}

TEST(TailIndex, VerifiesEveryBatchThatATornTailCanLeaveLast) {
  const std::vector<Stamp> stamps = {{0, 2}, {1, 2}, {2, 2}, {9, 2}, {10, 2}, {20, 2}, {30, 2}};
  for (size_t last = 1; last < stamps.size(); ++last) {
    for (char offset = 0; offset < 40; ++offset) {
      Follower t(/*flush=*/false);
      t.Receive(stamps);
      t.world.Find(PathOf(RecordsName(Offset(0))))->resize((last + 1) * Stamped({}).size());
      t.Corrupt(last, {offset, 2});
      const size_t kept = offset == stamps.at(last).offset ? last : last - 1;
      // The next batch can contradict one behind a gap, and recovery then truncates both.
      const bool overlaps = offset <= stamps.at(last - 1).offset && (last == 4 || last == 6);
      ASSERT_EQ(t.log->end(), Offset(stamps.at(overlaps ? kept - 1 : kept).offset + 1))
          << "batch " << last << " at offset " << int{offset};
    }
  }
}

TEST(TailIndex, VerifiesTheEpochOfABatchThatTheLogStartDivides) {
  Follower t;
  ASSERT_TRUE(t.Wait<Result<void>>([&](auto done) { t.log->Restart(Offset(1), std::move(done)); }));
  std::string batch = BatchOf("value", 2).ToString();
  batch.replace(records::kLengthCountsFrom, sizeof(int32_t), {0, 0, 0, 2});
  ASSERT_TRUE(t.log->AppendAsFollower(Bytes::FromString(batch), LeaderEpoch(2)));
  t.world.RunAll();
  t.Open();
  ASSERT_EQ(t.log->end(), Offset(2));
  t.world.Find(PathOf(RecordsName(Offset(0))))->at(records::kStampedBytes - 1) = 3;
  t.Open();
  EXPECT_EQ(t.log->end(), Offset(1));
}

TEST(TailIndex, StaysSmallWhileAFollowerCopiesManyGaps) {
  Follower t(/*flush=*/false);
  t.options.recovery_bytes = 80 << 10;
  t.Open();
  for (char offset = 0; offset < 120; offset += 2) t.Receive({{offset, 2}});
  EXPECT_LT(t.world.Find(PathOf(kTailIndexName.ToString()))->size(), 256U);
}

TEST(TailIndex, KeepsTheGapsThatRecoveryFound) {
  Follower t;
  t.Receive({{0, 2}, {4, 2}, {9, 2}, {10, 2}});
  t.Open();
  t.Receive({{11, 2}});
  t.Open();
  ASSERT_EQ(t.log->end(), Offset(12));
  // The log then ends within the gap.
  ASSERT_TRUE(t.Truncate(7));
  t.Receive({{7, 3}});
  t.Open();
  ASSERT_EQ(t.log->end(), Offset(8));
  EXPECT_TRUE(t.log->damages().empty());
}

TEST(TailIndex, CorruptionThatItFoundOutlastsAnAppendAndAnotherCrash) {
  Follower t;
  t.Receive({{0, 2}, {1, 2}, {2, 3}, {3, 3}});
  t.Corrupt(2, {2, 2});
  t.Receive({{4, 3}});
  t.Crash();
  t.Open();
  EXPECT_EQ(t.log->end(), Offset(5));
  EXPECT_EQ(t.Epochs(), "2@0 3@2");
  EXPECT_EQ(t.log->damages().size(), 1U);
}

TEST(TailIndex, IsSyncedWithTheBatchesThatItDescribes) {
  for (uint64_t seed = 1; seed <= 30; ++seed) {
    // Without `flush`, the recovery after a kill syncs them.
    for (const bool flush : {false, true}) {
      Follower t(flush, seed);
      t.Receive({{0, 2}});
      t.Close();
      t.Open();
      t.Receive({{5, 3}});
      if (!flush) t.Open();
      t.Crash();
      t.Open();
      ASSERT_EQ(t.log->end(), Offset(6)) << "seed " << seed << ", flush " << flush;
    }
  }
}

TEST(TailIndex, BatchesThatOvertookItAreATornTail) {
  Follower t(/*flush=*/false);
  t.Receive({{0, 2}});
  const std::string path = PathOf(kTailIndexName.ToString());
  const std::string older = *t.world.Find(path);
  t.Receive({{1, 3}, {2, 3}, {3, 3}});
  t.log.reset();
  t.Put(path, older);
  t.Open();
  EXPECT_EQ(t.log->end(), Offset(1));
  EXPECT_TRUE(t.log->damages().empty());
  EXPECT_FALSE(t.log->transactions().has_missed());
}

TEST(TailIndex, IsIgnoredIfItIsCorrupt) {
  const std::string path = PathOf(kTailIndexName.ToString());
  for (size_t at = 0;; ++at) {
    Follower t;
    t.Receive({{0, 2}, {5, 3}});
    t.log.reset();
    std::string& index = *t.world.Find(path);
    if (at == index.size()) break;
    index.at(at) ^= 1;
    t.Open();
    ASSERT_EQ(t.log->end(), Offset(6)) << "byte " << at;
  }
}

TEST(TailIndex, IsNotAppliedToACompactedSegmentWhenTheCheckpointIsLost) {
  Follower t;
  t.Receive({{0, 2}, {1, 2}, {2, 2}});
  t.Close();
  t.Put(PathOf(RecordsName(Offset(0))), Stamped({0, 2}) + Stamped({2, 2}));
  t.Put(PathOf(kCheckpointName), "corrupt");
  t.Open();
  EXPECT_EQ(t.log->end(), Offset(3));
}

}  // namespace
}  // namespace weir::log

// SPDX-License-Identifier: Apache-2.0
#include "storage/log/producers.h"

#include <gtest/gtest.h>

#include <map>
#include <random>

#include "common/records/marker.h"
#include "common/records/routed_batch.h"
#include "storage/log/producer_snapshot.h"
#include "storage/log/producers_model.h"

namespace weir::log {
namespace {

using records::BatchHeader;
using std::chrono::hours;

constexpr int64_t kHourMs = 60 * 60 * 1000;
constexpr Duration kDay = hours(24);

constexpr Instant At(int64_t ms) { return {ms * 1'000'000}; }

BatchHeader From(int64_t producer, int16_t epoch, int32_t sequence, int64_t offset) {
  BatchHeader header;
  header.base_offset = Offset(offset);
  header.producer_id = ProducerId(producer);
  header.producer_epoch = ProducerEpoch(epoch);
  header.base_sequence = sequence;
  header.count = 1;
  return header;
}

TEST(Producers, AreWhatTheirLogSaysWhateverBefalls) {
  for (uint64_t seed = 1; seed <= 400; ++seed) {
    ASSERT_EQ(FaultOfProducers(seed), "") << "seed " << seed;
  }
}

TEST(Producers, AreAllForgottenAtAReset) {
  Producers producers;
  producers.Apply(From(5, 0, 0, 0));
  producers.Apply(From(records::RouteProducer(LogIndex(7), 0).value(), 0, 40, 1));
  ASSERT_TRUE(producers.Judge(From(5, 0, 0, 0))->has_value());
  BatchHeader reset = *records::ParseBatch(records::ProducerResetBatch({}).view());
  reset.base_offset = Offset(2);
  producers.Apply(reset);
  EXPECT_EQ(producers.size(), 0u);
  EXPECT_FALSE(producers.Judge(From(5, 0, 0, 0))->has_value());
  EXPECT_EQ(producers.changed_end(), Offset(3));
}

TEST(Producers, OfRoutesOutlastExpiryTheBoundAndMarkers) {
  const ProducerId route = records::RouteProducer(LogIndex(7), 0);
  Producers producers;
  producers.Apply(From(route.value(), 0, 40, 0));
  producers.Apply(From(route.value(), 1, records::kNoSequence, 1));
  for (size_t id = 0; id <= Producers::kProducersMax; ++id) {
    producers.Apply(From(static_cast<int64_t>(id), 0, 0, static_cast<int64_t>(id) + 2));
  }
  producers.Forget(At(0), kDay);
  producers.Forget(At(25 * kHourMs), kDay);
  EXPECT_EQ(producers.size(), 1u);
  EXPECT_EQ(producers.LatestRouted(route, Offset(0))->source_end, Offset(40));
  producers.ForgetRoutes([](LogIndex tag) { return tag == LogIndex(7); });
  EXPECT_FALSE(producers.has_routes());
}

// The batch at the log start may yet be truncated.
TEST(Producers, OfRoutesAreInheritedAsTheyWereAtTheLogStart) {
  const ProducerId route = records::RouteProducer(LogIndex(7), 0);
  Producers producers;
  producers.Apply(From(1, 0, 0, 0));
  producers.Apply(From(route.value(), 0, 40, 1));
  producers.Apply(From(route.value(), 0, 90, 2));
  EXPECT_EQ(producers.RoutesBefore(Offset(1)).size(), 0u);
  EXPECT_EQ(producers.RoutesBefore(Offset(2)).LatestRouted(route, Offset(0))->source_end,
            Offset(40));
}

TEST(Producers, RememberTheTimestampsThatTheirSnapshotsHold) {
  Producers producers;
  BatchHeader header = From(1, 0, 0, 10);
  header.max_timestamp = {77};
  producers.Apply(header);
  EXPECT_EQ(producers.by_id().at(ProducerId(1)).timestamp, WallTime{77});
  EXPECT_EQ((**producers.Judge(header)).timestamp, WallTime{77});
  BatchHeader marker = From(1, 0, records::kNoSequence, 11);
  marker.max_timestamp = {99};
  producers.Apply(marker);
  EXPECT_EQ(producers.by_id().at(ProducerId(1)).timestamp, WallTime{99});
  EXPECT_EQ(producers.by_id().at(ProducerId(1)).last, Offset(11));
  EXPECT_EQ((**producers.Judge(header)).timestamp, WallTime{77});
}

TEST(Producers, ForgetWhoHasNotWrittenForADay) {
  Producers producers;
  producers.Forget(At(0), kDay);
  producers.Apply(From(1, 5, 40, 0));
  producers.Forget(At(1), kDay);
  for (int64_t hour = 1; hour < 24; ++hour) {
    producers.Apply(From(2, 0, static_cast<int32_t>(hour), hour));
    producers.Forget(At(hour * kHourMs), kDay);
    EXPECT_EQ(producers.size(), 2u) << hour;
  }
  producers.Forget(At(25 * kHourMs), kDay);
  EXPECT_EQ(producers.size(), 1u);
  // It may begin in any epoch, and begins anew.
  EXPECT_EQ(*producers.Judge(From(1, 3, 0, 100)), std::nullopt);
  auto judged = producers.Judge(From(1, 3, 77, 100));
  ASSERT_FALSE(judged);
  EXPECT_EQ(judged.error().code, ErrorCode::kUnknownProducerId);
  EXPECT_FALSE(producers.Judge(From(2, 0, 77, 100)));
  producers.Forget(At(100 * kHourMs), kDay);
  EXPECT_EQ(producers.size(), 0u);
}

// Old records that are copied into a log have old timestamps; their producer is at work none the
// less, and its retries are to be known.
TEST(Producers, ForgetNobodyForTheAgeOfHisRecords) {
  constexpr int64_t kNow = 1'000'000 * kHourMs;
  Producers producers;
  for (int32_t i = 0; i < 10; ++i) {
    BatchHeader header = From(1, 0, i, i);
    header.max_timestamp = {i};
    producers.Forget(At(kNow + i), kDay);
    producers.Apply(header);
  }
  producers.Forget(At(kNow + 11), kDay);
  EXPECT_TRUE((*producers.Judge(From(1, 0, 9, 99))).has_value());
}

TEST(Producers, AreForgottenNoEarlierThanTheyAreOldAndNotMuchLater) {
  for (uint64_t seed = 1; seed <= 100; ++seed) {
    std::mt19937_64 random(seed);
    Producers producers;
    std::map<ProducerId, int64_t> wrote;
    std::map<ProducerId, int32_t> sequence;
    int64_t now = 1'000'000;
    int64_t last_told = now;
    for (int64_t offset = 0; offset < 300; ++offset) {
      int64_t told_before = last_told;
      now += static_cast<int64_t>(random() % static_cast<uint64_t>(2 * kHourMs));
      producers.Forget(At(now), kDay);
      last_told = now;
      for (const auto& [id, at] : wrote) {
        bool is_known = producers.by_id().contains(id);
        if (now - at < 24 * kHourMs) EXPECT_TRUE(is_known) << seed;
        // By the next call after it was written, and a sixty-fourth of a day.
        if (now - at > 27 * kHourMs) EXPECT_FALSE(is_known) << seed << ' ' << told_before;
      }
      ProducerId id(static_cast<int64_t>(random() % 60));
      producers.Apply(From(id.value(), 0, sequence[id]++, offset));
      wrote[id] = now;
    }
  }
}

// The follower remembers what its leader has forgotten, until a batch shows it; and a leader of
// another kind, or with too many producers, lets whom it forgot begin anywhere.
TEST(Producers, LearnFromABatchThatTheirLeaderHadForgotten) {
  struct {
    const char* what;
    BatchHeader begins_anew;
  } const cases[] = {
      {"another sequence than the next", From(1, 4, 70, 9)},
      {"an older epoch", From(1, 2, 0, 9)},
      {"a newer epoch that does not begin at zero", From(1, 6, 5, 9)},
  };
  for (const auto& one : cases) {
    Producers follower;
    for (int32_t i = 0; i < 9; ++i) follower.Apply(From(1, 4, i, i));
    Producers leader;
    leader.Apply(one.begins_anew);
    follower.Apply(one.begins_anew);
    EXPECT_EQ(leader, follower) << one.what;
  }
}

// Each batch is a millisecond later than the one before it.
class CrowdedProducers : public testing::Test {
 protected:
  BatchHeader Next(int64_t producer, int32_t sequence) {
    BatchHeader header = From(producer, 0, sequence, end_);
    header.base_timestamp = header.max_timestamp = {end_++};
    return header;
  }
  BatchHeader Write(const BatchHeader& header) {
    EXPECT_EQ(OutcomeOf(header), "new");
    producers_.Apply(header);
    return header;
  }
  void WriteCrowd(int32_t batches_each) {
    for (size_t i = 0; i < Producers::kProducersMax; ++i, ++next_id_) {
      for (int32_t sequence = 0; sequence < batches_each; ++sequence) {
        Write(Next(next_id_, sequence));
      }
    }
  }
  // So many that the next eviction has no other choice.
  void WriteAhead(WallTime time) {
    for (int i = 0; i < 100; ++i) {
      BatchHeader ahead = Next(next_id_++, 0);
      ahead.max_timestamp = time;
      Write(ahead);
    }
  }
  std::string_view OutcomeOf(const BatchHeader& header) const {
    const auto judged = producers_.Judge(header, Producers::Strangers::kBeginAnywhere);
    if (!judged) return NameOf(judged.error().code);
    return *judged ? "duplicate" : "new";
  }

  Producers producers_;
  int64_t end_ = 0;
  int64_t next_id_ = 100;
};

TEST_F(CrowdedProducers, KeepAnActiveOneAmongAnyNumberThatWriteOnce) {
  Write(Next(1, 0));
  const BatchHeader retry = Write(Next(1, 1));
  WriteCrowd(1);
  WriteCrowd(1);
  EXPECT_EQ(OutcomeOf(retry), "duplicate");
  EXPECT_EQ(producers_.size(), Producers::kProducersMax + 1);
}

TEST_F(CrowdedProducers, RejectTheRetryOfAnEvictedOneAndAcceptItsNextBatch) {
  const BatchHeader first = Write(Next(1, 0));
  BatchHeader second = Write(Next(1, 1));
  WriteCrowd(2);
  EXPECT_EQ(producers_.size(), Producers::kProducersMax);
  EXPECT_EQ(OutcomeOf(first), "POLICY_VIOLATION");
  EXPECT_EQ(OutcomeOf(second), "POLICY_VIOLATION");
  second.producer_epoch = ProducerEpoch(1);
  second.base_sequence = 0;
  EXPECT_EQ(OutcomeOf(second), "POLICY_VIOLATION") << "a client may retry in a new epoch";
  EXPECT_EQ(OutcomeOf(Next(1, 2)), "new");
  EXPECT_EQ(OutcomeOf(From(next_id_, 0, 0, 0)), "new") << "a later producer may have old records";
}

TEST_F(CrowdedProducers, KeepOneWhoseClockIsAheadSoThatOthersCanWrite) {
  BatchHeader ahead = Next(50, 0);
  ahead.base_timestamp = ahead.max_timestamp = {1'000'000};
  Write(ahead);
  WriteCrowd(1);
  EXPECT_EQ(OutcomeOf(ahead), "duplicate");
  EXPECT_EQ(OutcomeOf(Next(1, 0)), "new");
}

TEST_F(CrowdedProducers, RejectThatRetryAfterARestartAndOnANewReplica) {
  const BatchHeader retry = Write(Next(1, 0));
  WriteCrowd(1);
  for (const Producers& stored : {producers_, producers_.Before(Offset(1))}) {
    ASSERT_FALSE(stored.empty());
    const auto read = DecodeProducerSnapshot(EncodeProducerSnapshot(stored, {}), Offset(end_));
    ASSERT_TRUE(read);
    producers_ = read->producers;
    EXPECT_EQ(producers_, stored);
    EXPECT_EQ(OutcomeOf(retry), "POLICY_VIOLATION");
  }
}

TEST_F(CrowdedProducers, RejectThatRetryWhereTheLeaderStampsBatches) {
  BatchHeader retry = Next(1, 0);
  retry.attributes = records::kAppendTimeBit;
  retry.base_timestamp = {kHourMs};
  Write(retry);
  WriteAhead(WallTime{2000 * kHourMs});
  WriteCrowd(1);
  retry.max_timestamp = {end_};
  EXPECT_EQ(OutcomeOf(retry), "POLICY_VIOLATION");
}

TEST_F(CrowdedProducers, LetATimestampFromTheFutureExpireWhileEvictionsGoOn) {
  WriteAhead(WallTime{1000 * kHourMs});
  WriteCrowd(1);
  for (int64_t hour = 0; hour < 24; ++hour) {
    producers_.Forget(At(hour * kHourMs), kDay);
    Write(Next(next_id_++, 0));
    EXPECT_EQ(OutcomeOf(Next(1, 0)), "POLICY_VIOLATION");
  }
  producers_.Forget(At(24 * kHourMs), kDay);
  EXPECT_EQ(OutcomeOf(Next(1, 0)), "new");
  EXPECT_EQ(OutcomeOf(From(100, 0, 0, 0)), "POLICY_VIOLATION");
}

TEST(Producers, RejectAResumableBatchOfWhichTheyHaveAPart) {
  Producers producers;
  producers.Apply(From(1, 5, 0, 0));
  const auto code_of = [&](int64_t first, int16_t end, int32_t count) {
    BatchHeader header = From(1, end, 0, first);
    header.count = count;
    const Answer<void> checked = producers.CheckNoOverlap(header);
    return checked ? ErrorCode::kNone : checked.error().code;
  };
  EXPECT_EQ(code_of(5, 9, 4), ErrorCode::kNone);
  EXPECT_EQ(code_of(4, 9, 5), ErrorCode::kDuplicateSequenceNumber);
  EXPECT_EQ(code_of(4, 9, 1), ErrorCode::kInvalidProducerEpoch);
  EXPECT_EQ(code_of(0, 5, 5), ErrorCode::kNone) << "Judge recognizes it";
}

TEST(Producers, ForgetNobodyTwice) {
  Producers producers;
  producers.Apply(From(1, 0, 0, 0));
  producers.Forget(At(0), kDay);
  producers.Forget(At(25 * kHourMs), kDay);
  EXPECT_EQ(producers.size(), 0u);
  // Back again: what was seen of it before says nothing of what it writes now.
  producers.Apply(From(1, 0, 5, 1));
  producers.Forget(At(25 * kHourMs + 1), kDay);
  producers.Forget(At(48 * kHourMs), kDay);
  EXPECT_EQ(producers.size(), 1u);
}

}  // namespace
}  // namespace weir::log

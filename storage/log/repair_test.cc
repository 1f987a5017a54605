// SPDX-License-Identifier: Apache-2.0
// A log repairs its corrupt ranges with the batches of another replica. Replica::Reads explains the
// strings.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/concat.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/task.h"
#include "common/records/batch.h"
#include "common/records/batch_builder.h"
#include "common/records/marker.h"
#include "storage/log/corruption_fixture.h"
#include "storage/log/format/identifier.h"
#include "storage/log/format/names.h"
#include "storage/log/log.h"
#include "storage/log/log_fixture.h"

namespace weir::log {
namespace {

// Its scrubber has found the corrupt batches.
class CorruptReplica : public Replica {
 public:
  explicit CorruptReplica(const std::vector<size_t>& corrupt, History batches = EvenHistory(12),
                          uint64_t seed = 1)
      : Replica(std::move(batches), SmallSegments(), Flush::kFiles, seed) {
    FillAndStop();
    for (const size_t batch : corrupt) Flip(batch);
    Open();
    Scrub();
  }

  // The batches of `history` in the range.
  Bytes Between(Offset from, Offset to) const {
    std::string batches;
    for (const std::string& batch : history) {
      const records::BatchHeader header = HeaderOf(batch);
      if (header.end_offset() > from && header.base_offset < to) batches += batch;
    }
    return Bytes::FromString(std::move(batches));
  }
  Result<void> RepairFromHistory() {
    return Repair([this](Offset from, Offset to) { return Between(from, to); });
  }
  // `outcome` is set when it has ended.
  void StartRepair(std::optional<Result<void>>* outcome) {
    log->Repair([this](Offset from, Offset to) { return Supply(Between(from, to)); },
                [outcome](Result<void> result) { *outcome = std::move(result); });
  }
  void RunSteps(uint64_t steps) {
    while (steps-- > 0) world.RunOne();
  }

 private:
  static host::Task<Result<Bytes>> Supply(Bytes batches) { co_return batches; }
};

TEST(Repair, RestoresTheSegmentsByteForByte) {
  Replica peer(EvenHistory(12), SmallSegments());
  peer.Fill();
  CorruptReplica t({0, 3, 4, 5, 7});
  EXPECT_EQ(t.Reports(), "x..xxx.x....");
  EXPECT_TRUE(t.RepairFrom(peer, /*max_bytes=*/1));
  for (const auto& [path, bytes] : peer.files()) {
    if (path.ends_with(".log")) EXPECT_EQ(t.files()[path], bytes) << path;
  }
}

TEST(Repair, AsksOnlyForWhatIsCorrupt) {
  CorruptReplica t({5});
  EXPECT_TRUE(t.Repair([&](Offset from, Offset to) {
    EXPECT_EQ(std::pair(from, to), std::pair(Offset(5), Offset(6)));
    return t.Between(from, to);
  }));
}

TEST(Repair, SkipsNothingIfTheIdentifiersAreFromBeforeACompaction) {
  Replica t(EvenHistory(8), SmallSegments());
  t.Fill();
  const std::string path = PathOf(IdentifiersName(Offset(0)));
  const std::string outdated = t.files().at(path);
  t.history.erase(t.history.begin(), t.history.begin() + 2);
  t.Put(t.log->CleanedPath(Offset(0)), t.history[0] + t.history[1]);
  ASSERT_TRUE(t.Replace({Offset(0)}));
  t.StopBy(Stop::kClean);
  t.Put(path, outdated);
  t.Open();
  EXPECT_FALSE(t.Read(3, 8));
  EXPECT_EQ(t.Reads(), "xx....");
  Replica peer(EvenHistory(8));
  peer.Fill();
  ASSERT_TRUE(t.RepairFrom(peer));
  t.history = peer.history;
  EXPECT_EQ(t.Reads(), t.intact());
}

Result<Bytes> NoOtherReplica(Offset /*from*/, Offset /*to*/) {
  return Fail(Error::Kind::kUnavailable, "there is no other replica");
}

TEST(Repair, AnOnlyReplicaDropsIdentifiersFromBeforeACompaction) {
  for (const bool is_corrupt : {false, true}) {
    LogOptions options = SmallSegments();
    options.has_other_replicas = false;
    Replica t(EvenHistory(8), options);
    t.Fill();
    const std::string path = PathOf(IdentifiersName(Offset(0)));
    const std::string outdated = t.files().at(path);
    t.history.erase(t.history.begin(), t.history.begin() + 2);
    t.Put(t.log->CleanedPath(Offset(0)), t.history[0] + t.history[1]);
    ASSERT_TRUE(t.Replace({Offset(0)}));
    t.StopBy(Stop::kClean);
    t.Put(path, outdated);
    if (is_corrupt) t.Flip(1);
    t.Open();
    EXPECT_FALSE(t.Read(3, 8));
    EXPECT_EQ(t.Repair(NoOtherReplica).has_value(), !is_corrupt);
    EXPECT_EQ(t.Reads(), is_corrupt ? "xx...." : "......");
  }
}

TEST(Repair, TakesWhatTheJournalHasAlsoBehindWhatItLacks) {
  History history = EvenHistory(5);
  history[1] = BatchAt(1, 2, std::string(kLargeBytes, 'v'));
  Replica t(history, {}, Flush::kJournal);
  t.Fill();
  for (const size_t batch : {1, 2, 4}) t.Flip(batch);
  ASSERT_EQ(t.Reads(), ".xx.x");
  EXPECT_FALSE(t.Repair(NoOtherReplica));
  EXPECT_EQ(t.Reads(), ".x...");
}

TEST(Repair, AReopenedLogTakesFromTheJournalWhatItWouldCut) {
  for (const size_t batch : {1, 3}) {
    for (const size_t byte : {kOffsetByte, kLengthByte - 1, kRecordByte}) {
      SCOPED_TRACE(testing::Message() << "batch " << batch << ", byte " << byte);
      Replica t(EvenHistory(4), {}, Flush::kJournal);
      t.Fill();
      t.Flip(batch, byte, 7);
      t.log.reset();
      const InDirectory in{.journal = t.journal.get(), .partition = t.id, .has_page_cache = true};
      t.log = t.Wait<Result<std::unique_ptr<Log>>>([&](auto done) {
                 OpenLog(t.world.host(), kFolder, t.options, &t.events, in, std::move(done));
               }).value();
      EXPECT_EQ(t.Reads(), "....");
    }
  }
}

TEST(Repair, KeepsTheJournalsCopiesWhileABusySegmentCloses) {
  for (uint64_t steps = 0; steps < 100; ++steps) {
    SCOPED_TRACE(steps);
    Replica t(EvenHistory(6), {}, Flush::kJournal);
    t.Fill(3);
    t.Flip(1);
    ASSERT_EQ(t.Reads(), ".x.---");
    t.log->Repair(
        [](Offset from, Offset to) -> host::Task<Result<Bytes>> {
          co_return NoOtherReplica(from, to);
        },
        [](const Result<void>&) {});
    for (uint64_t step = 0; step < steps; ++step) t.world.RunOne();
    t.Fill();
    ASSERT_TRUE(t.Repair(NoOtherReplica));
    ASSERT_EQ(t.Reads(), t.intact());
  }
}

TEST(Repair, DoesNotTakeATruncatedBatchFromTheJournal) {
  Replica t(EvenHistory(3), {}, Flush::kJournal);
  t.Fill();
  ASSERT_TRUE(t.Truncate(1));
  t.history[1] = BatchAt(1, 2, std::string(kLargeBytes, 'w'));
  t.Fill();
  t.Flip(1);
  ASSERT_EQ(t.Reads(), ".x.");
  EXPECT_FALSE(t.Repair(NoOtherReplica));
  EXPECT_EQ(t.Reads(), ".x.");
}

TEST(Repair, WorksInTheActiveSegmentWhileAppendsGoOn) {
  for (uint64_t steps = 0; steps < 150; steps += 3) {
    SCOPED_TRACE(steps);
    CorruptReplica t({8}, EvenHistory(10));
    t.history = EvenHistory(11);
    std::optional<Result<void>> outcome;
    t.StartRepair(&outcome);
    t.RunSteps(steps);
    t.Fill();
    ASSERT_TRUE(outcome);
    // A segment that is being written closes with its next batch.
    if (!*outcome) ASSERT_TRUE(t.RepairFromHistory());
    ASSERT_EQ(t.Reads(), t.intact());
    t.ExpectHeals();
  }
}

TEST(Repair, TakesWhatADifferentlyCompactedReplicaHas) {
  History more = EvenHistory(12, 8);
  more[5] = Stamped(BatchOf("all three records", 3), 40, 6);
  History fewer = more;
  fewer[5] = Stamped(
      records::AssembleBatch({.last_offset_delta = 2, .max_timestamp = {0}, .count = 0}, ""), 40,
      6);
  fewer.erase(fewer.begin() + 6);
  for (const auto& [own, other] : {std::pair(more, fewer), std::pair(fewer, more)}) {
    Replica t(own, SmallSegments());
    t.FillAndStop();
    t.ZeroHeader(5);
    t.ZeroHeader(6);
    t.Open();
    t.Scrub();
    Replica peer(other);
    peer.Fill();
    ASSERT_TRUE(t.RepairFrom(peer));
    // Only the corrupt batches change, so one that its own compaction has removed stays away.
    t.history = fewer;
    t.history[5] = other[5];
    EXPECT_EQ(t.Reads(), t.intact());
    t.ExpectHeals();
  }
}

TEST(Repair, NoticesASegmentFromBeforeItsCompaction) {
  CorruptReplica t({});
  const std::string path = PathOf(RecordsName(Offset(0)));
  const std::string before = *t.world.Find(path);
  t.history.erase(t.history.begin() + 1, t.history.begin() + 3);
  t.Put(t.log->CleanedPath(Offset(0)), t.history[0] + t.history[1]);
  ASSERT_TRUE(t.Replace({Offset(0)}));
  t.Close();
  t.Put(path, before);
  t.Open();
  EXPECT_EQ(t.Reads(), ".x........");
  t.ExpectHeals();
}

TEST(Repair, NeedsNothingFromBelowTheLogStart) {
  History history = EvenHistory(12, 3);
  history[2] = Stamped(BatchOf("", 3), 6, 2);
  for (const int64_t start : {6, 7}) {
    CorruptReplica t({0, 2}, history);
    Replica peer(history);
    peer.Fill();
    ASSERT_TRUE(peer.DeleteBefore(start));
    ASSERT_TRUE(t.DeleteBefore(start));
    EXPECT_EQ(t.Reads(), "__x.........");
    ASSERT_TRUE(t.RepairFrom(peer));
    t.Crash();
    t.Open();
    t.Scrub();
    EXPECT_EQ(t.Reads(), "__..........");
    EXPECT_TRUE(t.log->damages().empty());
  }
}

TEST(Repair, IsNotNeededOnceTheRangeIsDeletedOrTruncated) {
  CorruptReplica t({1, 10});
  ASSERT_TRUE(t.DeleteBefore(2));
  ASSERT_TRUE(t.Truncate(10));
  t.Close();
  t.Open();
  t.Scrub();
  EXPECT_TRUE(t.log->damages().empty());
  EXPECT_EQ(t.Reads(), "__........--");
}

TEST(Repair, TakesWhatItCanGetAndKeepsReportingTheRest) {
  for (size_t lost = 4; lost < 7; ++lost) {
    SCOPED_TRACE(lost);
    CorruptReplica t({1, 4, 5, 6, 9});
    CorruptReplica peer({lost});
    EXPECT_FALSE(t.RepairFrom(peer));
    const std::string expected = t.intact().replace(lost, 1, "x");
    EXPECT_EQ(t.Reports(), expected);
    const std::string segment = peer.PlaceOf(7).path;
    EXPECT_EQ(*t.world.Find(segment), *peer.world.Find(segment)) << "the corrupt bytes stay";
    t.Crash();
    t.Open();
    EXPECT_EQ(t.Reports(), expected);
    EXPECT_EQ(t.Reads(), expected);
    t.ExpectHeals();
  }
}

TEST(Repair, HandlesBatchesThatAreLargerThanItsBuffer) {
  History history;
  for (int i = 0; i < 4; ++i) history.push_back(BatchAt(i, 1, std::string(1'200'000, 'v')));
  Replica t(history);
  t.FillAndStop();
  t.Flip(1);
  t.Flip(2);
  t.Open();
  t.Scrub();
  EXPECT_FALSE(t.Repair([&](Offset from, Offset) -> Result<Bytes> {
    if (from == Offset(1)) return Fail(Error::Kind::kCorrupt, "it is corrupt here too");
    return Bytes::FromString(history[2]);
  }));
  EXPECT_EQ(t.Reads(), ".x..");
  t.ExpectHeals();
}

TEST(Repair, KeepsTheTimestampsOfASegmentWhoseIndexesAreRebuiltWhileItIsCorrupt) {
  CorruptReplica t({3});
  t.Close();
  t.Put(PathOf(TimeIndexName(Offset(0))), "corrupt index");
  t.Open();
  EXPECT_EQ(t.Reads(), "...x........");
  EXPECT_EQ(t.log->ClosedSegments().front().largest_timestamp, WallTime{3});
  t.ExpectHeals();
  EXPECT_EQ(t.OffsetForTime(3), (TimedOffset{Offset(3), {3}, LeaderEpoch(2)}));
}

TEST(Repair, WritesNothingWhileNoReplicaAnswersAndIsRememberedAcrossACrash) {
  CorruptReplica t({1, 5});
  const auto offline = [](Offset, Offset) { return Fail(Error::Kind::kUnavailable, "offline"); };
  EXPECT_FALSE(t.Repair(offline));
  const int writes = t.world.writes;
  EXPECT_FALSE(t.Repair(offline));
  EXPECT_EQ(t.world.writes, writes);
  t.Crash();
  t.Open();
  EXPECT_EQ(t.Reports(), ".x...x......");
}

TEST(Repair, RefusesBatchesThatDoNotFit) {
  const History history = EvenHistory(12);
  std::string flipped = history[6];
  flipped[kRecordByte] ^= 1;
  const std::vector<std::pair<const char*, std::string>> offers = {
      {"an earlier batch", history[5]},
      {"a later batch", history[7]},
      {"too many", history[6] + history[7]},
      {"one twice", history[6] + history[6]},
      {"too many offsets", Stamped(BatchOf("", 2), 6, 6)},
      {"an earlier epoch", BatchAt(6, 2, "")},
      {"a later epoch", BatchAt(6, 7, "")},
      {"a corrupt batch", flipped},
      {"a part", history[6].substr(0, 80)},
  };
  for (const auto& [name, offer] : offers) {
    SCOPED_TRACE(name);
    CorruptReplica t({6});
    EXPECT_FALSE(t.Repair([&](Offset, Offset) { return Bytes::FromString(offer); }));
    EXPECT_EQ(t.Reports(), "......x.....");
    t.ExpectHeals();
  }
}

TEST(Repair, TakesABatchWithoutRecordsForOffsetsThatAreGivenUp) {
  const auto placeholder = [](Offset from, Offset to, LeaderEpoch epoch) {
    const auto delta = static_cast<int32_t>(to - from - 1);
    const Bytes batch = records::AssembleBatch({.last_offset_delta = delta, .count = 0}, "");
    return Stamped(batch, from.value(), epoch.value());
  };
  for (const auto& [first, count] : {std::pair(1, 1), {1, 2}, {5, 3}, {11, 1}}) {
    for (const bool has_identifiers : {true, false}) {
      SCOPED_TRACE(Concat(count, " from ", first, has_identifiers ? "" : " without identifiers"));
      Replica t(EvenHistory(12), SmallSegments());
      t.FillAndStop();
      for (int i = 0; i < count; ++i) t.ZeroHeader(first + i);
      if (!has_identifiers) t.Put(PathOf(IdentifiersName(Offset(first / 4 * 4))), "");
      t.Open();
      t.Scrub();
      const auto intact_count = std::ranges::count(t.Reports(), '.');
      ASSERT_TRUE(t.Repair([&](Offset from, Offset to) {
        return Bytes::FromString(placeholder(from, to, t.log->epochs().EpochAt(from).value()));
      }));
      t.Crash();
      t.Open();
      t.Scrub();
      EXPECT_TRUE(t.log->damages().empty());
      EXPECT_EQ(HeaderOf(t.Read(first, 12).value().view()).count, 0);
      EXPECT_EQ(std::ssize(t.Records()), intact_count);
      EXPECT_EQ(t.log->end(), Offset(12));
    }
  }
}

TEST(Repair, MayCrashAtAnyStep) {
  for (const int64_t step : {1, 8}) {
    std::optional<Result<void>> outcome;
    for (uint64_t steps = 0; !outcome; ++steps) {
      SCOPED_TRACE(Concat("offsets ", step, " apart, and ", steps, " steps"));
      CorruptReplica t({5, 6, 10}, EvenHistory(12, step), steps);
      t.StartRepair(&outcome);
      t.RunSteps(steps);
      t.Crash();
      ASSERT_NO_FATAL_FAILURE(t.Open());
      std::string reads = t.Reads();
      for (const size_t batch : {5U, 6U, 10U}) {
        if (reads[batch] == 'x' && !outcome) reads[batch] = '.';
      }
      ASSERT_EQ(reads, t.intact());
      t.ExpectHeals();
    }
  }
}

TEST(Repair, GivesWayToATruncationOrADeletionAtAnyStep) {
  for (uint64_t steps = 0; steps < 160; ++steps) {
    SCOPED_TRACE(steps);
    CorruptReplica t({5});
    std::optional<Result<void>> outcome;
    t.StartRepair(&outcome);
    t.RunSteps(steps / 2);
    const bool truncates = steps % 2 == 0;
    ASSERT_TRUE(truncates ? t.Truncate(5) : t.DeleteBefore(8));
    ASSERT_TRUE(outcome);
    EXPECT_TRUE(t.events.failed.empty());
    EXPECT_TRUE(t.log->damages().empty());
    EXPECT_EQ(t.Reads(), truncates ? ".....-------" : "________....");
    for (const auto& [path, bytes] : t.files()) {
      EXPECT_FALSE(path.ends_with(".mended") || path.ends_with(".swap")) << path;
    }
  }
}

TEST(Repair, WaitsForSpaceForTheSegmentAndItsIdentifiers) {
  CorruptReplica t({5});
  t.world.free_bytes = (4 * (100 + IdentifierCodec::kSlotBytes) * 3 / 2) - 1;
  const auto refused = t.RepairFromHistory();
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().kind, Error::Kind::kFull);
  ++t.world.free_bytes;
  EXPECT_TRUE(t.RepairFromHistory());
}

TEST(Repair, CanBeRetriedAfterAFullDisk) {
  for (size_t room = 0; room < 1500; room += 50) {
    SCOPED_TRACE(room);
    CorruptReplica t({5});
    t.world.capacity = t.world.TotalSize() + room;
    if (t.RepairFromHistory()) EXPECT_EQ(t.Reads(), t.intact());
    t.world.capacity.reset();
    t.Open();
    t.Scrub();
    t.ExpectHeals();
  }
}

TEST(Repair, RestoresATimestampThatRecoveryCouldNotRead) {
  History history = EvenHistory(4);
  records::BatchBuilder builder;
  builder.Add({50}, std::nullopt, std::string(32, 'v'));
  history[1] = Stamped(builder.Build(), 1, 2);
  for (const int64_t now_ms : {30, 60}) {
    Replica t(history);
    t.FillAndStop(Stop::kKill);
    t.Open();
    t.Crash();
    t.Flip(1);
    t.world.wall_now = {now_ms};
    t.Open();
    // Otherwise retention could delete it early.
    EXPECT_GE(t.log->SuffixFrom(Offset(0)).first.largest.ms, now_ms);
    t.ExpectHeals();
    EXPECT_EQ(t.OffsetForTime(40), (TimedOffset{Offset(1), {50}, LeaderEpoch(2)}));
  }
}

// The first batch is its producer's only one, and is corrupt when a truncation rebuilds their
// state.
class MissedProducer : public CorruptReplica {
 public:
  explicit MissedProducer(int16_t attributes) : CorruptReplica({0}, HistoryOf(attributes)) {
    EXPECT_TRUE(Truncate(3));
  }

  Answer<Appended> Retry() { return Append(Bytes::FromString(history[0])); }

 private:
  static History HistoryOf(int16_t attributes) {
    History batches;
    for (int64_t i = 0; i < 4; ++i) {
      records::BatchBuilder builder;
      builder.Add({1}, std::nullopt, "value");
      builder.SetProducer(ProducerId(i), ProducerEpoch(0), 0);
      if (i == 0) builder.SetAttributes(attributes);
      batches.push_back(Stamped(builder.Build(), i, 1));
    }
    return batches;
  }
};

TEST(CorruptSnapshot, IsNotBelievedIfItIsAnotherPartitions) {
  LogFixture t;
  t.Open();
  auto other = t.Wait<Result<std::unique_ptr<Log>>>(
      [&](auto done) { OpenLog(t.world.host(), "topics/t-1", {}, &t.events, std::move(done)); });
  ASSERT_TRUE(other) << other.error();
  ASSERT_TRUE(t.Append(BatchFrom(1, 0, 0)));
  ASSERT_TRUE((*other)->AppendAsLeader(BatchFrom(2, 0, 0), LeaderEpoch(1), Origin::kClient, {0}));
  t.world.RunAll();
  t.Close();
  t.log = *std::move(other);
  t.Close();
  const std::string name = SnapshotName(Offset(1));
  const std::string* snapshot = t.world.Find("topics/t-1/" + name);
  ASSERT_NE(snapshot, nullptr);
  t.Put(PathOf(name), *snapshot);
  ASSERT_NO_FATAL_FAILURE(t.Open());
  const auto retried = t.Append(BatchFrom(1, 0, 0));
  EXPECT_TRUE(retried && retried->duplicate);
}

TEST(Repair, DoesNotLetARetryOfTheRepairedBatchBeStoredAgain) {
  MissedProducer t(0);
  t.Close();
  t.Open();
  ASSERT_TRUE(t.RepairFromHistory());
  EXPECT_FALSE(t.Retry());
  t.Crash();
  t.Open();
  EXPECT_TRUE(t.Retry().value().duplicate);
}

TEST(Repair, RestoresTheProducersOfAFileThatIsPutBack) {
  MissedProducer t(0);
  t.Close();
  t.Edit(PathOf(RecordsName(Offset(0))), [](std::string& bytes) { bytes.at(kRecordByte) ^= 1; });
  t.Open();
  ASSERT_TRUE(t.RepairFromAny({}));
  t.Upkeep(3);
  t.Open();
  const auto retried = t.Retry();
  EXPECT_TRUE(retried && retried->duplicate);
}

TEST(Repair, KeepsTheTransactionOfTheRepairedBatchOpen) {
  MissedProducer t(records::kTransactionalBit);
  ASSERT_TRUE(t.RepairFromHistory());
  EXPECT_EQ(t.log->transactions().StableEnd(Offset(3)), Offset(0));
  t.Upkeep(3);
  t.Open();
  EXPECT_NE(t.log->transactions().OpenOf(ProducerId(0)), nullptr);
}

}  // namespace
}  // namespace weir::log

// SPDX-License-Identifier: Apache-2.0
// What a log serves and reports when it opens with corrupt files. Replica::Reads explains the
// strings.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/concat.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/base/uuid.h"
#include "common/records/batch.h"
#include "common/records/batch_builder.h"
#include "common/records/marker.h"
#include "storage/log/checkpoint.h"
#include "storage/log/corruption_fixture.h"
#include "storage/log/format/epoch_checkpoint.h"
#include "storage/log/format/identifier.h"
#include "storage/log/format/names.h"
#include "storage/log/format/partition_metadata.h"
#include "storage/log/log.h"
#include "storage/log/log_fixture.h"
#include "storage/log/producers.h"

namespace weir::log {
namespace {

// A batch for each letter: 's' goes through the journal, and 'L' bypasses it.
History SizedHistory(std::string_view sizes) {
  History history;
  for (const char size : sizes) {
    const auto offset = static_cast<int64_t>(history.size());
    history.push_back(BatchAt(offset, 1, std::string(size == 'L' ? kLargeBytes : 32, 'v')));
  }
  return history;
}

TEST(RecoveryTable, KeepsIntactBatches) {
  for (const Flush flush : {Flush::kFiles, Flush::kJournal}) {
    Replica t(EvenHistory(8), {}, flush);
    t.FillAndStop(Stop::kPowerFailure);
    t.Open();
    EXPECT_EQ(t.Reads(), "........");
    // Without a journal, nothing confirms the batches whose identifiers were still buffered.
    EXPECT_EQ(t.log->is_end_unverified(), flush == Flush::kFiles);
  }
}

TEST(RecoveryTable, RestoresBatchesFromTheJournal) {
  Replica t(SizedHistory("ssLss"), {}, Flush::kJournal);
  t.FillAndStop(Stop::kKill);
  t.ZeroHeader(1);
  t.Flip(4);
  t.Open();
  EXPECT_EQ(t.Reads(), ".....");
}

TEST(RecoveryTable, ReportsABatchThatOnlyBypassedTheJournal) {
  Replica t(SizedHistory("sLLLs"), {}, Flush::kJournal);
  t.FillAndStop(Stop::kKill);
  t.ZeroHeader(2);
  t.Open();
  EXPECT_EQ(t.Reports(), "..x..");
  EXPECT_EQ(t.Reads(), "..x..");
  t.ExpectHeals();
}

TEST(RecoveryTable, ReportsABatchWhoseCopyInTheJournalIsCorruptToo) {
  Replica t(EvenHistory(5), {}, Flush::kJournal);
  t.FillAndStop(Stop::kKill);
  t.Edit("journal", [&](std::string& bytes) { bytes.at(bytes.find(t.history[2]) + 70) ^= 1; });
  t.Flip(2);
  t.Open();
  EXPECT_EQ(t.Reports(), "..x..");
  t.ExpectHeals();
}

TEST(RecoveryTable, ReportsBatchesThatAnEarlierRecoveryHasSynced) {
  Replica t(EvenHistory(5));
  t.FillAndStop(Stop::kKill);
  t.Open();
  t.Crash();
  t.ZeroHeader(1);
  t.Flip(4);
  t.Open();
  EXPECT_EQ(t.Reports(), ".x..x");
  t.ExpectHeals();
}

TEST(RecoveryTable, EndsTheLogAtABatchThatMayBeTorn) {
  // The batch begins a leader epoch, so its identifier was written before it.
  Replica t(EvenHistory(6));
  t.FillAndStop(Stop::kKill);
  t.Shorten(5, 80);
  t.Open();
  EXPECT_EQ(t.Reads(), ".....-");
  EXPECT_TRUE(t.log->damages().empty());
  EXPECT_TRUE(t.log->is_end_unverified());
  t.ExpectHeals();
}

TEST(RecoveryTable, EndsTheLogAtALastBatchThatTheJournalHasNotHeardOf) {
  Replica t(SizedHistory("sLsL"), {}, Flush::kJournal);
  t.FillAndStop(Stop::kKill);
  t.Flip(1);
  t.Flip(3);
  t.Open();
  EXPECT_EQ(t.Reads(), ".x.-");
  EXPECT_TRUE(t.log->is_end_unverified());
  t.ExpectHeals();
}

TEST(RecoveryTable, KeepsTheBatchesBehindACorruptOneIfTheJournalIsLost) {
  for (const bool is_missing : {false, true}) {
    Replica t(SizedHistory("sLLs"), {}, Flush::kJournal);
    t.FillAndStop(Stop::kKill);
    t.Flip(1);
    is_missing ? t.Remove("journal") : t.Put("journal", "corrupt");
    ASSERT_TRUE(t.OpenAfter(Stop::kKill));
    EXPECT_EQ(t.Reads(), ".x..");
    t.ExpectHeals();
  }
}

// Its process was killed, so the files have all that it acknowledged.
class KilledCacheReplica : public Replica {
 public:
  KilledCacheReplica() : Replica(EvenHistory(5), {.flush = false}, Flush::kJournal) {
    Open();
    for (const std::string& batch : history) {
      EXPECT_TRUE(log->AppendAsFollower(Bytes::FromString(batch), HeaderOf(batch).leader_epoch));
      world.RunAll();
    }
    StopBy(Stop::kKill);
  }
};

TEST(CacheLog, KeepsTheBatchesBehindACorruptOne) {
  KilledCacheReplica t;
  t.Flip(2);
  ASSERT_TRUE(t.OpenAfter(Stop::kKill));
  EXPECT_EQ(t.Reports(), "..x..");
  EXPECT_EQ(t.Reads(), "..x..");
}

TEST(CacheLog, RecognizesAnotherPartitionsBatchOnceUpkeepHasRun) {
  Replica t(EvenHistory(3), {.flush = false}, Flush::kJournal);
  t.Open();
  for (const std::string& batch : t.history) {
    ASSERT_TRUE(t.log->AppendAsFollower(Bytes::FromString(batch), HeaderOf(batch).leader_epoch));
    t.world.RunAll();
  }
  t.Upkeep(0);
  t.StopBy(Stop::kKill);
  const Place place = t.PlaceOf(1);
  const std::string foreign = BatchAt(1, 2, std::string(32, 'w'));
  t.Edit(place.path, [&](std::string& bytes) { bytes.replace(place.position, 100, foreign); });
  ASSERT_TRUE(t.OpenAfter(Stop::kKill));
  EXPECT_EQ(t.Reads(), ".x.");
}

TEST(CacheLog, SuspectsALossIfItCannotFindTheNextBatch) {
  KilledCacheReplica t;
  t.ZeroHeader(2);
  ASSERT_TRUE(t.OpenAfter(Stop::kKill));
  EXPECT_EQ(t.Reads(), "..---");
  EXPECT_TRUE(t.log->may_lack_end());
  EXPECT_NE(t.world.Find(PathOf("weir-set-aside-2")), nullptr);
}

TEST(CacheLog, SuspectsALossWhicheverBitOfALengthIsFlipped) {
  for (const size_t batch : {2, 4}) {
    for (unsigned bit = 0; bit < 32; ++bit) {
      KilledCacheReplica t;
      t.Flip(batch, kLengthByte - (bit / 8), bit % 8);
      ASSERT_TRUE(t.OpenAfter(Stop::kKill));
      EXPECT_TRUE(t.log->may_lack_end() || !t.log->damages().empty()) << batch << " " << bit;
    }
  }
}

TEST(CacheLog, SuspectsALossIfItIsShorterThanItsCheckpoint) {
  KilledCacheReplica t;
  ASSERT_TRUE(t.OpenAfter(Stop::kKill));
  t.StopBy(Stop::kClean);
  t.Shorten(3);
  ASSERT_TRUE(t.OpenAfter(Stop::kKill));
  EXPECT_EQ(t.Reads(), "...xx");
  EXPECT_TRUE(t.log->may_lack_end());
}

TEST(CacheLog, SuspectsNothingAfterAnInterruptedWrite) {
  for (const size_t written : {10, 80}) {
    KilledCacheReplica t;
    t.Shorten(4, written);
    ASSERT_TRUE(t.OpenAfter(Stop::kKill));
    EXPECT_EQ(t.Reads(), "....-");
    EXPECT_FALSE(t.log->may_lack_end());
  }
}

TEST(CacheLog, EndsAtAHoleThatAPowerFailureMayHaveLeft) {
  KilledCacheReplica t;
  t.Flip(2);
  ASSERT_TRUE(t.OpenAfter(Stop::kPowerFailure));
  EXPECT_EQ(t.Reads(), "..---");
}

TEST(CacheLog, ForgetsCorruptionInWhatAPowerFailureHasTaken) {
  Replica t(EvenHistory(8), {.flush = false}, Flush::kJournal);
  t.Open();
  const auto append = [&](size_t from, size_t to) {
    for (size_t i = from; i < to; ++i) {
      ASSERT_TRUE(t.log->AppendAsFollower(Bytes::FromString(t.history[i]), LeaderEpoch(9)));
    }
    t.world.RunAll();
  };
  append(0, 2);
  t.StopBy(Stop::kClean);
  Files synced = t.files();
  t.Open();
  append(2, 8);
  t.Flip(5);
  ASSERT_FALSE(t.Read(5, 6));
  // A repair saves what is corrupt.
  EXPECT_FALSE(t.RepairFromAny({}));
  synced[PathOf(kCheckpointName)] = t.files().at(PathOf(kCheckpointName));
  t.StopBy(Stop::kPowerFailure);
  t.Load(synced);
  ASSERT_TRUE(t.OpenAfter(Stop::kPowerFailure));
  EXPECT_TRUE(t.log->damages().empty());
  append(2, 8);
  EXPECT_EQ(t.Reads(), t.intact());
}

TEST(Recovery, StillReportsARangeAfterAnAppendAndAnotherCrash) {
  Replica t(SizedHistory("sLss"), {}, Flush::kJournal);
  t.Fill(3);
  t.StopBy(Stop::kKill);
  t.Flip(1);
  t.FillAndStop(Stop::kPowerFailure);
  t.Open();
  EXPECT_EQ(t.Reports(), ".x..");
}

TEST(Recovery, MayCrashAtAnyStep) {
  bool has_opened = false;
  for (uint64_t steps = 1; !has_opened; ++steps) {
    SCOPED_TRACE(steps);
    Replica t(SizedHistory("ssLLsLLs"), {}, Flush::kJournal, steps);
    t.FillAndStop(Stop::kKill);
    t.Flip(1);
    t.ZeroHeader(2);
    t.Shorten(5);
    t.StartOpening([&](const auto&) { has_opened = true; });
    for (uint64_t i = 0; i < steps; ++i) t.world.RunOne();
    t.Crash();
    ASSERT_NO_FATAL_FAILURE(t.Open());
    ASSERT_EQ(t.Reads(), "..x..xx.");
    t.ExpectHeals();
  }
}

// The checksum of a batch covers none of these fields.
void ExpectEachFlipInAHeaderCostsOneBatch(bool compacted, Stop stop) {
  for (const size_t batch : {0U, 2U, 5U, 6U, 7U}) {
    for (size_t bit = 0; bit < 8 * records::kStampedBytes; bit += bit % 32 >= 24 ? 1 : 8) {
      SCOPED_TRACE(Concat("bit ", bit, " of batch ", batch));
      Replica t(EvenHistory(8, compacted ? 8 : 1), {.compacted = compacted}, Flush::kJournal);
      t.FillAndStop(stop);
      t.Flip(batch, bit / 8, bit % 8);
      t.Open();
      std::string expected = t.intact();
      if (stop == Stop::kClean) expected[batch] = 'x';
      ASSERT_EQ(t.Reads(), expected);
      const auto found = t.Wait<Result<std::optional<TimedOffset>>>([&](auto done) {
        t.log->OffsetForTime(HeaderOf(t.history[batch]).max_timestamp, t.log->end(),
                             std::move(done));
      });
      if (found) ASSERT_EQ(found->value().offset, HeaderOf(t.history[batch]).base_offset);
    }
  }
}

TEST(CorruptHeader, NeverMovesABatchOfAnOrdinaryLog) {
  ExpectEachFlipInAHeaderCostsOneBatch(false, Stop::kKill);
  ExpectEachFlipInAHeaderCostsOneBatch(false, Stop::kClean);
}

TEST(CorruptHeader, NeverMovesABatchIntoAGapOfACompactedLog) {
  ExpectEachFlipInAHeaderCostsOneBatch(true, Stop::kKill);
  ExpectEachFlipInAHeaderCostsOneBatch(true, Stop::kClean);
}

TEST(CorruptHeader, EndsTheLogIfNothingHasIdentifiedItsBatchYet) {
  for (const bool compacted : {false, true}) {
    for (const size_t byte : {kOffsetByte, kLengthByte, kEpochByte}) {
      for (const unsigned bit : {0U, 1U, 4U}) {
        Replica t(EvenHistory(4), {.compacted = compacted});
        t.FillAndStop(Stop::kKill);
        t.Flip(3, byte, bit);
        t.Open();
        EXPECT_EQ(t.Reads(), "...-") << compacted << " " << byte << " " << bit;
        EXPECT_EQ(t.log->epochs().latest(), LeaderEpoch(2));
        EXPECT_TRUE(t.log->is_end_unverified());
      }
    }
  }
}

TEST(CorruptHeader, IsNotBelievedIfItsIdentifierIsLostAndAnotherReplicaHasTheBatch) {
  for (const bool compacted : {false, true}) {
    for (const size_t byte : {kOffsetByte, kEpochByte}) {
      Replica t(EvenHistory(7), {.has_other_replicas = true, .compacted = compacted});
      t.FillAndStop(Stop::kKill);
      t.history.push_back(BatchAt(7, 6, "last"));
      t.FillAndStop(Stop::kKill);
      t.Flip(7, byte, 4);
      t.Remove(PathOf(IdentifiersName(Offset(0))));
      t.Open();
      EXPECT_EQ(t.Reads(), ".......-") << compacted << " " << byte;
      t.ExpectHeals();
    }
  }
}

TEST(LostIdentifiers, CostAnOnlyReplicaNoBatch) {
  Replica t(EvenHistory(6));
  t.FillAndStop(Stop::kKill);
  t.Remove(PathOf(IdentifiersName(Offset(0))));
  t.Open();
  EXPECT_EQ(t.Reads(), t.intact());
}

TEST(CorruptMarker, HoldsBackTheLastStableOffsetWhenTransactionsAreRebuilt) {
  History history;
  for (int32_t i = 0; i < 4; ++i) {
    records::BatchBuilder builder;
    builder.Add({1}, std::nullopt, "value");
    builder.SetProducer(ProducerId(1), ProducerEpoch(0), i);
    builder.SetAttributes(records::kTransactionalBit);
    history.push_back(Stamped(builder.Build(), 2L * i, 1));
    const Bytes marker = records::BatchOf({{ProducerId(1), ProducerEpoch(0)}, i == 0}, {1});
    history.push_back(Stamped(marker, (2L * i) + 1, 1));
  }
  for (const bool truncates : {false, true}) {
    Replica t(history);
    t.FillAndStop();
    t.Flip(1);
    if (!truncates) t.Put(PathOf(SnapshotName(Offset(8))), "corrupt");
    t.Open();
    if (truncates) ASSERT_TRUE(t.Truncate(6));
    EXPECT_EQ(t.log->transactions().StableEnd(Offset(6)), Offset(0));
    EXPECT_EQ(t.Reports().substr(0, 6), ".x....");
  }
}

TEST(BatchInARecord, IsNeverTakenForABatchOfTheLog) {
  History history = SizedHistory("sLLs");
  history[1] =
      BatchAt(1, 1, BatchAt(1, 1, "forged") + BatchAt(2, 1, std::string(kLargeBytes, 'f')));
  const size_t forged_at = history[1].find(BatchAt(1, 1, "forged"));
  for (const Stop stop : {Stop::kClean, Stop::kKill}) {
    for (const bool has_identifiers : {true, false}) {
      Replica t(history, {.index_interval_bytes = 1}, Flush::kJournal);
      t.FillAndStop(stop);
      const Place place = t.PlaceOf(1);
      t.Edit(place.path, [&](std::string& bytes) {
        bytes.replace(place.position, forged_at, forged_at, '\0');
      });
      if (!has_identifiers) t.Remove(PathOf(IdentifiersName(Offset(0))));
      t.Open();
      EXPECT_EQ(t.Reads(), ".x..");
      t.ExpectHeals();
    }
  }
}

TEST(MissingSegment, IsReportedWithItsOffsetsAlsoIfItIsTheLast) {
  for (const int64_t step : {1, 8}) {
    for (const size_t first : {0U, 4U, 8U}) {
      for (const bool has_identifiers : {true, false}) {
        SCOPED_TRACE(Concat(step, " ", first, " ", has_identifiers ? "identified" : ""));
        Replica t(EvenHistory(12, step), SmallSegments());
        t.FillAndStop();
        const Offset base = HeaderOf(t.history[first]).base_offset;
        t.Remove(PathOf(RecordsName(base)));
        if (!has_identifiers) t.Remove(PathOf(IdentifiersName(base)));
        t.Open();
        EXPECT_EQ(t.Reports(), t.intact().replace(first, 4, "xxxx"));
        EXPECT_EQ(t.Reads(), t.Reports());
        t.ExpectHeals();
      }
    }
  }
}

TEST(MissingSegment, IsRepairedIfItVanishesFromAnOpenLog) {
  Replica t(EvenHistory(12), SmallSegments());
  t.FillAndStop();
  t.Open();
  t.Remove(t.PlaceOf(4).path);
  EXPECT_EQ(t.Reads(), "....xxxx....");
  t.ExpectHeals();
}

TEST(MissingSegment, KeepsTheEpochsThatTheJournalNames) {
  History history;
  for (int i = 0; i < 4; ++i) history.push_back(BatchAt(i, i + 1, std::string(kLargeBytes, 'v')));
  history.push_back(BatchAt(4, 5, "last"));
  Replica t(history, {}, Flush::kJournal);
  t.FillAndStop(Stop::kKill);
  t.Remove(PathOf(RecordsName(Offset(0))));
  t.Remove(PathOf(IdentifiersName(Offset(0))));
  t.Open();
  EXPECT_EQ(t.Reads(), "xxxx.");
  EXPECT_EQ(t.log->epochs().runs().size(), 5U);
  t.ExpectHeals();
}

// The journal names only the last batch, so nothing says how large the others were.
void LoseDirectory(Replica& t) {
  t.Fill(t.history.size() - 1);
  t.StopBy(Stop::kClean);
  t.FillAndStop(Stop::kKill);
  for (const auto& [path, bytes] : t.files()) {
    if (path.starts_with(PathOf(""))) t.Remove(path);
  }
  ASSERT_TRUE(t.OpenAfter(Stop::kKill));
}

TEST(MissingDirectory, IsRepairedIntoSegmentsOfTheUsualSize) {
  Replica t(EvenHistory(19), SmallSegments(), Flush::kJournal);
  ASSERT_NO_FATAL_FAILURE(LoseDirectory(t));
  EXPECT_EQ(t.Reads(), std::string(18, 'x') + ".");
  t.ExpectHeals();
  EXPECT_EQ(t.log->ClosedSegments().size(), 5U);
  for (const ClosedSegment& segment : t.log->ClosedSegments()) EXPECT_LE(segment.bytes, 400U);
  EXPECT_FALSE(t.log->may_have_gaps());
}

TEST(MissingDirectory, IsRepairedIfItsOffsetsExceedThoseOfOneSegment) {
  constexpr int64_t kStart = 10'000'000'000;
  History history;
  for (int i = 0; i < 6; ++i) history.push_back(BatchAt(kStart + i, 2, "value"));
  Replica t(history, {}, Flush::kJournal);
  Replica peer(history);
  peer.Fill();
  ASSERT_NO_FATAL_FAILURE(LoseDirectory(t));
  ASSERT_TRUE(t.DeleteBefore(kStart));
  const auto repaired = t.RepairFrom(peer);
  ASSERT_TRUE(repaired) << repaired.error();
  t.ExpectHeals();
}

TEST(MissingDirectory, IsStillReportedIfTheNewCheckpointIsLostToo) {
  Replica t(EvenHistory(6), {}, Flush::kJournal);
  ASSERT_NO_FATAL_FAILURE(LoseDirectory(t));
  t.StopBy(Stop::kClean);
  t.Remove(PathOf(kCheckpointName));
  t.Open();
  EXPECT_EQ(t.Reports(), "xxxxx.");
}

TEST(MissingDirectory, KeepsReportingWhatAnInterruptedRepairHasNotFetched) {
  Replica t(EvenHistory(12), SmallSegments(), Flush::kJournal);
  Replica peer(t.history);
  peer.Fill();
  ASSERT_NO_FATAL_FAILURE(LoseDirectory(t));
  EXPECT_FALSE(t.Repair([&](Offset from, Offset to) -> Result<Bytes> {
    if (from >= Offset(6)) return Fail(Error::Kind::kUnavailable, "the peer has stopped");
    return peer.Read(from.value(), to.value(), 100);
  }));
  EXPECT_EQ(t.Reads(), "......xxxxx.");
  t.Crash();
  t.Open();
  EXPECT_EQ(t.Reports(), "......xxxxx.");
  t.ExpectHeals();
}

// With such a hole in its history, it would make followers truncate their intact copies.
TEST(UnknownEpochs, EndTheLogOfAReplicaThatHasLostItsDirectory) {
  Replica t(EvenHistory(7), {.has_other_replicas = true}, Flush::kJournal);
  ASSERT_NO_FATAL_FAILURE(LoseDirectory(t));
  EXPECT_EQ(t.Reads(), "-------");
  t.Crash();
  t.Open();
  EXPECT_TRUE(t.log->may_lack_end());
  t.ExpectHeals();
}

TEST(UnknownEpochs, EndTheLogOnlyWhereAnEpochBeginsInTheLastSegment) {
  for (const size_t corrupt : {3, 5}) {
    Replica t(EvenHistory(8), {.has_other_replicas = true});
    t.FillAndStop();
    t.Remove(PathOf(kCheckpointName));
    t.Edit(PathOf(IdentifiersName(Offset(0))),
           [&](std::string& slots) { slots.at(corrupt * IdentifierCodec::kSlotBytes) ^= 1; });
    t.Flip(corrupt);
    t.Open();
    EXPECT_EQ(t.Reads(), corrupt == 3 ? "...x...." : ".....---");
    EXPECT_EQ(t.log->may_lack_end(), corrupt == 5);
    EXPECT_EQ(t.world.Find(PathOf("weir-set-aside-5")) != nullptr, corrupt == 5);
    t.ExpectHeals();
  }
}

TEST(UnknownEpochs, OfAClosedSegmentComeFromKafkasFile) {
  Replica t(EvenHistory(12), {.roll = {.bytes = 400}, .has_other_replicas = true});
  t.FillAndStop();
  t.Remove(PathOf(kCheckpointName));
  t.Remove(PathOf(RecordsName(Offset(4))));
  t.Remove(PathOf(IdentifiersName(Offset(4))));
  t.Open();
  EXPECT_EQ(t.Reads(), "....xxxx....");
  EXPECT_TRUE(t.HasAllEpochs()) << t.log->epochs();
}

TEST(ShortSegment, IsRepairedTogetherWithTheLostBatchesThatOnlyTheJournalNames) {
  Replica t(SizedHistory("sLLs"), {}, Flush::kJournal);
  t.FillAndStop(Stop::kKill);
  t.Shorten(1, 100);
  t.Open();
  EXPECT_EQ(t.Reads(), ".xx.");
  t.ExpectHeals();
}

TEST(ShortSegment, CostsOnlyWhatIsMissingAndTakesAppends) {
  for (const size_t bytes : {0U, 30U, 80U}) {
    Replica t(EvenHistory(12), SmallSegments());
    t.Fill(11);
    t.StopBy(Stop::kClean);
    t.Shorten(2, bytes);
    t.Shorten(9, bytes);
    t.Open();
    EXPECT_EQ(t.Reports().substr(8), ".xx-");
    t.Fill();
    EXPECT_EQ(t.Reads(), "..xx.....xx.");
    t.ExpectHeals();
  }
}

TEST(CorruptCheckpoint, LosesNoBatchAndLeavesTheEndUnverified) {
  for (const bool is_missing : {false, true}) {
    Replica t(EvenHistory(12), SmallSegments());
    t.FillAndStop();
    t.Edit(PathOf(kCheckpointName), [](std::string& bytes) { bytes.at(20) ^= 1; });
    if (is_missing) t.Remove(PathOf(kCheckpointName));
    t.Flip(3, kOffsetByte, 4);
    t.ZeroHeader(11);
    t.Open();
    EXPECT_EQ(t.Reports(), "...x.......x");
    EXPECT_TRUE(t.log->is_end_unverified());
    t.ExpectHeals();
  }
}

TEST(CorruptCheckpoint, DoesNotLetASegmentWithoutIdentifiersVanish) {
  for (const size_t first : {0U, 4U}) {
    Replica t(EvenHistory(12), SmallSegments());
    t.FillAndStop();
    t.Shorten(first);
    t.Put(PathOf(IdentifiersName(HeaderOf(t.history[first]).base_offset)), "");
    t.Put(PathOf(kCheckpointName), "corrupt");
    t.Open();
    EXPECT_EQ(t.Reports(), t.intact().replace(first, 4, "xxxx"));
    t.ExpectHeals();
  }
}

TEST(CorruptCheckpoint, IsNotBelievedIfItIsAnotherPartitions) {
  Replica t(EvenHistory(12), SmallSegments());
  t.FillAndStop();
  t.Edit(PathOf(kCheckpointName), [](std::string& bytes) {
    Checkpoint other = Checkpoint::Decode(bytes).value();
    other.start = Offset(8);
    other.facts.value().salt = SaltOf("topics/t-1");
    bytes = other.Encode();
  });
  t.Open();
  EXPECT_EQ(t.log->start(), Offset(0));
  EXPECT_EQ(t.Reads(), t.intact());
}

class CompactedReplica : public Replica {
 public:
  CompactedReplica() : Replica(EvenHistory(10), {.roll = {.bytes = 400}, .compacted = true}) {}

  // Stops, and returns the files as they are then.
  Files FilesAfter(size_t batches) {
    Fill(batches);
    StopBy(Stop::kClean);
    return files();
  }
  // Merges the segments at `bases` into one that has only the batches with a 'k'.
  void Compact(std::vector<Offset> bases, std::string_view keeps) {
    Fill();
    std::string cleaned;
    History kept;
    for (size_t i = 0; i < history.size(); ++i) {
      if (i < keeps.size() && keeps[i] == 'k') cleaned += history[i];
      if (i >= keeps.size() || keeps[i] == 'k') kept.push_back(history[i]);
    }
    Put(log->CleanedPath(bases.front()), cleaned);
    EXPECT_TRUE(Replace(std::move(bases)));
    history = kept;
    StopBy(Stop::kClean);
  }
};

TEST(OlderCheckpoint, HidesNoBatchOfASegmentThatWasCompactedSince) {
  for (const size_t listed : {1, 2, 3, 4, 6, 9}) {
    for (const std::string_view keeps : {"...k", ".kkk", "...k...k", "kkkk.k.k"}) {
      SCOPED_TRACE(Concat(listed, " ", keeps));
      CompactedReplica t;
      const Files older = t.FilesAfter(listed);
      t.Compact(keeps.size() == 4 ? std::vector{Offset(0)} : std::vector{Offset(0), Offset(4)},
                keeps);
      t.Put(PathOf(kCheckpointName), older.at(PathOf(kCheckpointName)));
      t.Open();
      t.Scrub();
      EXPECT_EQ(t.Reads(), t.intact());
      t.ExpectHeals();
    }
  }
}

TEST(OlderSegment, IsCorruptAlsoWithItsOwnIdentifiers) {
  for (const std::string_view keeps : {"..kk", "...k...k", "kkkkk..k"}) {
    SCOPED_TRACE(keeps);
    CompactedReplica t;
    const Files older = t.FilesAfter(10);
    t.Compact(keeps.size() == 4 ? std::vector{Offset(0)} : std::vector{Offset(0), Offset(4)},
              keeps);
    for (const std::string& name : {RecordsName(Offset(0)), IdentifiersName(Offset(0))}) {
      t.Put(PathOf(name), older.at(PathOf(name)));
    }
    t.Open();
    const size_t last = std::ranges::count(keeps, 'k') - 1;
    EXPECT_EQ(t.Reads().at(last), 'x');
    t.ExpectHeals();
  }
}

TEST(MisdirectedBatch, GivesWayToTheJournalsCopy) {
  Replica t(EvenHistory(4), {}, Flush::kJournal);
  t.FillAndStop(Stop::kKill);
  const Place place = t.PlaceOf(2);
  const std::string other = BatchAt(2, 2, std::string(32, 'w'));
  t.Edit(place.path,
         [&](std::string& bytes) { bytes.replace(place.position, other.size(), other); });
  t.Open();
  EXPECT_EQ(t.Reads(), t.intact());
}

TEST(MisdirectedBatch, IsNoticedIfTheRightOneHasBypassedTheJournal) {
  const auto large = [](int64_t offset, char letter) {
    return BatchAt(offset, 1, std::string(kLargeBytes, letter));
  };
  Replica t({large(0, 'v'), large(1, 'v'), BatchAt(2, 1, "last")}, {}, Flush::kJournal);
  t.FillAndStop(Stop::kKill);
  const Place place = t.PlaceOf(1);
  const std::string other = large(1, 'w');
  t.Edit(place.path,
         [&](std::string& bytes) { bytes.replace(place.position, other.size(), other); });
  ASSERT_TRUE(t.OpenAfter(Stop::kKill));
  EXPECT_EQ(t.Reads(), ".x.");
}

// Replicas could not compare it.
TEST(MisdirectedBatch, IsDroppedIfItIsCompactedAndTheLogNeverWas) {
  records::BatchBuilder builder;
  builder.Add({1}, std::nullopt, "value");
  const std::string whole = Stamped(builder.Build(), 2, 2);
  constexpr int16_t kDeleteHorizonBit = 0x40;
  const std::string compacted = records::RestampedFront(whole, kDeleteHorizonBit, {1}).ToString() +
                                whole.substr(records::kHeaderBytes);
  for (const bool is_own : {false, true}) {
    Replica t(EvenHistory(2));
    if (is_own) t.history.push_back(compacted);
    t.FillAndStop(Stop::kPowerFailure);
    if (!is_own) t.Edit(t.PlaceOf(1).path, [&](std::string& bytes) { bytes += compacted; });
    t.Open();
    EXPECT_EQ(t.Reads(), t.intact());
  }
}

TEST(MisdirectedBatch, StaysUnconfirmedThroughRestartsUntilTheEndIsConfirmed) {
  Replica t(SizedHistory("sLs"), {}, Flush::kJournal);
  t.FillAndStop(Stop::kKill);
  ASSERT_TRUE(t.OpenAfter(Stop::kKill));
  EXPECT_GE(t.log->unconfirmed_from(), t.log->end());
  t.log->ConfirmEnd();
  t.StopBy(Stop::kClean);
  t.Edit(t.PlaceOf(2).path,
         [](std::string& bytes) { bytes += BatchAt(3, 1, "other") + BatchAt(4, 1, "other"); });
  ASSERT_TRUE(t.OpenAfter(Stop::kClean));
  for (const Stop stop : {Stop::kClean, Stop::kPowerFailure, Stop::kKill}) {
    t.StopBy(stop);
    ASSERT_TRUE(t.OpenAfter(stop));
    EXPECT_EQ(t.log->unconfirmed_from(), Offset(3));
    EXPECT_TRUE(t.log->is_end_unverified());
  }
  t.log->ConfirmEnd();
  t.StopBy(Stop::kClean);
  ASSERT_TRUE(t.OpenAfter(Stop::kClean));
  EXPECT_GE(t.log->unconfirmed_from(), t.log->end());
}

TEST(MisdirectedBatch, StaysUnconfirmedIfItsIdentifierIsLostBelowTheRecoveryPoint) {
  Replica t(EvenHistory(4), {}, Flush::kJournal);
  t.FillAndStop();
  t.Edit(PathOf(IdentifiersName(Offset(0))),
         [](std::string& bytes) { bytes.resize(2 * IdentifierCodec::kSlotBytes); });
  // This one gets an inferred identifier, which must not hide that earlier ones are missing.
  t.Edit(t.PlaceOf(3).path, [](std::string& bytes) { bytes += BatchAt(4, 2, "other"); });
  for (int crash = 0; crash < 2; ++crash) {
    ASSERT_TRUE(t.OpenAfter(Stop::kKill));
    EXPECT_EQ(t.log->unconfirmed_from(), Offset(2));
    t.StopBy(Stop::kKill);
  }
}

TEST(CorruptMarker, KeepsItsOutcomeIfItHasBypassedTheJournal) {
  const Bytes marker = records::BatchOf({{ProducerId(1), ProducerEpoch(0)}, true}, {1});
  const std::string large(kLargeBytes, 'v');
  for (uint64_t seed = 1; seed <= 8; ++seed) {
    const Stop stop = seed == 1 ? Stop::kKill : Stop::kPowerFailure;
    Replica t(
        {BatchAt(0, 1, large), BatchAt(1, 1, large), Stamped(marker, 2, 1), BatchAt(3, 1, "last")},
        {}, Flush::kJournal, seed);
    t.Fill(1);
    const Bytes both = Bytes::FromString(t.history[1] + t.history[2]);
    ASSERT_TRUE(t.log->AppendAsFollower(both, LeaderEpoch(1)));
    t.world.RunAll();
    t.FillAndStop(stop);
    t.Flip(2);
    ASSERT_TRUE(t.OpenAfter(stop));
    ASSERT_EQ(t.Reads(), "..x.");
    const Bytes substitute = t.Wait<Result<Bytes>>([&](auto done) {
                                t.log->Substitutes(Offset(2), Offset(3), std::move(done));
                              }).value();
    const auto restored = records::MarkerIn(HeaderOf(substitute.view()),
                                            substitute.view().substr(records::kHeaderBytes));
    EXPECT_TRUE(restored && restored->commits) << seed;
  }
}

TEST(CorruptSnapshot, CostsNoProducerWhoseBatchesAreGone) {
  records::BatchBuilder builder;
  builder.Add({1}, std::nullopt, "value");
  builder.SetProducer(ProducerId(1), ProducerEpoch(0), 0);
  Producers inherited;
  inherited.Apply(HeaderOf(Stamped(builder.Build(), 7, 1)));
  for (const bool is_missing : {false, true}) {
    Replica t(EvenHistory(1));
    t.Open();
    ASSERT_TRUE(t.Wait<Result<void>>(
        [&](auto done) { t.log->Restart(Offset(8), inherited, std::move(done)); }));
    t.StopBy(Stop::kPowerFailure);
    const std::string path = PathOf(SnapshotName(Offset(8)));
    is_missing ? t.Remove(path) : t.Put(path, "corrupt");
    t.Open();
    EXPECT_TRUE(t.log->producers().by_id().contains(ProducerId(1)));
    ASSERT_TRUE(
        t.Wait<Result<void>>([&](auto done) { t.log->Restart(Offset(8), std::move(done)); }));
    t.StopBy(Stop::kPowerFailure);
    t.Open();
    EXPECT_TRUE(t.log->producers().empty());
  }
}

TEST(CorruptEpochFile, IsNotBelievedThoughItIsWellFormed) {
  Replica t(EvenHistory(12), SmallSegments());
  t.Fill();
  const LeaderEpochs epochs = t.log->epochs();
  t.Close();
  LeaderEpochs wrong;
  wrong.Assign(LeaderEpoch(3), Offset(0));
  t.Put(PathOf(kEpochCheckpointName), EncodeEpochCheckpoint(wrong));
  t.Open();
  EXPECT_EQ(t.log->epochs(), epochs);
  EXPECT_EQ(t.Reads(), t.intact());
}

TEST(CorruptPartitionMetadata, IsWrittenAgainButAnotherTopicsLogIsRefused) {
  const TopicId topic(Uuid::FromRandom(1, 1));
  const TopicId other(Uuid::FromRandom(2, 2));
  const std::string path = PathOf(kPartitionMetadataName);
  for (const std::string& corrupt : {std::string("corrupt"), EncodePartitionMetadata(other)}) {
    Replica t(EvenHistory(4), {.topic = topic});
    t.Fill(3);
    t.Close();
    t.Put(path, corrupt);
    t.Fill();
    EXPECT_EQ(t.Reads(), "....");
    t.Close();
    EXPECT_EQ(*t.world.Find(path), EncodePartitionMetadata(topic));
    t.options.topic = other;
    EXPECT_FALSE(t.TryOpen());
  }
}

TEST(UnverifiedEnd, FollowsACrashAndOutlastsCleanStopsUntilItIsConfirmed) {
  for (const size_t count : {0U, 4U}) {
    Replica t(EvenHistory(4), {}, Flush::kJournal);
    t.Fill(count);
    const auto is_unverified_after = [&](Stop stop) {
      t.StopBy(stop);
      EXPECT_TRUE(t.OpenAfter(stop));
      return t.log->is_end_unverified();
    };
    EXPECT_FALSE(is_unverified_after(Stop::kClean));
    EXPECT_TRUE(is_unverified_after(Stop::kKill));
    EXPECT_TRUE(is_unverified_after(Stop::kClean));
    EXPECT_TRUE(is_unverified_after(Stop::kClean));
    t.log->ConfirmEnd();
    EXPECT_FALSE(t.log->is_end_unverified());
    EXPECT_FALSE(is_unverified_after(Stop::kClean));
  }
}

TEST(LostJournal, IsRememberedThroughCrashesUntilTheEndIsConfirmed) {
  for (const size_t count : {0U, 4U}) {
    Replica t(EvenHistory(4), {}, Flush::kJournal);
    t.Fill(count);
    const auto may_lack_end_after = [&](Stop stop, bool loses_journal) {
      t.StopBy(stop);
      if (loses_journal) t.Put("journal", "corrupt");
      EXPECT_TRUE(t.OpenAfter(stop));
      return t.log->may_lack_end();
    };
    EXPECT_FALSE(may_lack_end_after(Stop::kClean, true));
    EXPECT_FALSE(may_lack_end_after(Stop::kPowerFailure, false));
    EXPECT_TRUE(may_lack_end_after(Stop::kPowerFailure, true));
    EXPECT_TRUE(may_lack_end_after(Stop::kPowerFailure, false));
    t.log->ConfirmEnd();
    t.world.RunAll();
    EXPECT_FALSE(may_lack_end_after(Stop::kPowerFailure, false));
  }
}

TEST(Truncation, LeavesNoIdentifierThatReportsItsBatchesAsLost) {
  Replica t(EvenHistory(8));
  t.FillAndStop();
  t.Open();
  ASSERT_TRUE(t.Truncate(3));
  t.Crash();
  t.Open();
  EXPECT_EQ(t.Reads(), "...-----");
  t.history[3] = BatchAt(3, 3, "another leader's batch");
  t.history.resize(4);
  t.FillAndStop(Stop::kPowerFailure);
  t.Open();
  EXPECT_EQ(t.Reads(), "....");
}

TEST(Truncation, KeepsEveryOffsetBelowItWhereverTheCorruptionIs) {
  for (size_t corrupt = 0; corrupt < 10; ++corrupt) {
    for (size_t end = 0; end < 10; ++end) {
      SCOPED_TRACE(Concat("batch ", corrupt, " is corrupt, and the log ends at ", end));
      Replica t(EvenHistory(10), {.roll = {.bytes = 700}, .index_interval_bytes = 150});
      t.FillAndStop();
      t.ZeroHeader(corrupt);
      t.Open();
      ASSERT_TRUE(t.Truncate(static_cast<int64_t>(end)));
      std::string expected = t.intact().replace(corrupt, 1, "x");
      expected.replace(end, 10 - end, 10 - end, '-');
      ASSERT_EQ(t.Reads(), expected);
      ASSERT_EQ(t.log->damages().empty(), corrupt >= end);
      t.Crash();
      t.Open();
      ASSERT_EQ(t.Reads(), expected);
      t.ExpectHeals();
    }
  }
}

}  // namespace
}  // namespace weir::log

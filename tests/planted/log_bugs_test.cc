// SPDX-License-Identifier: Apache-2.0
// Planted bugs in a log's identifiers, recovery and repair. Each changes what a consumer gets from
// one replica, which Replica::Reads gives as a string.
#include <gtest/gtest.h>

#include <cstddef>
#include <string>

#include "common/base/planted_bug.h"
#include "storage/log/corruption_fixture.h"
#include "storage/log/format/names.h"
#include "tests/planted/planted_fixture.h"

namespace weir::log {
namespace {

template <Stop kStop, Flush kFlush, size_t kBatch, size_t kByte = kRecordByte>
std::string ReadsAfterFlip() {
  Replica replica(EvenHistory(8), {}, kFlush);
  replica.FillAndStop(kStop);
  replica.Flip(kBatch, kByte);
  replica.Open();
  return replica.Reads();
}

std::string ReadsAfterFlipBetweenTwoCrashes() {
  Replica replica(EvenHistory(8));
  replica.FillAndStop(Stop::kKill);
  replica.Open();
  replica.Crash();
  replica.Flip(2);
  replica.Open();
  return replica.Reads();
}

std::string ReadsAfterTruncation() {
  Replica replica(EvenHistory(8));
  replica.FillAndStop();
  replica.Open();
  EXPECT_TRUE(replica.Truncate(3));
  replica.Crash();
  replica.Open();
  return replica.Reads();
}

std::string ReadsAfterRepair() {
  Replica peer(EvenHistory(8));
  peer.Fill();
  Replica replica(peer.history);
  replica.FillAndStop();
  replica.Flip(2);
  replica.Open();
  replica.Scrub();
  EXPECT_TRUE(replica.RepairFrom(peer));
  return replica.Reads();
}

std::string ReadsAfterFlipWithoutJournal() {
  Replica replica(EvenHistory(4), {}, Flush::kJournal);
  replica.FillAndStop(Stop::kKill);
  replica.Flip(2);
  replica.Remove("journal");
  EXPECT_TRUE(replica.OpenAfter(Stop::kKill));
  return replica.Reads();
}

std::string ReadsAfterFlipWithoutIdentifiers() {
  Replica replica(EvenHistory(8), {.has_other_replicas = true});
  replica.FillAndStop(Stop::kKill);
  replica.Flip(7, kEpochByte, 4);
  replica.Remove(PathOf(IdentifiersName(Offset(0))));
  replica.Open();
  return replica.Reads();
}

std::string ReadsAfterLossOfAnEpochsFirstBatch() {
  Replica replica(EvenHistory(8), {.has_other_replicas = true}, Flush::kJournal);
  replica.FillAndStop(Stop::kKill);
  replica.Flip(5);
  replica.Remove(PathOf(IdentifiersName(Offset(0))));
  replica.Remove("journal");
  EXPECT_TRUE(replica.OpenAfter(Stop::kKill));
  return replica.Reads();
}

struct Planted {
  const char* bug;
  std::string (*reads)();
  const char* correct;
};

constexpr Planted kPlanted[] = {
    {"recovery: the journal's copy is ignored", ReadsAfterFlip<Stop::kKill, Flush::kJournal, 7>,
     "........"},
    {"recovery: a corrupt batch ends the log", ReadsAfterFlipBetweenTwoCrashes, "..x....."},
    {"recovery: a torn batch counts as corrupt", ReadsAfterFlip<Stop::kKill, Flush::kFiles, 5>,
     ".....---"},
    {"recovery: a corrupt journal counts as complete", ReadsAfterFlipWithoutJournal, "..x."},
    {"recovery: an unbounded jump is believed", ReadsAfterFlipWithoutIdentifiers, ".......-"},
    {"recovery: a log goes on behind unknown epochs", ReadsAfterLossOfAnEpochsFirstBatch,
     ".....---"},
    {"log: identifiers are not synced", ReadsAfterFlip<Stop::kClean, Flush::kFiles, 6, kLengthByte>,
     "......x."},
    {"log: identifiers outlive a truncation", ReadsAfterTruncation, "...-----"},
    {"log: offset and epoch are believed",
     ReadsAfterFlip<Stop::kClean, Flush::kJournal, 2, kOffsetByte>, "..x....."},
    {"log: a damaged batch is served", ReadsAfterFlip<Stop::kClean, Flush::kJournal, 2>,
     "..x....."},
    {"log: damage is forgotten, not mended", ReadsAfterRepair, "........"},
};

class LogBug : public PlantedTest<Planted> {};

TEST_P(LogBug, IsFound) {
  const Planted& planted = GetParam();
  ASSERT_EQ(planted.reads(), planted.correct) << "without any bug";
  planted_bug = planted.bug;
  const std::string reads = planted.reads();
  planted_bug = "";
  EXPECT_NE(reads, planted.correct) << "nobody found \"" << planted.bug << '"';
}

INSTANTIATE_TEST_SUITE_P(All, LogBug, testing::ValuesIn(kPlanted),
                         [](const auto& tested) { return NameOfBug(tested.param.bug); });

}  // namespace
}  // namespace weir::log

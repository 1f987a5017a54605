// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/degradation.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <string>

namespace weir::decide {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

// Five nodes. One partition is on nodes 1, 2 and 3, and one on 3, 4 and 5.
class DegradationTest : public testing::Test {
 protected:
  using Action = Diagnosis::Action;
  using Actions = std::map<int, Action>;

  static constexpr DiskSymptoms kFast{.latency = milliseconds(1)};
  static constexpr DiskSymptoms kSlow{.latency = milliseconds(200), .probe = milliseconds(200)};
  static constexpr DiskSymptoms kHung{.stall = seconds(3)};

  static DirectoryId DiskOf(int node) { return DirectoryId(Uuid::FromRandom(1, node)); }

  DegradationTest() {
    for (int id = 1; id <= 5; ++id) {
      metadata::Node node;
      node.id = NodeId(id);
      node.state = metadata::NodeState::kActive;
      node.directories = {DiskOf(id)};
      image_.nodes.Set(node.id, node);
      Report(id, kFast);
    }
    const TopicId topic(Uuid::FromRandom(2, 2));
    for (const int first : {1, 3}) {
      metadata::Partition partition;
      for (int id = first; id < first + 3; ++id) {
        partition.replicas.push_back({NodeId(id), DiskOf(id)});
        partition.isr.emplace_back(id);
      }
      image_.partitions.Set({topic, PartitionIndex(first)}, partition);
    }
    Set("min.insync.replicas", "2");
  }

  void Set(const std::string& key, const std::string& value) {
    image_.configs.Set({metadata::ConfigScope::kCluster, "", key}, value);
  }
  void Report(int node, const DiskSymptoms& disk) {
    reports_[NodeId(node)].disks[DiskOf(node)] = disk;
  }
  // Reviews as the controller does, and sets the marks. Returns the last review.
  Actions After(Duration time) {
    Actions actions;
    for (const Instant end = now_ + time; now_ < end;) {
      now_ = now_ + milliseconds(250);
      for (auto& [id, report] : reports_) report.heard = id == silent_ ? report.heard : now_;
      actions.clear();
      const std::vector<Diagnosis> diagnoses = degradation_.Review(image_, reports_, now_);
      for (const auto& [id, report] : reports_) {
        metadata::Node node = *image_.nodes.Find(id);
        node.slow_directories.clear();
        for (const Diagnosis& each : diagnoses) {
          if (each.place.node != id) continue;
          actions[id.value()] = each.action;
          if (each.has_mark()) node.slow_directories.push_back(each.place.directory);
        }
        image_.nodes.Set(id, node);
      }
    }
    return actions;
  }

  metadata::Image image_;
  NodeSymptoms reports_;
  NodeId silent_ = kNoNode;
  Instant now_;
  Degradation degradation_;
};

TEST_F(DegradationTest, MarksADiskThatStaysSlowWithoutLoad) {
  Report(1, kSlow);
  EXPECT_EQ(After(seconds(2)), Actions());
  EXPECT_EQ(After(seconds(1)), (Actions{{1, Action::kMarked}}));
  Report(1, kFast);
  EXPECT_EQ(After(seconds(9)), (Actions{{1, Action::kOnProbation}}));
  EXPECT_EQ(After(seconds(2)), Actions());
}

TEST_F(DegradationTest, ReportsADiskThatHangsAgainAndAgain) {
  Actions actions;
  for (int i = 0; i < 8; ++i) {
    Report(1, {.stall = milliseconds(900)});
    After(milliseconds(1750));
    Report(1, kFast);
    actions = After(milliseconds(250));
  }
  EXPECT_EQ(actions, (Actions{{1, Action::kNoEvidence}}));
  EXPECT_EQ(After(seconds(1)), Actions());
}

TEST_F(DegradationTest, MarksNoDiskThatLoadMakesSlow) {
  for (const DiskSymptoms& busy : {
           DiskSymptoms{.latency = seconds(1)},
           DiskSymptoms{.latency = seconds(1), .probe = milliseconds(50)},
           DiskSymptoms{.stall = seconds(9), .pending_bytes = 64 << 20},
       }) {
    Report(1, busy);
    EXPECT_EQ(After(seconds(30)), (Actions{{1, Action::kNoEvidence}}));
  }
}

TEST_F(DegradationTest, CountsNoTimeUnderMereLoadAsTheTimeOfAFault) {
  Set("weir.self.healing.after.ms", "10000");
  for (const DiskSymptoms& faulty : {kSlow, kHung}) {
    Report(1, {.latency = seconds(1), .probe = milliseconds(3)});
    After(seconds(30));
    Report(1, faulty);
    EXPECT_EQ(After(seconds(7)), (Actions{{1, Action::kNoEvidence}}));
    EXPECT_EQ(After(seconds(3)), (Actions{{1, Action::kMarked}}));
  }
}

TEST_F(DegradationTest, AppliesTheFactorToPeersThatSyncInUnderAMillisecond) {
  Set("weir.self.healing.disk.latency.factor", "1000");
  for (int id = 2; id <= 5; ++id) Report(id, {.latency = Duration()});
  Report(1, kSlow);
  EXPECT_EQ(After(seconds(30)), (Actions{{1, Action::kNoEvidence}}));
}

TEST_F(DegradationTest, KeepsTheMarkOfAHungDiskThatStaysSlowUntilAProbeIsFast) {
  Report(1, kHung);
  After(seconds(3));
  Report(1, {.latency = milliseconds(400)});
  EXPECT_EQ(After(seconds(30)), (Actions{{1, Action::kMarked}}));
  Report(1, {.latency = milliseconds(400), .probe = milliseconds(2)});
  EXPECT_EQ(After(seconds(11)), (Actions{{1, Action::kNoEvidence}}));
}

TEST_F(DegradationTest, MarksAHungDiskWhateverCountsAsSlow) {
  Set("weir.self.healing.disk.latency.ms", "30000");
  Set("weir.self.healing.disk.latency.factor", "100000");
  Report(1, kHung);
  EXPECT_EQ(After(seconds(3)), (Actions{{1, Action::kMarked}}));
}

TEST_F(DegradationTest, DoesNotCompareAnOldProbeWithPeersThatHaveRecovered) {
  for (int id = 1; id <= 5; ++id) Report(id, kSlow);
  After(seconds(1));
  Report(1, {.latency = milliseconds(200), .probe = milliseconds(200), .is_probe_old = true});
  for (int id = 2; id <= 5; ++id) Report(id, kFast);
  EXPECT_EQ(After(seconds(15)), (Actions{{1, Action::kNoEvidence}}));
  Report(1, kSlow);
  EXPECT_EQ(After(seconds(1)), (Actions{{1, Action::kMarked}}));
}

TEST_F(DegradationTest, MarksNoSlowDiskUnlessMostOfItsPeersAreKnownToBeFast) {
  Report(1, kSlow);
  Report(2, {});
  Report(3, {});
  EXPECT_EQ(After(seconds(30)), (Actions{{1, Action::kNoEvidence}}));
  Report(2, kFast);
  Report(3, {.latency = milliseconds(90)});
  EXPECT_EQ(After(seconds(30)), (Actions{{1, Action::kNoEvidence}}));
}

TEST_F(DegradationTest, MarksAHungDiskBesideIdlePeersButNotBesideHungOnes) {
  for (int id = 1; id <= 5; ++id) Report(id, kHung);
  for (const auto& [node, action] : After(seconds(6))) EXPECT_EQ(action, Action::kNoEvidence);
  for (int id = 2; id <= 5; ++id) Report(id, {});
  EXPECT_EQ(After(seconds(3)), (Actions{{1, Action::kMarked}}));
}

TEST_F(DegradationTest, MarksAHungDiskIfMostPeersAreIdleAlthoughOneHangsToo) {
  for (int id = 1; id <= 5; ++id) Report(id, id == 1 || id == 3 ? kHung : DiskSymptoms());
  EXPECT_EQ(After(seconds(3)).at(3), Action::kMarked);
}

TEST_F(DegradationTest, AHungDiskKeepsItsMarkWhenASlowPeerLosesIts) {
  Set("weir.self.healing.max.nodes.percent", "20");
  Report(3, {.latency = seconds(1), .probe = seconds(1)});
  After(seconds(3));
  Report(1, kHung);
  After(seconds(3));
  for (int i = 0; i < 40; ++i) ASSERT_EQ(After(milliseconds(250)).at(1), Action::kMarked);
}

TEST_F(DegradationTest, ReportsAHangThatHasNotLastedLongEnoughForAMark) {
  Set("weir.self.healing.after.ms", "60000");
  Report(1, kHung);
  EXPECT_EQ(After(seconds(6)), (Actions{{1, Action::kNoEvidence}}));
}

TEST_F(DegradationTest, OneReportIsNoEvidenceHoweverOldItGets) {
  Report(1, kHung);
  After(milliseconds(250));
  silent_ = NodeId(1);
  EXPECT_EQ(After(seconds(30)), Actions());
}

TEST_F(DegradationTest, ALesserFaultGivesWayAtTheLimitOfNodes) {
  Set("weir.self.healing.max.nodes.percent", "20");
  Report(1, kSlow);
  After(seconds(3));
  Report(5, kSlow);
  EXPECT_EQ(After(seconds(3)), (Actions{{1, Action::kMarked}, {5, Action::kNodeLimit}}));
  Report(5, kHung);
  EXPECT_EQ(After(seconds(1)), (Actions{{1, Action::kNodeLimit}, {5, Action::kMarked}}));
}

TEST_F(DegradationTest, ASlowDiskIsUnmarkedWhereItIsNeededInThePlaceOfAnother) {
  Report(1, kSlow);
  After(seconds(3));
  Report(5, kHung);
  EXPECT_EQ(After(seconds(3)), (Actions{{1, Action::kMarked}, {5, Action::kMarked}}));
  reports_[NodeId(2)].wants_to_stop = true;
  EXPECT_EQ(After(seconds(1)), (Actions{{1, Action::kNeeded}, {5, Action::kMarked}}));
  reports_[NodeId(2)].wants_to_stop = false;
  Report(5, kFast);
  Report(2, kHung);
  EXPECT_EQ(After(seconds(15)), (Actions{{1, Action::kNeeded}, {2, Action::kMarked}}));
}

TEST_F(DegradationTest, SlowDisksDoNotUseUpTheMarksForAHang) {
  Set("weir.self.healing.max.marks.per.hour", "1");
  Report(1, kSlow);
  After(seconds(3));
  Report(1, kFast);
  Report(5, kSlow);
  EXPECT_EQ(After(seconds(30)), (Actions{{5, Action::kRateLimit}}));
  EXPECT_EQ(After(std::chrono::hours(1)), (Actions{{5, Action::kMarked}}));
  Report(1, kHung);
  EXPECT_EQ(After(seconds(3)), (Actions{{1, Action::kMarked}, {5, Action::kMarked}}));
}

TEST_F(DegradationTest, TurningItOffClearsTheMarksAndKeepsTheDiagnosis) {
  Report(1, kHung);
  After(seconds(3));
  Set("weir.self.healing.enable", "false");
  EXPECT_EQ(After(seconds(1)), (Actions{{1, Action::kTurnedOff}}));
}

TEST_F(DegradationTest, CountsDirectoriesThatFailTogetherAsOneMark) {
  Set("weir.self.healing.max.marks.per.hour", "2");
  metadata::Node node = *image_.nodes.Find(NodeId(1));
  for (int i = 10; i < 14; ++i) {
    node.directories.push_back(DiskOf(i));
    metadata::Partition partition;
    partition.replicas = {{node.id, DiskOf(i)}, {NodeId(2), DiskOf(2)}};
    image_.partitions.Set({TopicId(Uuid::FromRandom(3, i)), PartitionIndex(0)}, partition);
    reports_[node.id].disks[DiskOf(i)] = kHung;
  }
  std::ranges::sort(node.directories);
  image_.nodes.Set(node.id, node);
  After(seconds(3));
  EXPECT_EQ(image_.nodes.Find(node.id)->slow_directories.size(), 4U);
  Report(5, kHung);
  EXPECT_EQ(After(seconds(3))[5], Action::kMarked);
}

TEST_F(DegradationTest, MarksAHungDiskBesideOneThatIsOnlyBusy) {
  Report(1, kHung);
  Report(2, {.latency = milliseconds(900)});
  EXPECT_EQ(After(seconds(3)), (Actions{{1, Action::kMarked}}));
}

TEST_F(DegradationTest, ReportsAtOnceWhatAnEarlierControllerMayHaveSeen) {
  degradation_.TakeOver(now_);
  Report(1, kHung);
  Report(5, kSlow);
  EXPECT_EQ(After(milliseconds(250)),
            (Actions{{1, Action::kNoEvidence}, {5, Action::kNoEvidence}}));
}

TEST_F(DegradationTest, MarksAHungDiskWhoseNodeKeepsLosingItsSession) {
  for (int i = 0; i < 2; ++i) {
    Report(1, kHung);
    After(seconds(1));
    reports_.erase(NodeId(1));
    After(milliseconds(250));
  }
  Report(1, kHung);
  EXPECT_EQ(After(seconds(1)), (Actions{{1, Action::kMarked}}));
}

}  // namespace
}  // namespace weir::decide

// SPDX-License-Identifier: Apache-2.0
// Another partition's batch lands where no identifier describes a segment, with the offset and the
// leader epoch that belong there. These logs have no journal, so that is any batch but the first.
#include <glog/logging.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/planted_bug.h"
#include "common/records/batch.h"
#include "common/records/batch_builder.h"
#include "storage/partition/cluster_fixture.h"
#include "storage/partition/partition.h"
#include "tests/sim/file_tree.h"
#include "tests/sim/sim_disk.h"

namespace weir::partition {
namespace {

constexpr char kSegment[] = "partition/00000000000000000000.log";
constexpr char kIdentifiers[] = "partition/00000000000000000000.batchindex";
const uint64_t kBatchBytes = PartitionCluster::BatchOf("X").size();
const log::LogOptions kFourBatchSegments{.roll = {.bytes = 4 * kBatchBytes}, .compacted = true};

class Misdirection {
 public:
  Misdirection(uint64_t seed, bool flush, log::LogOptions options = {})
      : cluster({.seed = seed, .flush = flush, .log = options}) {
    EXPECT_TRUE(cluster.Settle());
    for (const char* value : {"a", "b", "c"}) Append(value);
  }

  void Append(const std::string& value) {
    EXPECT_TRUE(cluster.Appended(cluster.leader(), value, -1));
    acknowledged_.push_back(value);
  }
  // The node is down. All its batches have the size of this one.
  void Misdirect(int node, int64_t offset) {
    std::string batch = PartitionCluster::BatchOf("X").ToString();
    records::Stamp(batch.data(), Offset(offset), LeaderEpoch(0));
    sim::SimDisk& disk = cluster.process(node).disk();
    const sim::FileTree files = disk.Copy();
    files.Find(kSegment)->content.Write(offset * batch.size(), batch);
    disk.PutBack(files);
  }
  // Compaction removes "b" from the node's first segment, and may leave its batch without records.
  void Compact(int node, bool leaves_batch) {
    const std::string cleaned =
        WithoutB(cluster.LogOf(node).substr(0, 4 * kBatchBytes), leaves_batch);
    log::Log* log = cluster.node(node).partition.settled_log();
    const auto file = Await<std::shared_ptr<host::File>>([&](auto done) {
      cluster.node(node).host.disk.Open(log->CleanedPath(Offset(0)), host::OpenMode::kCreate,
                                        std::move(done));
    });
    Await<void>(
        [&](auto done) { file->WriteSynced(0, {Bytes::FromString(cleaned)}, std::move(done)); });
    Await<void>([&](auto done) { log->Replace({Offset(0)}, std::move(done)); });
  }
  // The node is down. Its batch "b" is as a leader that has compacted it would have sent it.
  void ReplaceByCompacted(int node) {
    sim::SimDisk& disk = cluster.process(node).disk();
    const sim::FileTree files = disk.Copy();
    auto& content = files.Find(kSegment)->content;
    const std::string compacted = WithoutB(cluster.LogOf(cluster.leader()), /*leaves_batch=*/true);
    content.Truncate(0);
    content.Write(0, compacted);
    disk.PutBack(files);
  }
  // The node comes across its corrupt batches, as if a consumer read its log.
  void Read(int node) {
    log::Log* log = cluster.node(node).partition.settled_log();
    for (Offset at(0); at < log->end(); at = at + 1)
      log->Read(at, log->end(), 1, [](const auto&) {});
  }
  // It writes the identifiers and a checkpoint.
  void Close(int node) {
    bool is_closed = false;
    cluster.node(node).partition.Close([&](const auto&) { is_closed = true; });
    EXPECT_TRUE(cluster.world().RunUntil([&] { return is_closed; }));
  }
  // The node is down. If `kept` is negative, the file goes too.
  void LoseIdentifiers(int node, int kept) {
    sim::SimDisk& disk = cluster.process(node).disk();
    sim::FileTree files = disk.Copy();
    const uint64_t slot_bytes = disk.Contents(kIdentifiers).size() / acknowledged_.size();
    if (kept < 0) CHECK(files.Remove(kIdentifiers));
    if (kept >= 0) files.Find(kIdentifiers)->content.Truncate(kept * slot_bytes);
    disk.PutBack(files);
  }
  // Node 1 is the last in the ISR, so it is elected first.
  void KillAll() {
    for (const int node : {3, 2, 1}) cluster.Kill(node);
  }
  void StartAll() {
    for (const int node : {1, 2, 3}) cluster.Start(node);
  }
  bool Heals() {
    bool heals = cluster.Settle();
    std::erase(acknowledged_, obsolete_);
    for (const int node : {1, 2, 3}) {
      if (!cluster.node(node).partition.log()->damages().empty()) return false;
      auto values = PartitionCluster::ValuesOf(Bytes::FromString(cluster.LogOf(node)));
      std::erase(values, obsolete_);
      heals &= values == acknowledged_;
    }
    return heals;
  }

  PartitionCluster cluster;

 private:
  std::string WithoutB(std::string batches, bool leaves_batch) {
    obsolete_ = "b";
    std::string empty = records::AssembleBatch({}, "").ToString();
    records::Stamp(empty.data(), Offset(1), LeaderEpoch(0));
    return batches.replace(kBatchBytes, kBatchBytes, leaves_batch ? empty : "");
  }
  template <class T>
  T Await(const auto& start) {
    std::optional<Result<T>> result;
    start([&](Result<T> value) { result = std::move(value); });
    CHECK(cluster.world().RunUntil([&] { return result.has_value(); }));
    CHECK(result->has_value()) << result->error();
    return **std::move(result);
  }

  std::vector<std::string> acknowledged_;
  std::string obsolete_;
};

// All replicas must have the acknowledged records after `faults`, unless one of `bugs` is planted.
void ExpectHeals(std::initializer_list<std::string_view> bugs,
                 const std::function<void(Misdirection&)>& faults, log::LogOptions options = {}) {
  const auto heals = [&](uint64_t seed) {
    Misdirection t(seed, /*flush=*/seed % 2 == 1, options);
    faults(t);
    return t.Heals();
  };
  for (uint64_t seed = 1; seed <= 10; ++seed) EXPECT_TRUE(heals(seed)) << "seed " << seed;
  if (!kHasPlantedBugs) return;
  for (const std::string_view bug : bugs) {
    planted_bug = bug;
    EXPECT_FALSE(heals(1)) << "the test does not find \"" << bug << '"';
    planted_bug = {};
  }
}

TEST(MisdirectedBatch, BehindAFollowersLogGivesWayToTheLeaders) {
  ExpectHeals({"tails: checksums are not compared"}, [](Misdirection& t) {
    t.cluster.Kill(3);
    t.Append("d");
    t.Misdirect(3, 3);
    t.cluster.Start(3);
  });
}

TEST(MisdirectedBatch, WithinAFollowersLogGivesWayToTheLeaders) {
  ExpectHeals({"tails: checksums are not compared"}, [](Misdirection& t) {
    t.cluster.Kill(3);
    t.Misdirect(3, 1);
    t.cluster.Start(3);
  });
}

TEST(MisdirectedBatch, IsComparedIfItsIdentifierIsLostBelowTheRecoveryPoint) {
  for (const int node : {1, 3}) {
    for (const int kept : {-1, 0, 1}) {
      SCOPED_TRACE(testing::Message() << "node " << node << " keeps " << kept);
      ExpectHeals({"tails: a checkpoint confirms batches"}, [&](Misdirection& t) {
        for (const int each : {3, 2, 1}) t.Close(each);
        t.KillAll();
        t.Misdirect(node, 1);
        t.LoseIdentifiers(node, kept);
        t.StartAll();
      });
    }
  }
}

TEST(MisdirectedBatch, IsFoundBehindACorruptBatchOfTheLeader) {
  ExpectHeals({}, [](Misdirection& t) {
    t.cluster.Kill(3);
    t.Misdirect(3, 2);
    t.cluster.process(1).disk().CorruptByte(kSegment, 2 * kBatchBytes - 2);
    t.cluster.Start(3);
    t.cluster.world().RunFor(std::chrono::seconds(3));
  });
}

// Node 3 crashes, and the others fill their first segments and compact them.
void CompactWithoutThird(Misdirection& t, bool leaves_batch) {
  t.cluster.Kill(3);
  for (const char* value : {"d", "e"}) t.Append(value);
  t.cluster.world().RunFor(std::chrono::seconds(1));
  for (const int node : {1, 2}) t.Compact(node, leaves_batch);
}

TEST(MisdirectedBatch, GivesWayWhereTheLeaderHasCompactedItsOwn) {
  for (const bool leaves_batch : {false, true}) {
    const auto faults = [&](Misdirection& t) {
      CompactWithoutThird(t, leaves_batch);
      t.Misdirect(3, 1);
      t.cluster.Start(3);
    };
    ExpectHeals({"tails: compaction confirms a batch"}, faults, kFourBatchSegments);
  }
}

TEST(MisdirectedBatch, IsNotSuspectedAtTheCostOfTheLastIntactCopy) {
  const auto faults = [](Misdirection& t) {
    CompactWithoutThird(t, /*leaves_batch=*/true);
    const uint64_t end_of_c = (2 * kBatchBytes) + records::kHeaderBytes;
    for (const int node : {1, 2}) {
      t.cluster.process(node).disk().CorruptByte(kSegment, end_of_c - 2);
    }
    t.cluster.Start(3);
    t.cluster.world().RunFor(std::chrono::seconds(3));
    t.Read(2);
    t.cluster.world().RunFor(std::chrono::seconds(3));
  };
  ExpectHeals({"tails: any leader replaces"}, faults, kFourBatchSegments);
}

TEST(MisdirectedBatch, IsNotSuspectedAtTheCostOfALargeBatch) {
  const auto faults = [](Misdirection& t) {
    t.Append(std::string(50'000, 'd'));
    t.cluster.Kill(3);
    t.ReplaceByCompacted(3);
    for (const int node : {1, 2}) t.cluster.process(node).disk().CorruptByte(kSegment, 40'000);
    t.cluster.Start(3);
    t.cluster.world().RunFor(std::chrono::seconds(3));
    t.Read(2);
    t.cluster.world().RunFor(std::chrono::seconds(3));
  };
  ExpectHeals({}, faults, {.compacted = true});
}

TEST(MisdirectedBatch, GivesWayToACompactedOneBeforeACorruptBatchOfItsOwnLog) {
  const auto faults = [](Misdirection& t) {
    CompactWithoutThird(t, /*leaves_batch=*/true);
    t.Misdirect(3, 1);
    // Recovery keeps a corrupt last batch only if an earlier one has identified it.
    t.cluster.process(1).Pause();
    t.cluster.Start(3);
    t.cluster.world().RunFor(std::chrono::seconds(1));
    t.cluster.Kill(3);
    t.cluster.process(1).Resume();
    t.cluster.process(3).disk().CorruptByte(kSegment, (3 * kBatchBytes) - 2);
    t.cluster.Start(3);
  };
  ExpectHeals({}, faults, kFourBatchSegments);
}

TEST(MisdirectedBatch, IsStillComparedAfterAnotherCrash) {
  ExpectHeals({"tails: a recovery confirms what it finds"}, [](Misdirection& t) {
    t.cluster.Kill(3);
    t.Misdirect(3, 2);
    t.cluster.process(1).Pause();
    t.cluster.Start(3);
    t.cluster.world().RunFor(std::chrono::seconds(1));
    t.cluster.Kill(3);
    t.cluster.process(1).Resume();
    t.cluster.Start(3);
  });
}

TEST(MisdirectedBatch, DoesNotCountAsCommittedBeforeTheComparison) {
  ExpectHeals({}, [](Misdirection& t) {
    t.cluster.Kill(3);
    t.Misdirect(3, 2);
    t.cluster.known_high_watermark = Offset(3);
    t.cluster.process(1).Pause();
    t.cluster.Start(3);
    t.cluster.world().RunFor(std::chrono::seconds(1));
    EXPECT_LE(t.cluster.node(3).partition.high_watermark(), Offset(2));
    EXPECT_EQ(t.cluster.node(3).partition.high_watermark_to_save(), Offset(3));
    t.cluster.process(1).Resume();
  });
}

TEST(MisdirectedBatch, HidesNoCommittedBatchAfterTheComparisonIfTooFewAreInSync) {
  Misdirection t(1, /*flush=*/true);
  t.KillAll();
  t.cluster.Change([](PartitionState& state) { state.assignment.min_isr = 3; });
  t.cluster.known_high_watermark = Offset(3);
  for (const int node : {1, 2}) t.cluster.Start(node);
  t.cluster.world().RunFor(std::chrono::seconds(30));
  ASSERT_TRUE(t.cluster.node(1).partition.leads());
  for (const int node : {1, 2}) {
    EXPECT_EQ(t.cluster.node(node).partition.high_watermark(), Offset(3)) << node;
  }
}

TEST(MisdirectedBatch, OfAnElectedLeaderIsOutvoted) {
  ExpectHeals({"tails: the leader is always right"}, [](Misdirection& t) {
    t.KillAll();
    t.Misdirect(1, 1);
    t.StartAll();
  });
}

TEST(MisdirectedBatch, OfAnElectedLeaderGivesWayToOneThatAFollowerHasIdentified) {
  ExpectHeals({"tails: the leader does not ask"}, [](Misdirection& t) {
    for (const int node : {3, 2}) t.Close(node);
    t.KillAll();
    t.Misdirect(1, 2);
    t.StartAll();
  });
}

TEST(MisdirectedBatch, IsNotSuspectedWhereAllLogsAgree) {
  Misdirection t(1, /*flush=*/true);
  t.KillAll();
  t.StartAll();
  bool is_cut = false;
  t.cluster.world().RunUntil([&] {
    for (const int node : {1, 2, 3}) {
      const Partition& replica = t.cluster.node(node).partition;
      is_cut |= replica.is_open() && replica.log()->end() != Offset(3);
    }
    return t.cluster.IsSettled();
  });
  EXPECT_FALSE(is_cut);
  EXPECT_EQ(t.cluster.leader(), 1);
  EXPECT_TRUE(t.Heals());
}

}  // namespace
}  // namespace weir::partition

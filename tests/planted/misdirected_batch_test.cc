// SPDX-License-Identifier: Apache-2.0
// Another partition's batch lands where no identifier describes a segment, with the offset and the
// leader epoch that belong there. These logs have no journal, so that is any batch but the first.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/planted_bug.h"
#include "common/records/batch.h"
#include "storage/partition/cluster_fixture.h"
#include "storage/partition/partition.h"
#include "tests/sim/file_tree.h"
#include "tests/sim/sim_disk.h"

namespace weir::partition {
namespace {

constexpr char kSegment[] = "partition/00000000000000000000.log";

class Misdirection {
 public:
  Misdirection(uint64_t seed, bool flush) : cluster({.seed = seed, .flush = flush}) {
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
  // Node 1 is the last in the ISR, so it is elected first.
  void KillAll() {
    for (const int node : {3, 2, 1}) cluster.Kill(node);
  }
  void StartAll() {
    for (const int node : {1, 2, 3}) cluster.Start(node);
  }
  bool Heals() {
    bool heals = cluster.Settle();
    for (const int node : {1, 2, 3}) {
      const Bytes log = Bytes::FromString(cluster.LogOf(node));
      heals &= PartitionCluster::ValuesOf(log) == acknowledged_;
    }
    return heals;
  }

  PartitionCluster cluster;

 private:
  std::vector<std::string> acknowledged_;
};

// All replicas must have the acknowledged records after `faults`, unless one of `bugs` is planted.
void ExpectHeals(std::initializer_list<std::string_view> bugs,
                 const std::function<void(Misdirection&)>& faults) {
  const auto heals = [&](uint64_t seed) {
    Misdirection t(seed, /*flush=*/seed % 2 == 1);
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

TEST(MisdirectedBatch, IsFoundBehindACorruptBatchOfTheLeader) {
  ExpectHeals({}, [](Misdirection& t) {
    t.cluster.Kill(3);
    t.Misdirect(3, 2);
    t.cluster.process(1).disk().CorruptByte(kSegment,
                                            2 * PartitionCluster::BatchOf("X").size() - 2);
    t.cluster.Start(3);
    t.cluster.world().RunFor(std::chrono::seconds(3));
  });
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

TEST(MisdirectedBatch, OfAnElectedLeaderIsOutvoted) {
  ExpectHeals({"tails: the leader is always right"}, [](Misdirection& t) {
    t.KillAll();
    t.Misdirect(1, 1);
    t.StartAll();
  });
}

TEST(MisdirectedBatch, OfAnElectedLeaderGivesWayToOneThatAFollowerHasIdentified) {
  ExpectHeals({"tails: the leader does not ask"}, [](Misdirection& t) {
    // A clean close writes the identifiers.
    for (const int node : {3, 2}) {
      bool is_closed = false;
      t.cluster.node(node).partition.Close([&](const auto&) { is_closed = true; });
      EXPECT_TRUE(t.cluster.world().RunUntil([&] { return is_closed; }));
    }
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

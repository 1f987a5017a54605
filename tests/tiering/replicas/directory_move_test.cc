// SPDX-License-Identifier: Apache-2.0
// AlterReplicaLogDirs, under load and under faults.
#include <algorithm>
#include <chrono>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "controller/decide/decisions.h"
#include "storage/kafka/schema/alter_partition_reassignments.h"
#include "storage/kafka/schema/alter_replica_log_dirs.h"
#include "storage/kafka/schema/describe_log_dirs.h"
#include "tests/tiering/replicas/cluster_fixture.h"

namespace weir::kafka {
namespace {

using std::chrono::milliseconds;

constexpr std::string_view kMoveRate = "replica.alter.log.dirs.io.max.bytes.per.second";

class DirectoryMoveTest : public ReplicasTest {
 protected:
  struct Described {
    int disk = -1;
    int64_t bytes = 0;
    int64_t lag = 0;
  };
  struct Placement {
    Described current;
    Described future;
  };

  static std::string PathOf(int disk) { return "/disk-" + std::to_string(disk); }
  int16_t Move(const std::string& node, int disk) {
    const std::string path = PathOf(disk);
    const auto answer = Ask<AlterReplicaLogDirsApi>(
        node, {.dirs = {{.path = path, .topics = {{.name = "events", .partitions = {0}}}}}});
    return answer.response.results.at(0).partitions.at(0).error_code;
  }
  Placement Describe(const std::string& node) {
    Placement placement;
    const auto answer = Ask<DescribeLogDirsApi>(node, {.topics = std::nullopt});
    for (const auto& directory : answer.response.results) {
      for (const auto& topic : directory.topics) {
        if (topic.name != "events") continue;
        const auto& replica = topic.partitions.at(0);
        (replica.is_future_key ? placement.future : placement.current) = {
            directory.log_dir == PathOf(0) ? 0 : 1, replica.partition_size, replica.offset_lag};
      }
    }
    return placement;
  }
  // The disk that has the replica once no move is under way, and the other has none of its files.
  int AwaitRest(const std::string& node) {
    Placement placement;
    EXPECT_TRUE(RunUntil([&] {
      placement = Describe(node);
      return placement.future.disk < 0 && placement.current.disk >= 0 &&
             !HasFiles(node, 1 - placement.current.disk);
    }));
    return std::max(placement.current.disk, 0);
  }
  sim::SimDisk& DiskOf(const std::string& node, int disk) {
    return cluster_.world().process(node).disk(static_cast<size_t>(disk));
  }
  bool HasFiles(const std::string& node, int disk) {
    return std::ranges::any_of(DiskOf(node, disk).Files(), [&](const std::string& file) {
      return file.contains(id_.topic.ToString());
    });
  }
  // In the background, while the test goes on.
  void SendFor(Duration time) {
    for (Duration at{}; at < time; at += milliseconds(2)) {
      cluster_.world().After(at, [this] { Send(100); });
    }
  }
};

TEST_F(DirectoryMoveTest, AnOnlyReplicaMovesWhileItServes) {
  Create(1, {});
  Produce(30, 100'000);
  const std::string node = LeaderOf("events", 0);
  for (int round = 0; round < 2; ++round) {
    const int target = 1 - AwaitRest(node);
    SendFor(milliseconds(500));
    ASSERT_EQ(Move(node, target), 0);
    EXPECT_EQ(AwaitRest(node), target);
    cluster_.world().RunFor(std::chrono::seconds(1));
    ExpectAcknowledgedRecords();
  }
}

TEST_F(DirectoryMoveTest, AnEmptyReplicaMoves) {
  Create(3, {});
  const int target = 1 - AwaitRest("node-2");
  ASSERT_EQ(Move("node-2", target), 0);
  EXPECT_EQ(AwaitRest("node-2"), target);
  AwaitHealth();
  Produce(3, 100);
}

TEST_F(DirectoryMoveTest, WaitsWhileTheNextLeaderCatchesUp) {
  Create(3, {});
  std::vector<int32_t> others;
  for (const auto& replica : Record().replicas) {
    if (replica.node != Record().leader) others.push_back(replica.node.value());
  }
  const NodeId next(others.front());
  const int target = 1 - AwaitRest(NameOf(next));
  cluster_.world().network().SetDelay(NameOf(Record().leader), NameOf(next), milliseconds(300),
                                      milliseconds(300));
  Produce(10, 500'000, /*acks=*/1);
  Ask<AlterPartitionReassignmentsApi>(
      "node-1", {.topics = {{.name = "events", .partitions = {{.replicas = others}}}}});
  ASSERT_TRUE(RunUntil([&] { return Record().leader == next; }));
  ASSERT_EQ(Move(NameOf(next), target), 0);
  EXPECT_EQ(AwaitRest(NameOf(next)), target);
  ExpectAcknowledgedRecords();
}

TEST_F(DirectoryMoveTest, AFollowerStaysInSync) {
  Create(3, {});
  Produce(10, 100'000);
  const NodeId follower = Record().replicas.back().node;
  const PartitionEpoch before = Record().partition_epoch;
  const int target = 1 - AwaitRest(NameOf(follower));
  SendFor(milliseconds(300));
  ASSERT_EQ(Move(NameOf(follower), target), 0);
  EXPECT_EQ(AwaitRest(NameOf(follower)), target);
  cluster_.world().RunFor(std::chrono::seconds(15));
  EXPECT_EQ(Record().partition_epoch, before + 1);
  EXPECT_EQ(ReplicaOn(NameOf(follower))->log()->bytes(), Leader()->log()->bytes());
}

TEST_F(DirectoryMoveTest, AThrottledMoveShowsItsLagAndCanBeCancelled) {
  Create(1, {});
  Produce(60, 100'000);
  const std::string node = LeaderOf("events", 0);
  Set(std::to_string(Record().leader.value()), kMoveRate, "1000000");
  const int source = AwaitRest(node);
  ASSERT_EQ(Move(node, 1 - source), 0);
  cluster_.world().RunFor(std::chrono::seconds(2));
  const Placement moving = Describe(node);
  EXPECT_EQ(moving.current.disk, source);
  EXPECT_EQ(moving.future.disk, 1 - source);
  EXPECT_GE(moving.future.bytes, 2'000'000);
  EXPECT_LE(moving.future.bytes, 4'100'000);
  EXPECT_EQ(moving.future.lag, 60 - moving.future.bytes / 100'000);
  ASSERT_EQ(Move(node, source), 0);
  EXPECT_EQ(AwaitRest(node), source);
  ExpectAcknowledgedRecords();
}

TEST_F(DirectoryMoveTest, AMovedReplicaKnowsTheProducersOfDeletedRecords) {
  Create(1, {});
  records::BatchBuilder builder;
  builder.Add(cluster_.client_process().host().clock.WallNow(), "key", "value");
  builder.SetProducer(ProducerId(7), ProducerEpoch(0), 0);
  const Bytes batch = builder.Build();
  Append("events", 0, batch);
  bool is_deleted = false;
  Leader()->DeleteRecords(Offset(1), std::chrono::seconds(10),
                          [&](const Answer<Offset>& start) { is_deleted = start.has_value(); });
  ASSERT_TRUE(RunUntil([&] { return is_deleted; }));
  const std::string node = LeaderOf("events", 0);
  const int target = 1 - AwaitRest(node);
  ASSERT_EQ(Move(node, target), 0);
  EXPECT_EQ(AwaitRest(node), target);
  Append("events", 0, batch);
  EXPECT_EQ(Leader()->log()->start(), Offset(1));
  EXPECT_EQ(Leader()->log()->end(), Offset(1));
}

TEST_F(DirectoryMoveTest, AReplicaIsNotPausedWithoutAController) {
  Create(1, {});
  Produce(3, 100);
  const std::string node = LeaderOf("events", 0);
  const int target = 1 - AwaitRest(node);
  for (const std::string& name : cluster_.controller_names()) cluster_.Kill(name);
  ASSERT_EQ(Move(node, target), 0);
  cluster_.world().RunFor(std::chrono::seconds(1));
  Produce(3, 100);
  for (const std::string& name : cluster_.controller_names()) cluster_.Restart(name);
  EXPECT_EQ(AwaitRest(node), target);
}

TEST_F(DirectoryMoveTest, ATargetWithoutSpaceIsRefused) {
  Create(1, {});
  Produce(30, 100'000);
  const std::string node = LeaderOf("events", 0);
  const int target = 1 - AwaitRest(node);
  sim::SimDisk& disk = DiskOf(node, target);
  disk.faults().capacity = disk.TotalSize() + 2'000'000;
  cluster_.world().RunFor(std::chrono::seconds(2));
  EXPECT_EQ(Move(node, target), Number(ErrorCode::kKafkaStorageError));
}

TEST_F(DirectoryMoveTest, ACompactedReplicaMovesWithItsGaps) {
  Create(1, {{"cleanup.policy", "compact"}, {"internal.segment.bytes", "2000"}});
  Produce(40, 500);
  ASSERT_TRUE(RunUntil([&] { return Leader()->log()->bytes() < 5000; }));
  const std::string node = LeaderOf("events", 0);
  const int target = 1 - AwaitRest(node);
  ASSERT_EQ(Move(node, target), 0);
  EXPECT_EQ(AwaitRest(node), target);
  ExpectAcknowledgedRecords(Offset(39));
  EXPECT_TRUE(Leader()->log()->damages().empty());
  Produce(40, 500);
  EXPECT_TRUE(RunUntil([&] { return Leader()->log()->bytes() < 5000; })) << "compaction resumes";
}

TEST_F(DirectoryMoveTest, TheControllerRefusesASwitchThatIsOutOfDate) {
  Create(1, {});
  const metadata::Node node = *image().nodes.Find(Record().leader);
  const bool is_on_first = Record().replicas[0].directory == node.directories[0];
  const decide::SwitchDirectory current{node.id, node.epoch, id_, Record().partition_epoch,
                                        node.directories[is_on_first ? 1 : 0]};
  const auto code_of = [&](const auto& change) {
    decide::SwitchDirectory command = current;
    change(command);
    const decide::Decision decision = decide::Decide(image(), command, {});
    return decision.answer ? ErrorCode::kNone : decision.answer.error().code;
  };
  EXPECT_EQ(code_of([](auto&) {}), ErrorCode::kNone);
  EXPECT_EQ(code_of([](auto& late) { late.partition_epoch = PartitionEpoch(-1); }),
            ErrorCode::kInvalidUpdateVersion);
  EXPECT_EQ(code_of([](auto& late) { late.node_epoch = kNoNodeEpoch; }),
            ErrorCode::kStaleBrokerEpoch);
  EXPECT_EQ(code_of([](auto& wrong) { wrong.directory = DirectoryId(); }),
            ErrorCode::kLogDirNotFound);
}

// The replication factor, and whether the topic is tiered.
class DirectoryMoveFaultTest : public DirectoryMoveTest,
                               public testing::WithParamInterface<std::tuple<int, bool>> {
 protected:
  enum class Fault { kCrash, kPowerLoss, kSourceFails, kTargetFails, kControllerCrashes, kCount };

  // Returns the process that is to be restarted.
  std::string Inject(Fault fault, const std::string& node, int source) {
    if (fault == Fault::kControllerCrashes) return cluster_.Resolve("active controller").value();
    if (fault == Fault::kPowerLoss) cluster_.PowerLoss(node);
    if (fault == Fault::kSourceFails || fault == Fault::kTargetFails) {
      sim::SimDisk& disk = DiskOf(node, fault == Fault::kSourceFails ? source : 1 - source);
      disk.faults() = {.read_failures = 1, .write_failures = 1, .sync_failures = 1};
      cluster_.world().RunFor(std::chrono::seconds(1));
    }
    return node;
  }
  void Restart(const std::string& name, const std::string& node) {
    if (cluster_.world().process(name).alive()) cluster_.Kill(name);
    for (const int disk : {0, 1}) DiskOf(node, disk).faults() = {};
    cluster_.Restart(name);
    cluster_.world().RunFor(std::chrono::seconds(1));
    AwaitHealth();
  }
};

TEST_P(DirectoryMoveFaultTest, NoAcknowledgedRecordIsLost) {
  const auto [replicas, is_tiered] = GetParam();
  Settings settings = is_tiered ? Tiered() : Settings();
  if (is_tiered) settings["local.retention.bytes"] = "20000";
  Create(replicas, settings);
  Produce(50, 1000);
  sim::Chance& chance = cluster_.world().chance();
  std::set<bool> outcomes;
  for (int round = 0; round < 100 && !HasFailure(); ++round) {
    SCOPED_TRACE(round);
    const std::string node = NameOf(Record().replicas.at(round % replicas).node);
    const int source = AwaitRest(node);
    SendFor(milliseconds(100));
    ASSERT_EQ(Move(node, 1 - source), 0);
    cluster_.world().RunFor(chance.Between(Duration(), Duration(milliseconds(40))));
    const auto fault = static_cast<Fault>(round % static_cast<int>(Fault::kCount));
    Restart(Inject(fault, node, source), node);
    outcomes.insert(AwaitRest(node) == source);
    ExpectAcknowledgedRecords();
  }
  EXPECT_EQ(outcomes.size(), 2U) << "the faults all came before the switch, or all after it";
}

INSTANTIATE_TEST_SUITE_P(Topics, DirectoryMoveFaultTest,
                         testing::Combine(testing::Values(1, 3), testing::Bool()));

}  // namespace
}  // namespace weir::kafka

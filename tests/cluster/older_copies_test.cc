// SPDX-License-Identifier: Apache-2.0
// A node comes back with an older copy of a data folder, as a volume's snapshot has it: it lacks
// what was acknowledged since. Nobody else loses anything by that, and nobody takes the copy for
// the truth unless somebody agrees.
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/driver/admin.h"
#include "client/driver/consumer.h"
#include "client/driver/producer.h"
#include "controller/controller.h"
#include "controller/decide/leaderless.h"
#include "proto/admin/admin.pb.h"
#include "storage/storage_node.h"
#include "tests/checker/replicas.h"
#include "tests/cluster/cluster.h"

namespace weir::cluster {
namespace {

using std::chrono::seconds;

constexpr int kRecords = 10;

class OlderCopies : public testing::TestWithParam<uint64_t> {
 protected:
  void Begin(const std::string& min_insync, int replicas = 3, int disks = 1) {
    cluster_ = std::make_unique<Cluster>(GetParam(), ClusterShape{.disks = disks});
    ASSERT_TRUE(cluster_->Boot()) << cluster_->Ailments();
    ASSERT_TRUE(
        cluster_->CreateTopic("orders", 1, replicas, {{"min.insync.replicas", min_insync}}));
    orders_ = cluster_->active()->machine().committed().partitions.begin()->first;
  }

  void Write() {
    client::Producer producer(cluster_->client_process().host(), cluster_->routing(),
                              client::ProducerConfig{}, [](const client::effect::Settled& settled) {
                                EXPECT_TRUE(settled.answer) << settled.answer.error();
                              });
    for (int i = 0; i < kRecords; ++i) {
      const std::string value = "record " + std::to_string(++written_);
      const WallTime now = cluster_->client_process().host().clock.WallNow();
      ASSERT_TRUE(producer.Send("orders", {.value = Bytes::FromString(value), .timestamp = now}));
    }
    producer.Flush();
    ASSERT_TRUE(world().RunUntil([&] { return producer.idle(); }, seconds(60)));
  }

  // How many of the records are there, each once and in its place.
  int Read() {
    int found = 0;
    std::optional<Answer<void>> ended;
    client::Consumer consumer(cluster_->client_process().host(), cluster_->routing(),
                              {.topic = "orders", .until_end = true},
                              {.records =
                                   [&](PartitionIndex, std::vector<client::ReadRecord> records) {
                                     for (const client::ReadRecord& record : records) {
                                       EXPECT_EQ(record.value->ToString(),
                                                 "record " + std::to_string(++found));
                                     }
                                   },
                               .end = [&](Answer<void> how) { ended = std::move(how); }});
    consumer.Start();
    EXPECT_TRUE(world().RunUntil([&] { return ended.has_value(); }, seconds(60)));
    return found;
  }

  metadata::Partition Record() {
    EXPECT_TRUE(world().RunUntil([this] { return cluster_->active() != nullptr; }, seconds(30)));
    return *cluster_->active()->machine().committed().partitions.Find(orders_);
  }
  bool Comes(const std::function<bool(const metadata::Partition&)>& state) {
    return world().RunUntil([&] { return cluster_->active() && state(Record()); }, seconds(60));
  }
  bool IsActive(int node) {
    const auto* active = cluster_->active();
    const metadata::Node* known =
        active ? active->machine().committed().nodes.Find(NodeId(node)) : nullptr;
    return known && known->is_active();
  }
  Offset EndOn(const std::string& node) {
    const partition::Partition* replica = cluster_->node(node)->Find(orders_);
    return replica && replica->log() ? replica->log()->end() : Offset(-1);
  }

  bool ElectUncleanly() {
    admin::v1::ElectLeadersRequest request;
    request.add_names("topics/orders/partitions/0");
    request.set_election(admin::v1::ElectLeadersRequest::ELECTION_UNCLEAN);
    std::optional<bool> elected;
    cluster_->admin().Call<admin::v1::ElectLeadersResponse>(
        "Partitions/ElectLeaders", request,
        [&](const auto& answer) { elected = answer && answer->results(0).reason().empty(); });
    return world().RunUntil([&] { return elected.has_value(); }, seconds(30)) && *elected;
  }

  // Twenty records, of which a copy of node 2's folder has ten; node 2 is the last one in sync, and
  // comes back with the copy.
  void PutOlderCopyBack() {
    ASSERT_NO_FATAL_FAILURE(Write());
    ASSERT_TRUE(cluster_->Stop(cluster_->node_names()));
    sim::SimDisk& disk = world().process("node-2").disk();
    const sim::FileTree copy = disk.Copy();
    for (const std::string& name : cluster_->node_names()) cluster_->Restart(name);
    ASSERT_TRUE(cluster_->RunUntilHealthy(seconds(60))) << cluster_->Ailments();
    ASSERT_NO_FATAL_FAILURE(Write());
    cluster_->Kill("node-1");
    cluster_->Kill("node-3");
    ASSERT_TRUE(Comes([](const auto& record) { return record.isr == std::vector{NodeId(2)}; }));
    ASSERT_TRUE(cluster_->Stop({"node-2"}));
    disk.PutBack(copy);
    for (const std::string& name : cluster_->node_names()) cluster_->Restart(name);
    ASSERT_TRUE(world().RunUntil([this] { return IsActive(1) && IsActive(2) && IsActive(3); },
                                 seconds(60)));
  }

  using Disks = std::map<std::pair<std::string, size_t>, sim::FileTree>;

  // Stops all nodes, starts them on `disks`, and returns what they had. A disk that is not named
  // is empty.
  Disks RestartAllOn(const Disks& disks, size_t disks_per_node = 1) {
    EXPECT_TRUE(cluster_->Stop(cluster_->node_names()));
    world().RunFor(seconds(5));
    Disks before;
    for (const std::string& name : cluster_->node_names()) {
      for (size_t i = 0; i < disks_per_node; ++i) {
        sim::SimDisk& disk = world().process(name).disk(i);
        before.emplace(std::pair(name, i), disk.Copy());
        disk.Wipe();
        if (disks.contains({name, i})) disk.PutBack(disks.at({name, i}));
      }
      cluster_->Restart(name);
    }
    EXPECT_TRUE(world().RunUntil([this] { return IsActive(1) && IsActive(2) && IsActive(3); },
                                 seconds(60)));
    return before;
  }

  void FailOver() {
    const std::string name = *cluster_->Resolve("active controller");
    cluster_->Kill(name);
    world().RunFor(seconds(10));
    cluster_->Restart(name);
  }

  void ExpectWhole() {
    EXPECT_TRUE(cluster_->RunUntilHealthy(seconds(60))) << cluster_->Ailments();
    EXPECT_EQ(Read(), written_);
    world().RunFor(seconds(1));
    for (const std::string& words : checker::CompareReplicas(*cluster_)) ADD_FAILURE() << words;
    for (const std::string& words : cluster_->failures()) ADD_FAILURE() << words;
  }

  sim::World& world() { return cluster_->world(); }

  std::unique_ptr<Cluster> cluster_;
  PartitionId orders_;
  int written_ = 0;
};

TEST_P(OlderCopies, EraseNothingOnTheOthers) {
  ASSERT_NO_FATAL_FAILURE(Begin("2"));
  ASSERT_NO_FATAL_FAILURE(PutOlderCopyBack());
  ExpectWhole();
}

// The others have left the ISR before, so nobody knows that they have everything.
TEST_P(OlderCopies, WaitForConsentWhereNobodyElseIsKnownToHaveAll) {
  ASSERT_NO_FATAL_FAILURE(Begin("1"));
  ASSERT_NO_FATAL_FAILURE(PutOlderCopyBack());
  world().RunFor(seconds(20));
  // Neither a failover nor another start makes it forget.
  cluster_->Kill(*cluster_->Resolve("active controller"));
  cluster_->Kill("node-2");
  cluster_->Restart("node-2");
  world().RunFor(seconds(20));
  EXPECT_TRUE(decide::WaitsForConsent(Record()));
  EXPECT_EQ(Record().outdated, std::vector{NodeId(2)});
  EXPECT_EQ(EndOn("node-1"), Offset(written_));
  EXPECT_EQ(EndOn("node-3"), Offset(written_));
  for (const std::string& name : cluster_->controller_names()) {
    if (!world().process(name).alive()) cluster_->Restart(name);
  }

  ASSERT_TRUE(ElectUncleanly());
  EXPECT_NE(Record().leader, NodeId(2)) << "who was merely away lacks less";
  ExpectWhole();
  EXPECT_TRUE(Record().outdated.empty());
}

// There is no more than the copy, and somebody who agrees to that.
TEST_P(OlderCopies, OfTheOnlyReplicaLeadWithConsent) {
  ASSERT_NO_FATAL_FAILURE(Begin("1", 1));
  const std::string name = "node-" + std::to_string(Record().leader.value());
  ASSERT_NO_FATAL_FAILURE(Write());
  sim::SimDisk& disk = world().process(name).disk();
  const sim::FileTree copy = disk.Copy();
  // The node runs on for long enough to write another mark.
  world().RunFor(std::chrono::minutes(3));
  ASSERT_NO_FATAL_FAILURE(Write());
  cluster_->PowerLoss(name);
  ASSERT_TRUE(Comes([](const auto& record) { return record.leader == kNoNode; }));
  disk.PutBack(copy);
  cluster_->Restart(name);
  world().RunFor(seconds(20));
  EXPECT_TRUE(decide::WaitsForConsent(Record()));
  ASSERT_TRUE(ElectUncleanly());
  written_ = kRecords;
  ExpectWhole();
  ASSERT_NO_FATAL_FAILURE(Write());
  ExpectWhole();
}

TEST_P(OlderCopies, OfOneDiskOfTwoAreKnownAsWell) {
  ASSERT_NO_FATAL_FAILURE(Begin("1", 1, 2));
  const metadata::Replica replica = Record().replicas.front();
  const std::string name = "node-" + std::to_string(replica.node.value());
  sim::Process& process = world().process(name);
  const size_t home =
      process.disk(0).Contents("identity").find("directory=" + replica.directory.ToString()) !=
              std::string::npos
          ? 0
          : 1;
  ASSERT_NO_FATAL_FAILURE(Write());
  const sim::FileTree copy = process.disk(home).Copy();
  cluster_->Kill(name);
  cluster_->Restart(name);
  ASSERT_TRUE(cluster_->RunUntilHealthy(seconds(60))) << cluster_->Ailments();
  ASSERT_NO_FATAL_FAILURE(Write());
  // Not there for two starts, and then as it was: that is no copy.
  sim::DiskFaults& faults = process.disk(home).faults();
  for (int start = 0; start < 2; ++start) {
    cluster_->Kill(name);
    faults.read_failures = 1;
    cluster_->Restart(name);
    world().RunFor(seconds(15));
    EXPECT_EQ(Record().leader, kNoNode);
  }
  cluster_->Kill(name);
  faults = {};
  cluster_->Restart(name);
  ExpectWhole();

  cluster_->Kill(name);
  process.disk(home).PutBack(copy);
  cluster_->Restart(name);
  world().RunFor(seconds(20));
  EXPECT_TRUE(decide::WaitsForConsent(Record()));
}

TEST_P(OlderCopies, AreNotWhatStartsOnEmptyDirectoriesLeaveBehind) {
  for (const int disks : {1, 2}) {
    ASSERT_NO_FATAL_FAILURE(Begin("2", 3, disks));
    written_ = 0;
    ASSERT_NO_FATAL_FAILURE(Write());
    const auto count = static_cast<size_t>(disks);
    const Disks originals = RestartAllOn({}, count);
    RestartAllOn({}, count);
    FailOver();
    RestartAllOn(originals, count);
    EXPECT_TRUE(Record().outdated.empty());
    ExpectWhole();
  }
}

TEST_P(OlderCopies, AreDetectedAfterAStartOnEmptyDirectories) {
  ASSERT_NO_FATAL_FAILURE(Begin("1", 1));
  const std::string name = "node-" + std::to_string(Record().leader.value());
  ASSERT_NO_FATAL_FAILURE(Write());
  sim::FileTree copy = world().process(name).disk().Copy();
  world().RunFor(std::chrono::minutes(3));
  ASSERT_NO_FATAL_FAILURE(Write());
  Disks disks = RestartAllOn({});
  FailOver();
  disks.at({name, 0}) = std::move(copy);
  RestartAllOn(disks);
  EXPECT_TRUE(decide::WaitsForConsent(Record()));
}

// The partition waits for the lost directory throughout, so the recorded mark is that one's.
TEST_P(OlderCopies, OfAReplacementAreDetectedWhileTheLostDirectoryIsAwaited) {
  ASSERT_NO_FATAL_FAILURE(Begin("1"));
  RestartAllOn({});
  ASSERT_TRUE(cluster_->CreateTopic("later", 1, 3, {}));
  const sim::FileTree copy = world().process("node-2").disk().Copy();
  world().RunFor(std::chrono::minutes(3));
  ASSERT_TRUE(cluster_->Stop(cluster_->node_names()));
  world().process("node-2").disk().PutBack(copy);
  cluster_->Restart("node-2");
  ASSERT_TRUE(world().RunUntil([this] { return cluster_->active() != nullptr; }, seconds(30)));
  world().RunFor(seconds(20));
  const metadata::Image& image = cluster_->metadata();
  const PartitionId later{image.TopicNamed("later")->id, PartitionIndex(0)};
  EXPECT_EQ(image.partitions.Find(later)->outdated, std::vector{NodeId(2)});
}

// A rolling restart moves every replica to a wrong directory. The originals are out of date from
// then on, but may be all that is left.
TEST_P(OlderCopies, AreKeptWhileThePartitionWaitsForAnotherDirectory) {
  ASSERT_NO_FATAL_FAILURE(Begin("2"));
  ASSERT_NO_FATAL_FAILURE(Write());
  Disks originals;
  for (const std::string& name : cluster_->node_names()) {
    ASSERT_TRUE(cluster_->Stop({name}));
    originals.emplace(std::pair(name, 0), world().process(name).disk().Copy());
    world().process(name).disk().Wipe();
    cluster_->Restart(name);
    world().RunFor(seconds(5));
    ExpectWhole();
  }
  const Disks replacements = RestartAllOn(originals);
  world().RunFor(seconds(5));
  EXPECT_EQ(Record().leader, kNoNode);
  for (const std::string& name : cluster_->node_names()) {
    EXPECT_TRUE(std::ranges::any_of(world().process(name).disk().Files(), [](const auto& file) {
      return file.starts_with("set-aside/") && file.ends_with(".log");
    })) << name;
  }
  RestartAllOn(replacements);
  ExpectWhole();
}

INSTANTIATE_TEST_SUITE_P(Seeds, OlderCopies, testing::Range<uint64_t>(1, 5));

}  // namespace
}  // namespace weir::cluster

// SPDX-License-Identifier: Apache-2.0
#include "controller/service/findings.h"

#include <gmock/gmock.h>
#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include "common/metadata/mirror.h"
#include "common/metadata/tiering.h"
#include "controller/features/features.h"
#include "controller/service/health.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::service {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr int64_t kMebibyte = 1 << 20;

DirectoryId DirectoryOf(int node) {
  return DirectoryId(Uuid::FromRandom(1, static_cast<uint64_t>(node)));
}

// Three controllers, the first of which is active, and three nodes that share partition orders/0:
// all is well.
class HealthOf : public testing::Test {
 protected:
  HealthOf() {
    facts_.quorum.leader =
        quorum::Quorum::Leader{.id = ControllerId(1), .endpoint = "c1:1", .term = Term(1)};
    facts_.quorum.last = LogIndex(50);
    facts_.settled = LogIndex(40);
    facts_.features = {{"metadata", 1, 1}};
    facts_.image.features.Set("metadata", 1);
    facts_.image.topics.Set(kOrders, {.id = kOrders, .name = "orders", .created_at = {}});
    metadata::Partition partition;
    for (int id = 1; id <= 3; ++id) {
      quorum::Quorum::VoterDescription voter;
      voter.voter.id.controller = ControllerId(id);
      voter.voter.endpoint = "c" + std::to_string(id) + ":1";
      voter.match = LogIndex(50);
      facts_.quorum.voters.push_back(voter);
      metadata::Node node;
      node.id = NodeId(id);
      node.state = metadata::NodeState::kActive;
      node.directories = {DirectoryOf(id)};
      node.features = facts_.features;
      facts_.image.nodes.Set(node.id, node);
      facts_.disks[node.id] = {Disk(id, 100)};
      partition.replicas.push_back({node.id, DirectoryOf(id)});
      partition.isr.push_back(node.id);
    }
    partition.leader = NodeId(1);
    facts_.image.partitions.Set(kFirst, partition);
  }

  static node::v1::Disk Disk(int node, int64_t free) {
    node::v1::Disk disk;
    disk.set_directory_id(DirectoryOf(node).ToBytes());
    disk.set_path("/disks/a");
    disk.set_total_bytes(1000 * kMebibyte);
    disk.set_free_bytes(free * kMebibyte);
    disk.set_reserved_bytes(50 * kMebibyte);
    disk.set_full(free < 50);
    return disk;
  }
  template <class Change>
  void ChangeNode(int id, Change change) {
    metadata::Node node = *facts_.image.nodes.Find(NodeId(id));
    change(node);
    facts_.image.nodes.Set(node.id, node);
  }
  template <class Change>
  void ChangePartition(Change change) {
    metadata::Partition partition = *facts_.image.partitions.Find(kFirst);
    change(partition);
    facts_.image.partitions.Set(kFirst, partition);
  }
  // A line for each: "! reason subject: message", or with "?" for a warning.
  std::string Told() const {
    std::string told;
    for (const auto& finding : Examine(facts_, FindersOf(AllFeatures()))) {
      const bool is_warning = finding.severity() == admin::v1::Finding::SEVERITY_WARNING;
      told += (is_warning ? "? " : "! ") + finding.reason() + " " + finding.subject() + ": " +
              finding.message() + "\n";
    }
    return told;
  }

  static inline const TopicId kOrders{Uuid::FromRandom(5, 5)};
  static inline const PartitionId kFirst{kOrders, PartitionIndex(0)};
  HealthFacts facts_;
};

TEST_F(HealthOf, AClusterThatIsWellSaysNothing) { EXPECT_EQ(Told(), ""); }

TEST_F(HealthOf, ACorruptReplicaNamesItsRangesAndCountsTheRest) {
  node::v1::HealthReport& report = facts_.reports.emplace_back();
  report.set_node_id(2);
  auto& damaged = *report.add_damaged_replicas();
  damaged.set_topic_id(kOrders.ToBytes());
  damaged.set_start_offset(3);
  damaged.set_end_offset(4);
  node::v1::OffsetSpan& later = *damaged.add_later_ranges();
  later.set_start_offset(10);
  later.set_end_offset(20);
  damaged.set_unlisted_range_count(2);
  EXPECT_THAT(Told(), testing::HasSubstr("at the offsets 3, 10 to 19 and in 2 more ranges, "));
  EXPECT_THAT(Told(), testing::EndsWith("weir partition accept-loss orders/0\n"));
}

TEST_F(HealthOf, SuspectedLossesAreNamedForTwentyPartitionsAndCountedForTheRest) {
  ChangePartition([](metadata::Partition& partition) {
    partition.AddSuspectedLoss(Offset(5), Offset(8));
    partition.AddSuspectedLoss(Offset(30), std::nullopt);
  });
  EXPECT_THAT(Told(),
              testing::StartsWith(
                  "? records_may_be_lost topics/orders/partitions/0: orders/0 may have lost "
                  "acknowledged records at the offsets 5 to 7 and perhaps above, 30 and above, "));
  const metadata::Partition partition = *facts_.image.partitions.Find(kFirst);
  for (int i = 1; i < 23; ++i) facts_.image.partitions.Set({kOrders, PartitionIndex(i)}, partition);
  EXPECT_THAT(Told(), testing::HasSubstr("accept-loss orders/19\n? records_may_be_lost : 3 more "));
}

TEST_F(HealthOf, ALossThatTheMetadataCannotHoldYetIsReportedToo) {
  facts_.unrecorded_losses.emplace(kFirst, Offset(5));
  EXPECT_THAT(Told(),
              testing::StartsWith("? records_may_be_lost topics/orders/partitions/0: "
                                  "orders/0 may have lost acknowledged records from offset 5"));
}

TEST_F(HealthOf, ACertificateIsDueInItsLastFortnightOrItsLastFifth) {
  constexpr int64_t kHour = 3'600'000;
  auto* certificate = facts_.security.emplace_back().add_certificates();
  certificate->set_path("node.crt");
  auto told_with = [&](int64_t life_hours, int64_t left_hours) {
    certificate->set_not_after_ms(life_hours * kHour);
    facts_.now = {(life_hours - left_hours) * kHour};
    return Told();
  };
  EXPECT_EQ(told_with(365 * 24, 15 * 24), "");
  EXPECT_THAT(told_with(365 * 24, 13 * 24),
              testing::StartsWith("? certificate_expiring nodes/0: the certificate node.crt of "
                                  "node 0 expires in 13 days"));
  EXPECT_EQ(told_with(24, 6), "");
  EXPECT_THAT(told_with(24, 4), testing::HasSubstr("expires in 4 hours"));
  EXPECT_THAT(told_with(24, 0), testing::StartsWith("! certificate_expired nodes/0"));
  certificate->set_reload_error("the key does not match");
  EXPECT_THAT(told_with(24, 23), testing::StartsWith("? certificate_not_reloaded nodes/0"));
}

TEST_F(HealthOf, AnIssuerThatIsDownIsUnhealthyOnlyWithoutItsKeys) {
  facts_.security.emplace_back().set_issuer_failure("connection refused");
  EXPECT_THAT(Told(), testing::StartsWith("! issuer_keys_unavailable"));
  facts_.security.back().set_has_issuer_keys(true);
  EXPECT_THAT(Told(), testing::StartsWith("? issuer_keys_unavailable"));
}

TEST_F(HealthOf, OpenListenersOfManyProcessesAreOneWarning) {
  for (int id = 1; id <= 5; ++id) {
    facts_.security.emplace_back().set_id(id);
    facts_.security.back().add_exposed_listeners(id == 1 ? "client" : "kafka");
  }
  EXPECT_EQ(Told(),
            "? unauthenticated_listener : other machines can connect without authentication to "
            "node 1, node 2, node 3 and 2 more (listeners client, kafka). See "
            "docs/operations/security.md\n");
}

TEST_F(HealthOf, AclsThatDoNotHoldEverywhereAreAWarning) {
  using node::v1::SecurityReport;
  facts_.image.security.acls.Set({.resource_name = "orders", .principal = "User:alice"}, {});
  facts_.security.resize(2);
  for (auto& report : facts_.security) report.set_authorization(SecurityReport::AUTHORIZATION_LOG);
  EXPECT_THAT(Told(), testing::StartsWith("? authorization_not_enforced"));
  facts_.security[0].set_authorization(SecurityReport::AUTHORIZATION_ENFORCE);
  EXPECT_THAT(Told(), testing::StartsWith("? authorization_differs"));
  facts_.security[1].set_authorization(SecurityReport::AUTHORIZATION_ENFORCE);
  EXPECT_EQ(Told(), "");
  facts_.security[1].add_super_users("User:bob");
  EXPECT_THAT(Told(), testing::StartsWith("? authorization_differs"));
}

TEST_F(HealthOf, ADeadControllerIsNamed) {
  facts_.quorum.voters[2].silence = seconds(12);
  EXPECT_EQ(Told(),
            "! controller_away controllers/3: controller 3 at c3:1 has not responded for 12 s. "
            "If its process has ended, start it. Otherwise check its log, its machine and its "
            "network. If it is permanently lost, run weir quorum remove 3 and add "
            "another controller. If one more fails, the quorum loses its majority\n");
  facts_.quorum.voters[2].silence = milliseconds(300);
  EXPECT_EQ(Told(), "");
}

TEST_F(HealthOf, AProcessThatRespondsIsNotToBeStarted) {
  facts_.quorum.voters[2].silence = seconds(12);
  facts_.controller_disks[ControllerId(3)] = {};
  facts_.disks.erase(NodeId(2));
  facts_.registering = {NodeId(2)};
  EXPECT_THAT(Told(), testing::MatchesRegex("! controller_away [^\n]* is running, [^\n]*\n"
                                            "! nodes_down [^\n]* is running, [^\n]*\n"));
  EXPECT_THAT(Told(), testing::Not(testing::HasSubstr("start")));
}

TEST_F(HealthOf, AControllersDiskIsLowBeforeItIsFull) {
  node::v1::ControllerDisk& disk = facts_.controller_disks[ControllerId(1)];
  disk.set_total_bytes(100'000 * kMebibyte);
  disk.set_free_bytes(512 * kMebibyte);
  EXPECT_EQ(Told(), "");
  disk.set_free_bytes(511 * kMebibyte);
  EXPECT_THAT(Told(), testing::StartsWith("? controller_disk_low controllers/1: "));
  disk.set_total_bytes(1000 * kMebibyte);
  EXPECT_EQ(Told(), "") << "half of a small disk is free";
  disk.set_is_full(true);
  EXPECT_THAT(Told(), testing::StartsWith("! controller_disk_full controllers/1: "));
}

TEST_F(HealthOf, MetadataIsStalledWithoutProgressAndNotByItsBacklog) {
  facts_.quorum.commit = LogIndex(50);
  facts_.quorum.voters[0].match = LogIndex(51);
  facts_.quorum.uncommitted_age = seconds(60);
  facts_.quorum.commit_stall = seconds(4);
  EXPECT_EQ(Told(), "");
  facts_.quorum.commit_stall = seconds(5);
  EXPECT_THAT(Told(), testing::MatchesRegex(
                          "! metadata_stalled .* by controller 2, controller 3\\. Check.*"));
}

TEST_F(HealthOf, AStalledPartitionCountsOnlyInItsLeadersEpoch) {
  node::v1::HealthReport& report = facts_.reports.emplace_back();
  report.set_node_id(1);
  auto& stalled = *report.add_stalled_partitions();
  stalled.set_topic_id(kOrders.ToBytes());
  stalled.set_leader_epoch(facts_.image.partitions.Find(kFirst)->leader_epoch.value());
  EXPECT_THAT(Told(), testing::StartsWith("! partitions_stalled nodes/1: node 1 has not begun"));
  stalled.set_is_serving(true);
  stalled.add_awaited_nodes(3);
  EXPECT_THAT(Told(), testing::HasSubstr("have not been stored by node 3."));
  stalled.add_awaited_nodes(1);
  EXPECT_THAT(Told(), testing::HasSubstr("has not stored the records itself"));
  ChangePartition([](auto& partition) { ++partition.leader_epoch; });
  EXPECT_EQ(Told(), "");
}

TEST_F(HealthOf, TwoNodesMustNotShareAnAddress) {
  const auto advertise = [&](int id, std::vector<metadata::Listener> listeners) {
    listeners.push_back({"internal", "host-" + std::to_string(id), 9293});
    ChangeNode(id, [&](auto& node) { node.listeners = listeners; });
  };
  for (const int id : {1, 3}) advertise(id, {{"kafka", "127.0.0.1", 9092}});
  EXPECT_THAT(Told(),
              testing::MatchesRegex("! address_shared nodes/3: .*127.0.0.1:9092.*node 1.*"));
  for (const int id : {1, 3}) advertise(id, {{"client", "::1", 9292}, {"kafka", "proxy", id}});
  EXPECT_THAT(Told(), testing::MatchesRegex("\\? address_shared .*--advertise_client\n"));
  facts_.disks.erase(NodeId(1));
  EXPECT_THAT(Told(), testing::Not(testing::HasSubstr("address_shared")));
}

TEST_F(HealthOf, AnUnreachedAddressIsUnhealthyOnlyIfThatIsCertain) {
  ChangeNode(1, [](auto& node) { node.listeners = {{"kafka", "proxy", 9092}}; });
  node::v1::HealthReport& report = facts_.reports.emplace_back();
  report.set_node_id(1);
  auto& unreached = *report.add_unreached_listeners();
  unreached.set_name("kafka");
  unreached.set_address("proxy:9092");
  EXPECT_THAT(Told(), testing::StartsWith("? address_unverified nodes/1: "));
  unreached.set_is_conclusive(true);
  EXPECT_THAT(Told(), testing::StartsWith("! address_unreachable nodes/1: "));
  ChangeNode(1, [](auto& node) { node.listeners[0].port = 9093; });
  EXPECT_EQ(Told(), "");
}

// Right after a failover nobody knows yet who lives.
TEST_F(HealthOf, AControllerThatTheActiveOneHasNotHeardOfIsMissed) {
  facts_.quorum.voters[1].match = LogIndex(0);
  EXPECT_TRUE(Told().starts_with("! controller_behind controllers/2: ")) << Told();
}

TEST_F(HealthOf, AControllerIsBehindByTimeAndNotByEntries) {
  facts_.quorum.voters[1].match = LogIndex(40);
  EXPECT_EQ(Told(), "");
  facts_.quorum.voters[1].match = LogIndex(39);
  EXPECT_TRUE(Told().starts_with("! controller_behind controllers/2: ")) << Told();
  facts_.quorum.voters[1].voter.is_learner = true;
  EXPECT_TRUE(Told().starts_with("? controller_joining controllers/2: ")) << Told();
}

TEST_F(HealthOf, TheActiveControllerIsBehindIfItsDiskHangs) {
  facts_.quorum.voters[0].match = LogIndex(39);
  EXPECT_TRUE(Told().starts_with("! controller_behind controllers/1: ")) << Told();
}

TEST_F(HealthOf, ANodeThatIsAwayIsOneWithoutASession) {
  facts_.disks.erase(NodeId(2));
  EXPECT_EQ(Told(),
            "! nodes_down nodes/2: node 2 is offline. If its process has ended, start it. "
            "Otherwise check its log, its machine, and its network path to the controllers. If it "
            "is permanently "
            "lost, add a node first, and then rebuild its replicas on other nodes with weir node "
            "decommission 2\n");
  ChangeNode(2, [](auto& node) { node.state = metadata::NodeState::kFenced; });
  EXPECT_TRUE(Told().starts_with("! nodes_down nodes/2: node 2 is offline")) << Told();
  facts_.disks[NodeId(2)] = {};
  EXPECT_TRUE(
      Told().starts_with("! nodes_down nodes/2: node 2 is starting and still opening its replicas"))
      << Told();
}

TEST_F(HealthOf, ANodeThatWasEmptiedIsNotForgotten) {
  ChangeNode(3, [](auto& node) { node.duty = metadata::NodeDuty::kDraining; });
  EXPECT_EQ(Told(), "") << "it is on its way";
  ChangePartition([](auto& partition) {
    partition.replicas.pop_back();
    partition.isr.pop_back();
  });
  EXPECT_EQ(Told(),
            "? node_drained nodes/3: node 3 is drained and gets no new replicas. To return it to "
            "service, run weir node undrain 3\n");
  ChangeNode(3, [](auto& node) { node.duty = metadata::NodeDuty::kDecommissioning; });
  facts_.disks.erase(NodeId(3));
  EXPECT_EQ(Told(),
            "? node_gone nodes/3: node 3 is decommissioned, empty and stopped. Remove it with weir "
            "node remove 3\n");
}

TEST_F(HealthOf, APartitionThatCannotLeaveIsAWarning) {
  facts_.draining = {.replicas_left = 4, .moving = 0, .stuck = 2, .why_stuck = "no other node"};
  EXPECT_EQ(Told(),
            "? drain_stuck : 2 partitions cannot be reassigned away from a draining node or a "
            "failed disk: no other node\n");
}

TEST_F(HealthOf, ADiskTellsItsRoomBeforeItIsFull) {
  facts_.disks[NodeId(1)] = {Disk(1, 99)};
  EXPECT_EQ(
      Told(),
      "? disk_low nodes/1: data directory /disks/a of node 1 is almost full: 99 MiB of 1000 MiB "
      "are free, and 50 MiB are reserved. Free up space before produce requests are rejected\n");
  facts_.disks[NodeId(1)] = {Disk(1, 49)};
  EXPECT_EQ(Told(),
            "! disk_full nodes/1: data directory /disks/a of node 1 is full: 49 MiB of 1000 MiB "
            "are free, and 50 MiB are reserved. Produce requests to it are rejected. Shorten "
            "retention, or reassign partitions to other nodes\n");
}

TEST_F(HealthOf, AFailedDiskIsToldOnceWhoeverSaysIt) {
  ChangeNode(1, [](auto& node) { node.failed_directories = node.directories; });
  EXPECT_TRUE(Told().starts_with(
      "! disk_failed nodes/1: a data directory of node 1 has failed (see the node's log). "))
      << Told();
  facts_.disks[NodeId(1)][0].set_failure("sync: I/O error \xff");
  EXPECT_TRUE(Told().starts_with(
      "! disk_failed nodes/1: data directory /disks/a of node 1 has failed (sync: I/O error ?). "))
      << Told();
  EXPECT_EQ(Examine(facts_, FindersOf(AllFeatures())).size(), 1u);
}

TEST_F(HealthOf, PartitionsAreCountedAndTheFirstNamed) {
  ChangePartition([](auto& partition) { partition.isr = {NodeId(1)}; });
  EXPECT_EQ(
      Told(),
      "! under_replicated_partitions : 1 partition (orders/0) has replicas that are not in sync. "
      "If they do not catch up, check that their nodes are running and have free disk space\n");
  facts_.image.configs.Set(
      {metadata::ConfigScope::kTopic, kOrders.ToString(), "min.insync.replicas"}, "2");
  EXPECT_TRUE(
      Told().starts_with("! partitions_below_min_insync : 1 partition (orders/0) has fewer in-sync "
                         "replicas than min.insync.replicas"))
      << Told();
  ChangePartition([](auto& partition) { partition.leader = kNoNode; });
  for (int i = 1; i < 5; ++i) {
    facts_.image.partitions.Set({kOrders, PartitionIndex(i)},
                                *facts_.image.partitions.Find(kFirst));
  }
  EXPECT_TRUE(
      Told().starts_with("! leaderless_partitions : 5 partitions (orders/0, orders/1, "
                         "orders/2, ...) have no leader"))
      << Told();
}

TEST_F(HealthOf, AFeatureThatLagsIsAWarning) {
  facts_.features = {{"metadata", 1, 2}};
  EXPECT_TRUE(
      Told().starts_with("? feature_behind features/metadata: feature metadata stays at level 1 "
                         "because of nodes/1, nodes/2, nodes/3, which may be offline"))
      << Told();
  for (int id = 1; id <= 3; ++id) {
    ChangeNode(id, [this](auto& node) { node.features = facts_.features; });
  }
  EXPECT_EQ(Told(),
            "? feature_behind features/metadata: feature metadata is at level 1, and all processes "
            "support 2. Run weir feature upgrade metadata 2 once you are sure that you will not "
            "downgrade\n");
}

TEST_F(HealthOf, TheWorstComesFirst) {
  facts_.disks[NodeId(1)] = {Disk(1, 99)};
  facts_.disks[NodeId(2)] = {Disk(2, 10)};
  const Findings findings = Examine(facts_, FindersOf(AllFeatures()));
  ASSERT_EQ(findings.size(), 2u);
  EXPECT_EQ(findings[0].reason(), "disk_full");
}

TEST(SettledIndex, IsWhatCommittedTenSecondsAgo) {
  SettledIndex settled;
  const Instant begin = Instant{} + seconds(100);
  EXPECT_EQ(settled.At(begin), LogIndex(0));
  settled.Committed(LogIndex(5), begin);
  settled.Committed(LogIndex(6), begin + milliseconds(500));
  settled.Committed(LogIndex(9), begin + seconds(4));
  EXPECT_EQ(settled.At(begin + seconds(9)), LogIndex(0));
  EXPECT_EQ(settled.At(begin + seconds(10)), LogIndex(6));
  EXPECT_EQ(settled.At(begin + seconds(60)), LogIndex(9));
}

TEST_F(HealthOf, AStuckStableOffsetCountsOnlyAsItsLeaderReportsIt) {
  node::v1::HealthReport& report = facts_.reports.emplace_back();
  auto* stuck = report.add_stuck_partitions();
  stuck->set_topic_id(kOrders.ToBytes());
  stuck->set_last_stable_offset(7);
  report.set_node_id(2);
  EXPECT_EQ(Told(), "");
  report.set_node_id(1);
  EXPECT_TRUE(
      Told().starts_with("! last_stable_offset_stuck topics/orders/partitions/0: "
                         "read_committed consumers of orders/0 cannot read past offset 7"))
      << Told();
  stuck->set_partition(1);
  EXPECT_EQ(Told(), "");
}

TEST_F(HealthOf, AStuckStableOffsetOfACopyPointsToItsMirror) {
  facts_.image.mirrored_topics.Set(kOrders, {.mirror = "old"});
  node::v1::HealthReport& report = facts_.reports.emplace_back();
  report.set_node_id(1);
  report.add_stuck_partitions()->set_topic_id(kOrders.ToBytes());
  EXPECT_THAT(Told(), testing::HasSubstr("weir mirror describe old"));
  EXPECT_THAT(Told(), testing::Not(testing::HasSubstr("weir transaction list")));
}

TEST_F(HealthOf, AMirrorHasOneFindingForEachCause) {
  using Problem = admin::v1::MirrorProblem;
  const auto report = [&](Problem::Cause cause, int32_t partition_count, const std::string& text) {
    node::v1::MirrorReport& problem = *facts_.reports.emplace_back().add_mirrors();
    problem.set_mirror("old");
    problem.set_mirror_created_in(7);
    problem.set_cause(cause);
    problem.set_partition_count(partition_count);
    problem.set_message(text);
    problem.set_next_step("act");
  };
  report(Problem::CAUSE_SOURCE_WRITTEN, 1, "written");
  report(Problem::CAUSE_NOT_COPIED, 0, "a\x1b");
  report(Problem::CAUSE_DIVERGED, 2, "orders-0: lost");
  report(Problem::CAUSE_DIVERGED, 1, "orders-1: lost");
  EXPECT_EQ(Told(), "");
  facts_.image.mirrors.Set("old", {.name = "old", .created_in = LogIndex(8)});
  EXPECT_EQ(Told(), "");
  facts_.image.mirrors.Set("old", {.name = "old", .created_in = LogIndex(7)});
  EXPECT_EQ(Told(),
            "! mirror_stuck mirrors/old: mirror old is stuck in 3 partitions: orders-0: lost. Next "
            "step: act\n"
            "? mirror_not_copied mirrors/old: mirror old: a?. Next step: act\n"
            "? mirror_source_written mirrors/old: mirror old: written. Next step: act\n");
}

TEST_F(HealthOf, MissingTopicsAreBoundedAndTheirClientsQuoted) {
  node::v1::HealthReport& report = facts_.reports.emplace_back();
  auto add = [&](const std::string& topic, const std::string& client) {
    auto* missing = report.add_missing_topics();
    missing->set_topic(topic);
    missing->set_client_id(client);
    missing->set_client_host("h");
  };
  add("a; reboot", "c");
  EXPECT_EQ(Told(), "");
  for (const char* client : {"a\"\x1b[2J\xff", "b", "b", "c", "d"}) add("events", client);
  EXPECT_EQ(
      Told(),
      "? missing_topic topics/events: topic events does not exist, and automatic creation is "
      "off; it was requested by client \"a\\\"?[2J?\" at h, client \"b\" at h, client \"c\" at "
      "h and others. Create it with weir topic create events, or let clients create topics "
      "with weir config set auto.create.topics.enable=true\n");
  for (int i = 0; i < 100; ++i) add("t" + std::to_string(i), "c");
  EXPECT_EQ(Examine(facts_, FindersOf(AllFeatures())).size(), 21u);
}

TEST_F(HealthOf, OutdatedClientsAreBoundedAndQuoted) {
  node::v1::HealthReport& report = facts_.reports.emplace_back();
  auto add = [&](const std::string& client, const std::string& host, int version) {
    auto* outdated = report.add_outdated_clients();
    outdated->set_client_id(client);
    outdated->set_client_host(host);
    outdated->set_api("Fetch");
    outdated->set_version(version);
    outdated->set_version_min(4);
  };
  for (const char* host : {"a", "b", "c", "d"}) add("x\"\x1b[2J\xff", host, *host == 'a' ? 2 : 3);
  EXPECT_EQ(
      Told(),
      "? outdated_client : client \"x\\\"?[2J?\" at a, b, c and others is disconnected, because "
      "it uses protocol versions that Kafka 4 has removed: Fetch 2 (the oldest is 4), Fetch 3 "
      "(the oldest is 4). Set the Kafka version in its configuration to 2.1.0 or later, or "
      "upgrade its client library\n");
  for (int i = 0; i < 100; ++i) add(std::to_string(i), "a", 3);
  EXPECT_EQ(Examine(facts_, FindersOf(AllFeatures())).size(), 21u);
}

class TieredHealthOf : public HealthOf {
 protected:
  TieredHealthOf() {
    facts_.image.bucket.origin = ClusterId(Uuid::FromRandom(7, 7));
    facts_.image.remote_logs.Set(kFirst, {.is_active = true});
    for (int id = 1; id <= 3; ++id) {
      ChangeNode(id, [](auto& node) { node.features.push_back({metadata::kBucketFeature, 1, 1}); });
    }
  }

  node::v1::TieringReport& ReportOf(int node, const std::string& text) {
    node::v1::HealthReport& report = facts_.reports.emplace_back();
    report.set_node_id(node);
    EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString("location: 's3://b/p' " + text,
                                                              report.mutable_tiering()));
    return *report.mutable_tiering();
  }
};

TEST_F(TieredHealthOf, ABucketThatIsDownHidesItsConsequencesAndMattersOnlyIfItIsUsed) {
  EXPECT_EQ(Told(), "");
  ReportOf(2, "failing_uploads { count: 1 } upload_failure { message: 'timed out' }");
  ReportOf(2, "read_failure { message: 'refused' }");
  EXPECT_THAT(Told(), testing::MatchesRegex("! bucket_unavailable nodes/2: node 2 cannot use "
                                            "s3://b/p: refused[^\n]*\n"));
  facts_.image.remote_logs.Set(kFirst, {});
  EXPECT_THAT(Told(), testing::StartsWith("? bucket_unavailable"));
}

TEST_F(TieredHealthOf, TheShardsOfANodeAddUp) {
  ReportOf(1, "failing_uploads { count: 2 } upload_failure { message: 'no controller' }")
      .mutable_failing_uploads()
      ->set_topic_id(kOrders.ToBytes());
  ReportOf(1,
           "failing_uploads { count: 3 partition: 4 } is_slow: true "
           "upload_failure { message: '403' is_access_denied: true }");
  EXPECT_THAT(Told(),
              testing::MatchesRegex(". uploads_failing nodes/1: node 1 cannot upload orders/0 and "
                                    "4 more: no controller[^\n]*\n. bucket_slow nodes/1[^\n]*\n"));
}

TEST_F(TieredHealthOf, AnObjectThatTwoNodesReportIsDamagedOnce) {
  for (const int node : {1, 2}) {
    ReportOf(node, "damaged_objects { start_offset: 10 end_offset: 20 is_missing: true }")
        .mutable_damaged_objects(0)
        ->set_topic_id(kOrders.ToBytes());
  }
  EXPECT_THAT(Told(), testing::MatchesRegex(
                          "! damaged_objects topics/orders/partitions/0: the object with offsets "
                          "10 to 19 of orders/0 is missing from the bucket\\. [^\n]*\n"));
}

TEST_F(TieredHealthOf, AnUnreadableObjectIsNotToBeGivenUp) {
  ReportOf(1, "damaged_objects { end_offset: 20 is_unreadable: true }")
      .mutable_damaged_objects(0)
      ->set_topic_id(kOrders.ToBytes());
  EXPECT_THAT(Told(), testing::HasSubstr("orders/0 is unreadable in the bucket"));
  EXPECT_THAT(Told(), testing::Not(testing::HasSubstr("discard")));
}

TEST_F(TieredHealthOf, NamesTheTopicsWhoseRecordsNoBackupHas) {
  uint64_t count = 0;
  const auto add = [&](const std::string& name, bool is_tiered) {
    const TopicId id(Uuid::FromRandom(8, ++count));
    facts_.image.topics.Set(id, {.id = id, .name = name, .is_tiered_by_default = is_tiered});
    facts_.image.topic_ids.Set(name, id);
    return id.ToString();
  };
  add("__consumer_offsets", false);
  const std::string uploaded = add("uploaded", true);
  EXPECT_EQ(Told(), "");
  add("plain", false);
  facts_.image.configs.Set({metadata::ConfigScope::kTopic, uploaded, "remote.log.copy.disable"},
                           "true");
  EXPECT_THAT(Told(), testing::MatchesRegex(
                          "\\? topics_not_backed_up topics/plain: [^\n]* empty: plain\\.[^\n]*\n"
                          "\\? topics_not_backed_up topics/uploaded: [^\n]*disable=false\n"));
  for (int i = 10; i < 40; ++i) add("t" + std::to_string(i), false);
  EXPECT_THAT(Told(), testing::HasSubstr("t27, t28 and 11 more."));
}

TEST_F(TieredHealthOf, KnowsThatEarlierBackupsHaveATopicWhoseTieringIsOff) {
  facts_.image.topic_ids.Set("orders", kOrders);
  EXPECT_THAT(Told(), testing::HasSubstr("no backup has the new records of these topics"));
  facts_.image.remote_logs.Set(kFirst, {.is_active = false});
  EXPECT_THAT(Told(), testing::HasSubstr("Backups from before that keep their uploaded records"));
  EXPECT_THAT(Told(), testing::Not(testing::HasSubstr("no backup has")));
}

TEST_F(TieredHealthOf, ANodeWithoutABucketAndAnUnfinishedRestoreAreUnhealthy) {
  ChangeNode(3, [](auto& node) { node.features.pop_back(); });
  facts_.image.bucket.is_restoring = true;
  ReportOf(1, "is_backup_overdue: true");
  EXPECT_THAT(Told(), testing::MatchesRegex("! restore_unfinished [^\n]*\n"
                                            "! node_without_bucket nodes/3[^\n]*\n"));
}

TEST(NodeReports, KeepsTheLatestOfEachShardUntilItExpires) {
  NodeReports reports;
  node::v1::HealthReport report;
  const Instant start;
  ASSERT_TRUE(reports.Put(report, start));
  report.set_shard(1);
  ASSERT_TRUE(reports.Put(report, start));
  ASSERT_TRUE(reports.Put(report, start + seconds(10)));
  report.add_missing_topics()->set_client_id(std::string(kMebibyte, 'x'));
  EXPECT_FALSE(reports.Put(report, start));
  EXPECT_EQ(reports.Current(start + seconds(10)).size(), 2u);
  EXPECT_EQ(reports.Current(start + NodeReports::kLifetime).size(), 1u);
}

TEST(Legible, KeepsUtf8AndNothingElse) {
  EXPECT_EQ(Legible("/data/gr\xc3\xbc\xc3\x9f"
                    "e"),
            "/data/gr\xc3\xbc\xc3\x9f"
            "e");
  EXPECT_EQ(Legible("a\n\x1b[31m\xfc"), "a??[31m?");
  // An overlong one, a surrogate, and one that is cut off.
  EXPECT_EQ(Legible("\xc0\xaf \xed\xa0\x80 \xe2\x82"), "?? ??? ??");
  EXPECT_EQ(Legible(std::string(1000, 'x')).size(), 203u);
}

TEST_F(HealthOf, NamesWhoseClockIsWrong) {
  facts_.clocks.nodes_ahead_ms = {{NodeId(1), 59'000}, {NodeId(2), -90'000}};
  EXPECT_EQ(Told(), "") << "not all have been heard";
  facts_.clocks.differ = true;
  EXPECT_EQ(Told(),
            "? clocks_differ nodes/2: the clock of node 2 is 90 s behind the active controller's, "
            "and no majority of clocks agrees. Synchronize its clock. Time-based retention is "
            "paused until then\n");
  facts_.clocks.agreed_ahead_ms = 0;
  EXPECT_EQ(
      Told(),
      "? clocks_differ nodes/2: the clock of node 2 is 90 s behind the majority of the cluster's "
      "clocks. Synchronize its clock. Time-based retention is paused on that node until then\n");
}

}  // namespace
}  // namespace weir::service

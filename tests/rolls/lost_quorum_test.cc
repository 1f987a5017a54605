// SPDX-License-Identifier: Apache-2.0
// Two of three controllers are lost, and the cluster is brought back from the folder of the first.
#include <algorithm>

#include "client/driver/admin.h"
#include "common/era/era.h"
#include "common/metadata/mirror.h"
#include "common/metadata/route.h"
#include "controller/recovery/recovery.h"
#include "tests/cluster/security_admin.h"
#include "tests/rolls/written_cluster.h"

namespace weir::rolls {
namespace {

constexpr char kSurvivor[] = "controller-1";

class LostQuorum : public WrittenCluster {
 protected:
  void SetUp() override { Boot(); }

  template <class T>
  T Finish(host::Task<T> task) {
    std::optional<T> result;
    host::Spawn<T>(std::move(task), [&](T done) { result = std::move(done); });
    CHECK(Within(seconds(120), [&] { return result.has_value(); }));
    return *std::move(result);
  }

  std::string RecoverOn(host::Host host) {
    quorum::MemoryQuorumLog log(host.clock, host.strand, cluster_.quorum_disk(kSurvivor));
    auto evidence = Finish(recovery::GatherEvidence(host, log, {}));
    if (!evidence) return evidence.error().message;
    auto plan = recovery::PlanRecovery(*evidence, DirectoryId(host.random.NextUuid()));
    if (!plan) return plan.error().message;
    EXPECT_TRUE(Finish(recovery::CarryOut(host, log, *plan)));
    return recovery::Explain(*evidence, *plan);
  }
  void Recover(const std::string& expected_words) {
    const std::string words = RecoverOn(world().process(kSurvivor).Restart());
    EXPECT_TRUE(words.contains(expected_words)) << words;
    cluster_.Kill(kSurvivor);
    Start({kSurvivor});
  }

  void Lose(const std::vector<std::string>& names) {
    for (const auto& name : names) {
      if (Runs(name)) cluster_.PowerLoss(name);
    }
    world().RunFor(seconds(6));
  }
  void Start(const std::vector<std::string>& names) {
    for (const auto& name : names) cluster_.Restart(name);
    world().RunFor(seconds(4));
  }
  // The survivor misses a topic, and that node 1 fell out of every ISR while records were written.
  void LeaveSurvivorBehind() {
    Lose({kSurvivor});
    Write("later");
    later_ = cluster_.metadata().TopicNamed("later")->id;
    Lose({"node-1"});
  }
  void AddEmptied(const std::string& name) {
    cluster_.quorum_disk(name) = {};
    world().process(name).disk().Wipe();
    Start({name});
    const auto folder = Finish(identity::ReadIdentity(world().process(name).host().disk));
    admin::v1::AddControllerRequest request;
    request.set_controller_id((*folder)->id);
    request.set_directory_id((*folder)->directory.ToBytes());
    request.set_endpoint(name + ":9190");
    cluster_.admin().Call<admin::v1::AddControllerResponse>("Cluster/AddController", request,
                                                            [](const auto&) {});
    EXPECT_TRUE(Within(seconds(10), [&] { return IsReady(name); })) << name;
  }
  int64_t Led() {
    return std::ranges::count_if(cluster_.metadata().partitions,
                                 [](const auto& each) { return each.second.leader != kNoNode; });
  }
  void ExpectLaterSetAside(const std::string& node) {
    const auto segments =
        std::ranges::count_if(world().process(node).disk().Files(), [&](const std::string& path) {
          return path.contains("set-aside/1/" + later_.ToString()) && path.ends_with(".log") &&
                 !path.contains("/from-journal/");
        });
    EXPECT_EQ(segments, 3) << node;
    const auto journals =
        std::ranges::count_if(world().process(node).disk().Files(), [&](const std::string& path) {
          return path.contains("set-aside/1/" + later_.ToString()) &&
                 path.contains("/from-journal/");
        });
    EXPECT_GT(journals, 0) << node;
    EXPECT_TRUE(WasLogged("SET ASIDE: the recovered quorum does not know the replica " +
                          later_.ToString()));
  }

  TopicId later_;
};

TEST_P(LostQuorum, ComesBackAndGrowsToThree) {
  Lose(cluster_.controller_names());
  Recover("No record is lost");
  AddEmptied("controller-2");
  AddEmptied("controller-3");
  Lose({kSurvivor});
  Write("later");
  ExpectNothingLost();
}

TEST_P(LostQuorum, IsNoneWhileOthersRun) {
  Lose({kSurvivor});
  Recover("the quorum is not lost");
  Lose({kSurvivor, "controller-2"});
  Recover("controller 3 runs at controller-3:9190");
  ExpectNothingLost();
}

TEST_P(LostQuorum, LearnsFromTheNodesWhatTheSurvivorMissed) {
  LeaveSurvivorBehind();
  Lose(cluster_.controller_names());
  Recover("with the nodes' metadata");
  EXPECT_TRUE(Within(seconds(15), [&] { return Led() == 6; })) << "two of three are enough";
  Start({"node-1"});
  ExpectNothingLost();
}

TEST_P(LostQuorum, KeepsTheUsersRolesAndQuotasThatOnlyTheNodesKnow) {
  cluster::SecurityAdmin admin(cluster_);
  ASSERT_TRUE(admin.CreateUser("deleted"));
  Lose({kSurvivor});
  ASSERT_TRUE(admin.DeleteUser("deleted"));
  ASSERT_TRUE(admin.CreateUser("alice"));
  ASSERT_TRUE(admin.CreateRole("readers", {"User:alice"}));
  ASSERT_TRUE(admin.SetQuota({.user = {security::QuotaName::Kind::kExact, "alice"}},
                             {{"producer_byte_rate", 1024}}));
  const security::State before = cluster_.metadata().security;
  Lose(cluster_.controller_names());
  Recover("with the nodes' metadata");
  EXPECT_TRUE(cluster_.metadata().security == before);
  ExpectNothingLost();
}

TEST_P(LostQuorum, OfWhichNobodyRemembersAnythingKeepsEveryRecord) {
  LeaveSurvivorBehind();
  EndWriting();
  const ProducerId given = cluster_.metadata().producer_ids.next;
  Lose(cluster_.controller_names());
  Lose(cluster_.node_names());
  Start({"node-1"});
  Recover("MAY BE LOST");
  EXPECT_GT(cluster_.metadata().producer_ids.next, given);
  EXPECT_FALSE(Within(seconds(20), [&] { return Led() > 0; })) << "node 1 lacks records";
  Start({"node-2", "node-3"});
  for (const auto& node : cluster_.node_names()) ExpectLaterSetAside(node);
  writing_.erase("later");
  Write("after");
  ExpectNothingLost();
}

TEST_P(LostQuorum, DeletesNothingOnNodesThatWereNotHeard) {
  LeaveSurvivorBehind();
  EndWriting();
  Lose(cluster_.controller_names());
  for (const auto& node : cluster_.node_names())
    world().network().Cut(kSurvivor, node, sim::CutKind::kBreaks);
  Recover("Node 2 does not answer");
  cluster_.Supervise([](const std::string& name) { return name.starts_with("node-"); });
  world().network().HealAll();
  Start({"node-1"});
  writing_.erase("later");
  ExpectNothingLost();
  for (const auto& node : cluster_.node_names()) ExpectLaterSetAside(node);
}

TEST_P(LostQuorum, ThatReturnsIsFollowedByNobody) {
  Lose(cluster_.controller_names());
  Recover("No record is lost");
  Write("later");
  const Term term = cluster_.metadata().term;
  Start({"controller-2", "controller-3"});
  ASSERT_TRUE(IsReady("controller-2")) << "they are a quorum among themselves";
  EXPECT_EQ(cluster_.metadata().term, term);
  Lose({kSurvivor, "node-1"});
  Start({"node-1"});
  world().RunFor(seconds(5));
  EXPECT_EQ(cluster_.node("node-1")->image().index, LogIndex(0));
  EXPECT_EQ(era::Of(cluster_.node("node-2")->image().index), era::Era(1));
  Start({kSurvivor});
  ExpectNothingLost();
}

TEST_P(LostQuorum, ComesBackTwiceFromOneCopy) {
  Lose(cluster_.controller_names());
  const quorum::MemoryQuorumDisk copy = cluster_.quorum_disk(kSurvivor);
  Recover("No record is lost");
  Lose({kSurvivor});
  Lose(cluster_.node_names());
  Start(cluster_.node_names());
  cluster_.quorum_disk(kSurvivor) = copy;
  Recover("has started since");
  EXPECT_EQ(era::Of(cluster_.metadata().index), era::Era(2));
  ExpectNothingLost();
}

TEST_P(LostQuorum, PausesRoutesAndMirrorsOnlyIfLaterChangesMayBeLost) {
  recovery::Evidence evidence;
  metadata::Image& image = evidence.survivor.image = cluster_.metadata();
  evidence.survivor.id = image.voters.front().id;
  image.routes.Set("r", {.name = "r"});
  image.mirrors.Set("m", {.name = "m"});
  for (const bool is_in_doubt : {true, false}) {
    const auto plan = recovery::PlanRecovery(evidence, DirectoryId());
    ASSERT_TRUE(plan) << plan.error().message;
    EXPECT_EQ(plan->recovered.routes.Find("r")->is_paused, is_in_doubt);
    EXPECT_EQ(plan->recovered.mirrors.Find("m")->is_paused, is_in_doubt);
    for (const auto& [id, node] : image.nodes) evidence.witnesses[id].applied = image.index;
  }
  ExpectNothingLost();
}

TEST_P(LostQuorum, SetsAsideWhatCameAfterAnEarlierRecoveryOfTheSameCopy) {
  Lose(cluster_.controller_names());
  const quorum::MemoryQuorumDisk copy = cluster_.quorum_disk(kSurvivor);
  Recover("No record is lost");
  Write("later");
  later_ = cluster_.metadata().TopicNamed("later")->id;
  EndWriting();
  Lose({kSurvivor});
  Lose(cluster_.node_names());
  cluster_.quorum_disk(kSurvivor) = copy;
  Recover("MAY BE LOST");
  Start(cluster_.node_names());
  for (const auto& node : cluster_.node_names()) ExpectLaterSetAside(node);
}

INSTANTIATE_TEST_SUITE_P(Seeds, LostQuorum, testing::Range<uint64_t>(1, 4));

}  // namespace
}  // namespace weir::rolls

// SPDX-License-Identifier: Apache-2.0
// Controllers that come and go while the cluster is at work.
#include <gtest/gtest.h>

#include "client/driver/admin.h"
#include "common/host/task.h"
#include "common/metadata/features.h"
#include "controller/controller.h"
#include "controller/service/controller_features.h"
#include "proto/raft/raft.pb.h"
#include "storage/storage_node.h"
#include "tests/cluster/cluster.h"

namespace weir::cluster {
namespace {

class Members : public testing::TestWithParam<int> {
 protected:
  Members() : cluster_(static_cast<uint64_t>(GetParam()), Shape()) { CHECK(cluster_.Boot()); }
  static ClusterShape Shape() {
    ClusterShape shape;
    shape.spares = 2;
    shape.compaction = {.after_entries = 20, .kept_entries = 5};
    shape.place_node = [](const std::string&, host::Host host, storage::StorageNodeConfig& config) {
      config.controllers.resize(3);
      return host;
    };
    return shape;
  }

  template <class Response, class Request>
  client::Outcome<Response> Ask(const std::string& method, Request request) {
    std::optional<client::Outcome<Response>> told;
    cluster_.admin().Call<Response>(method, request,
                                    [&](auto answer) { told = std::move(answer); });
    CHECK(cluster_.world().RunUntil([&] { return told.has_value(); }));
    return std::move(*told);
  }
  bool Await(const std::function<bool()>& holds) {
    return cluster_.world().RunUntil(holds, std::chrono::seconds(20));
  }

  // As `weir quorum add`; whether it was taken.
  bool Add(int number) {
    std::string name = "controller-" + std::to_string(number);
    std::optional<raft::v1::DescribeResponse> described;
    host::Host host = cluster_.client_process().host();
    host.network.Call(name + ":9190", "/weir.raft.v1.Birth/Describe", {}, std::chrono::seconds(1),
                      [&](host::CallStatus, Bytes bytes) {
                        described.emplace();
                        described->ParseFromString(bytes.ToString());
                      });
    if (!Await([&] { return described.has_value(); })) return false;
    admin::v1::AddControllerRequest request;
    request.set_controller_id(described->controller_id());
    request.set_directory_id(described->directory_id());
    request.set_endpoint(described->endpoint());
    auto added = Ask<admin::v1::AddControllerResponse>("Cluster/AddController", request);
    if (!added) LOG(ERROR) << added.error().message;
    return added.has_value();
  }
  bool Remove(int number, std::string* words = nullptr) {
    admin::v1::RemoveControllerRequest request;
    request.set_controller_id(number);
    auto removed = Ask<admin::v1::RemoveControllerResponse>("Cluster/RemoveController", request);
    if (!removed && words) *words = removed.error().message;
    return removed.has_value();
  }
  // And no change is on its way.
  bool Votes(int number) {
    auto* active = cluster_.active();
    if (!active || active->quorum()->Describe().is_changing) return false;
    for (const auto& known : active->quorum()->Describe().voters) {
      if (known.voter.id.controller == ControllerId(number)) return !known.voter.is_learner;
    }
    return false;
  }
  void CreateTopics(int count) {
    for (int i = 0; i < count; ++i) {
      ASSERT_TRUE(cluster_.CreateTopic("topic-" + std::to_string(++topics_), 1, 3, {}));
    }
  }

  Cluster cluster_;
  int topics_ = 0;
};

TEST_P(Members, AllAreReplacedOneByOne) {
  // More than the log keeps: who joins needs a snapshot.
  CreateTopics(40);
  EXPECT_GT(cluster_.active()->quorum()->Describe().begin, LogIndex(1));
  ASSERT_TRUE(Add(4));
  ASSERT_TRUE(Await([&] { return Votes(4); })) << "a learner that has the log votes";
  ASSERT_TRUE(Remove(1));
  ASSERT_TRUE(Await([&] { return Votes(4); }));
  cluster_.Kill("controller-1");
  ASSERT_TRUE(Add(5));
  ASSERT_TRUE(Await([&] { return Votes(5); }));
  ASSERT_TRUE(Remove(2));
  ASSERT_TRUE(Await([&] { return Votes(5); }));
  cluster_.Kill("controller-2");
  CreateTopics(3);
  // Whoever is left has all of it.
  cluster_.Kill("controller-3");
  CreateTopics(3);
  ASSERT_TRUE(Await([&] { return cluster_.Healthy(); })) << cluster_.Ailments();
  EXPECT_EQ(cluster_.active()->machine().committed().topics.size(), 46u);
  for (const std::string& failure : cluster_.failures()) ADD_FAILURE() << failure;
}

TEST_P(Members, HealthNamesTheNodesThatKnowOnlyFormerControllers) {
  const auto warnings = [&] {
    cluster_.world().RunFor(std::chrono::seconds(3));
    const auto health =
        Ask<admin::v1::GetHealthResponse>("Cluster/GetHealth", admin::v1::GetHealthRequest());
    return std::ranges::count(health.value().findings(), "controllers_outdated",
                              &admin::v1::Finding::reason);
  };
  for (const int added : {4, 5}) {
    ASSERT_TRUE(Add(added));
    ASSERT_TRUE(Await([&] { return Votes(added); }));
  }
  for (const int removed : {1, 2, 3}) {
    EXPECT_EQ(warnings(), 0);
    ASSERT_TRUE(Remove(removed));
    ASSERT_TRUE(Await([&] { return Votes(5); }));
    if (removed > 1) continue;
    cluster_.Kill("node-1");
    cluster_.Restart("node-1");
  }
  EXPECT_EQ(warnings(), 3);
}

TEST_P(Members, ARemovedLeaderHandsOverAndDisturbsNobody) {
  CreateTopics(1);
  auto leader = cluster_.active()->quorum()->Describe().leader->id;
  ASSERT_TRUE(Remove(leader.value()));
  host::Clock& clock = cluster_.client_process().host().clock;
  const Instant removed = clock.Now();
  ASSERT_TRUE(Await([&] {
    auto* active = cluster_.active();
    return active && active->id() != leader && active->machine().is_active();
  }));
  EXPECT_LT(clock.Now() - removed, std::chrono::milliseconds(300))
      << "it was missed only when it was silent";
  Term term = cluster_.active()->quorum()->Describe().term;
  cluster_.world().RunFor(std::chrono::seconds(10));
  EXPECT_EQ(cluster_.active()->quorum()->Describe().term, term);
  CreateTopics(1);
}

TEST_P(Members, NobodyIsRemovedWithoutWhomTheQuorumWouldStandStill) {
  cluster_.Kill("controller-1");
  ASSERT_TRUE(Await([&] { return cluster_.active() && cluster_.active()->machine().is_active(); }));
  cluster_.world().RunFor(std::chrono::seconds(2));
  std::string words;
  EXPECT_FALSE(Remove(2, &words));
  EXPECT_NE(words.find("nothing could be decided"), std::string::npos) << words;
  // The dead one may go, and then a wiped one takes its place.
  EXPECT_TRUE(Remove(1));
  ASSERT_TRUE(Add(4));
  EXPECT_TRUE(Await([&] { return Votes(4); }));
  EXPECT_FALSE(Remove(9, &words));
  EXPECT_NE(words.find("not a member"), std::string::npos) << words;
}

TEST_P(Members, SayWhatTheySupportIfTheyAreThere) {
  cluster_.Kill("controller-2");
  ASSERT_TRUE(Await([&] { return cluster_.active() && cluster_.active()->machine().is_active(); }));
  std::vector<metadata::Voter> voters = cluster_.active()->machine().committed().voters;
  std::optional<std::vector<decide::ControllerFeatures>> said;
  host::Spawn<std::vector<decide::ControllerFeatures>>(
      service::AskFeatures(cluster_.client_process().host(), voters),
      [&](auto all) { said = std::move(all); });
  ASSERT_TRUE(Await([&] { return said.has_value(); }));
  ASSERT_EQ(said->size(), 3u);
  for (const decide::ControllerFeatures& controller : *said) {
    EXPECT_EQ(controller.supported.has_value(), controller.id != ControllerId(2));
    if (controller.supported) EXPECT_EQ(*controller.supported, metadata::SupportedFeatures());
  }
  auto listed = Ask<admin::v1::ListFeaturesResponse>("Features/ListFeatures",
                                                     admin::v1::ListFeaturesRequest());
  ASSERT_TRUE(listed) << listed.error().message;
  ASSERT_EQ(listed->features_size(), 1);
  EXPECT_EQ(listed->features(0).max_level(), metadata::SupportedFeatures().front().max_level);
  EXPECT_EQ(listed->features(0).behind_size(), 0) << "nobody could go further";
}

TEST_P(Members, NobodyIsAddedWhoDoesNotAnswer) {
  cluster_.Kill("controller-4");
  admin::v1::AddControllerRequest request;
  request.set_controller_id(4);
  request.set_directory_id(std::string(16, 'd'));
  request.set_endpoint("controller-4:9190");
  auto added = Ask<admin::v1::AddControllerResponse>("Cluster/AddController", request);
  ASSERT_FALSE(added);
  EXPECT_NE(added.error().message.find("does not answer"), std::string::npos)
      << added.error().message;
}

TEST_P(Members, AVoterThatWasAwayForLongFetchesASnapshot) {
  CreateTopics(1);
  cluster_.Kill("controller-2");
  ASSERT_TRUE(Await([&] { return cluster_.active() && cluster_.active()->machine().is_active(); }));
  CreateTopics(60);
  cluster_.Restart("controller-2");
  LogIndex wanted = cluster_.active()->quorum()->commit();
  ASSERT_TRUE(Await([&] {
    auto* back = cluster_.controller("controller-2");
    return back && back->quorum() && back->quorum()->commit() >= wanted;
  }));
  EXPECT_EQ(cluster_.controller("controller-2")->machine().committed().topics.size(), 61u);
}

TEST(Levels, AControllerThatIsTooOldExits) {
  bool is_downgraded = false;
  ClusterShape shape{.controllers = 1};
  shape.place_controller = [&](const std::string&, host::Host host, auto& config) {
    if (is_downgraded) --config.features.front().max_level;
    return host;
  };
  Cluster cluster(1, shape);
  ASSERT_TRUE(cluster.Boot());
  is_downgraded = true;
  cluster.Kill("controller-1");
  cluster.Restart("controller-1");
  cluster.world().RunFor(std::chrono::seconds(5));
  ASSERT_EQ(cluster.failures().size(), 1U);
  EXPECT_TRUE(cluster.failures().front().contains("start a newer version"));
}

INSTANTIATE_TEST_SUITE_P(Seeds, Members, testing::Range(1, 9));

}  // namespace
}  // namespace weir::cluster

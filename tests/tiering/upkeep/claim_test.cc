// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <list>

#include "storage/features/tiering/claim/claim_monitor.h"
#include "storage/features/tiering/claim/ownership.h"
#include "tests/tiering/upkeep/bucket_fixture.h"

namespace weir::tier {
namespace {

using testing::HasSubstr;

class ClaimTest : public BucketTest {
 protected:
  // A node's monitor. Its controller is the image, which the nodes of a cluster share.
  struct Claimant {
    metadata::Image* image = nullptr;
    bool has_controller = true;
    Status status;
    std::optional<ClaimMonitor> monitor;

    ClaimState state() const { return status.claim->state; }
    std::string message() const { return monitor->WhyNotOwned().message; }
  };

  metadata::Image& AddCluster() { return images_.emplace_back(ImageOfCluster(images_.size() + 1)); }

  Claimant& AddNode(metadata::Image& image) { return AddNode(image, bucket_); }
  Claimant& AddNode(metadata::Image& image, sim::SimBucket& bucket) {
    const std::string name = "node-" + std::to_string(nodes_.size());
    Claimant& node = nodes_.emplace_back();
    node.image = &image;
    const auto commit = [this, &node](const ClusterId& origin, Callback<void(Result<void>)> done) {
      world_.After(
          std::chrono::milliseconds(5),
          [this, &node, origin, done = std::move(done)]() mutable { done(Commit(node, origin)); });
    };
    node.monitor.emplace(bucket.Connect(world_, name, world_.AddProcess(name).host()), &node.status,
                         commit, [] {});
    node.monitor->Apply(image);
    return node;
  }

  Result<void> Commit(const Claimant& from, const ClusterId& origin) {
    if (!from.has_controller || !from.image->bucket.origin.is_nil()) {
      return Fail(Error::Kind::kUnavailable, "not committed");
    }
    from.image->bucket.origin = origin;
    for (Claimant& node : nodes_) {
      if (node.monitor) node.monitor->Apply(*node.image);
    }
    return {};
  }

  bool BecomesOwner(const Claimant& node) {
    return world_.RunUntil([&] { return node.monitor->is_owned(); }, std::chrono::minutes(10));
  }

  std::list<sim::SimBucket> other_buckets_;
  std::list<metadata::Image> images_;
  std::list<Claimant> nodes_;
};

TEST_F(ClaimTest, RefusesASecondClusterAndNamesTheWaysOut) {
  Claimant& first = AddNode(AddCluster());
  ASSERT_TRUE(BecomesOwner(first));
  const auto objects = bucket_.objects();
  const Claimant& second = AddNode(AddCluster());
  world_.RunFor(kWindow);
  EXPECT_EQ(second.state(), ClaimState::kForeign);
  EXPECT_THAT(second.message(), HasSubstr(first.image->cluster_id.ToString()));
  EXPECT_THAT(second.message(), HasSubstr("another prefix"));
  EXPECT_THAT(second.message(), HasSubstr("weir cluster restore"));
  EXPECT_TRUE(first.monitor->is_owned());
  EXPECT_EQ(bucket_.objects(), objects);
}

TEST_F(ClaimTest, ExactlyOneOfSeveralSimultaneousClustersWins) {
  for (uint64_t seed = 0; seed < 40; ++seed) {
    SCOPED_TRACE(seed);
    sim::SimBucket& bucket = other_buckets_.emplace_back(seed);
    if (seed % 2 == 1) bucket.faults().throttled = bucket.faults().cut_short = 0.1;
    std::vector<Claimant*> rivals;
    for (int i = 0; i < 3; ++i) rivals.push_back(&AddNode(AddCluster(), bucket));
    world_.RunFor(std::chrono::minutes(10));
    EXPECT_EQ(std::ranges::count(rivals, ClaimState::kOwned, &Claimant::state), 1);
    EXPECT_EQ(std::ranges::count(rivals, ClaimState::kForeign, &Claimant::state), 2);
    EXPECT_EQ(bucket.objects().size(), 1u);
    for (Claimant* rival : rivals) rival->monitor.reset();
  }
}

TEST_F(ClaimTest, NodesOfOneClusterAgreeAndLeaveOneMarker) {
  metadata::Image& image = AddCluster();
  for (int i = 0; i < 3; ++i) AddNode(image);
  world_.RunFor(kWindow);
  for (const Claimant& node : nodes_) EXPECT_TRUE(node.monitor->is_owned()) << node.message();
  EXPECT_THAT(
      bucket_.KeysContaining(""),
      testing::ElementsAre(OwnerKey(OwnerMarker{0, image.bucket.origin, image.cluster_id})));
}

TEST_F(ClaimTest, ContinuesAfterACrashBetweenTheMarkerAndTheCommit) {
  metadata::Image& image = AddCluster();
  Claimant& crashed = AddNode(image);
  crashed.has_controller = false;
  world_.RunFor(kWindow);
  crashed.monitor.reset();
  ASSERT_EQ(bucket_.objects().size(), 1u);
  EXPECT_TRUE(BecomesOwner(AddNode(image)));
  EXPECT_EQ(bucket_.objects().size(), 1u);
}

TEST_F(ClaimTest, ACandidateOfADeadClusterOnlyDelaysTheClaim) {
  const std::string key = OwnerKey(OwnerCandidate{{0, ClusterNumber(8), ClusterNumber(9)}, 5});
  bucket_.objects()[key] = {};
  const Claimant& node = AddNode(AddCluster());
  world_.RunFor(std::chrono::seconds(30));
  EXPECT_FALSE(node.monitor->is_owned());
  EXPECT_TRUE(BecomesOwner(node));
  EXPECT_FALSE(bucket_.objects().contains(key));
}

TEST_F(ClaimTest, AMarkerThatLandsLateDoesNotBlockBothClusters) {
  bucket_.Intercept([](const sim::BucketRequest& request) {
    const bool is_marker = request.operation == sim::BucketOperation::kPut &&
                           request.process == "node-0" && !request.key.contains("candidate");
    return is_marker ? std::optional(sim::BucketOutcome::kHeld) : std::nullopt;
  });
  const Claimant& first = AddNode(AddCluster());
  world_.RunFor(std::chrono::seconds(5));
  Claimant& second = AddNode(AddCluster());
  second.has_controller = false;
  world_.RunFor(std::chrono::seconds(30));
  bucket_.LandHeldRequests();
  bucket_.Intercept(nullptr);
  EXPECT_TRUE(BecomesOwner(first));
}

TEST_F(ClaimTest, RefusesANodeWithAnotherBucketEvenIfBothWroteAMarker) {
  metadata::Image& image = AddCluster();
  sim::SimBucket& other = other_buckets_.emplace_back(2);
  Claimant& stray = AddNode(image, other);
  stray.has_controller = false;
  ASSERT_TRUE(world_.RunUntil([&] { return other.objects().size() == 2; }));
  ASSERT_TRUE(BecomesOwner(AddNode(image)));
  world_.RunFor(kWindow);
  EXPECT_EQ(stray.state(), ClaimState::kMarkerMissing);
  EXPECT_THAT(stray.message(), HasSubstr("--bucket"));
}

TEST_F(ClaimTest, StaysOwnedWhileTheBucketIsDown) {
  const Claimant& node = AddNode(AddCluster());
  ASSERT_TRUE(BecomesOwner(node));
  bucket_.faults().state = sim::BucketFaults::State::kDown;
  world_.RunFor(kWindow);
  EXPECT_TRUE(node.monitor->is_owned());
  EXPECT_TRUE(node.status.claim->error);
  bucket_.Heal();
  world_.RunFor(kWindow);
  EXPECT_FALSE(node.status.claim->error);
}

TEST_F(ClaimTest, ARestoreSupersedesTheOwnerForGood) {
  const Claimant& old = AddNode(AddCluster());
  ASSERT_TRUE(BecomesOwner(old));
  const OwnerMarker next{1, old.image->bucket.origin, ClusterNumber(50)};
  host::Spawn<Result<void>>(AcquirePrefix(AddHost("restore"), next),
                            [](Result<void> acquired) { EXPECT_TRUE(acquired); });
  world_.RunFor(kWindow);
  EXPECT_EQ(old.state(), ClaimState::kSuperseded);
  EXPECT_THAT(old.message(), HasSubstr(next.cluster.ToString()));
  bucket_.objects().erase(OwnerKey(next));
  world_.RunFor(kWindow);
  EXPECT_FALSE(old.monitor->is_owned());
}

TEST(Owners, IgnoreKeysThatWeirDoesNotWrite) {
  const OwnerCandidate candidate{{12, ClusterNumber(1), ClusterNumber(2)}, 99};
  const std::string key = OwnerKey(candidate.marker);
  Owners owners;
  for (const std::string& other :
       {key + ".bak", key + ".candidate.", key + ".candidate.01", key.substr(0, key.size() - 1),
        "x" + key, std::string("owners/"), std::string("owners/README")}) {
    owners.Add(other);
  }
  owners.Add(key);
  owners.Add(OwnerKey(candidate));
  EXPECT_EQ(owners.markers, std::vector{candidate.marker});
  EXPECT_EQ(owners.candidates, std::vector{candidate});
}

}  // namespace
}  // namespace weir::tier

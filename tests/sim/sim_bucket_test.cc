// SPDX-License-Identifier: Apache-2.0
#include "tests/sim/sim_bucket.h"

#include <gtest/gtest.h>

#include "common/host/contract/object_store_contract.h"

namespace weir::host {
namespace {

using sim::BucketOutcome;

class SimulatedStore : public ObjectStoreWorld {
 public:
  ObjectStore& store() override { return *host_.objects; }
  bool RunUntil(const std::function<bool()>& holds) override { return world_.RunUntil(holds); }

 protected:
  void Always(BucketOutcome outcome) {
    bucket_.Intercept([outcome](const sim::BucketRequest&) { return outcome; });
  }

  sim::SimBucket bucket_{1};
  sim::World world_{1};
  sim::Process& process_ = world_.AddProcess("node");
  Host host_ = bucket_.Connect(world_, "node", process_.host());
};

std::unique_ptr<ObjectStoreWorld> MakeSimulatedStore() {
  return std::make_unique<SimulatedStore>();
}

INSTANTIATE_TEST_SUITE_P(Sim, ObjectStoreContract, testing::Values(&MakeSimulatedStore));

class SimBucketTest : public SimulatedStore, public testing::Test {};

TEST_F(SimBucketTest, LandsThePutOfAKilledProcessAndDropsItsCallback) {
  auto held = std::make_shared<int>();
  store().Put("key", {Bytes::FromString("x")}, [held](const auto&) { ADD_FAILURE(); });
  process_.Kill();
  EXPECT_EQ(held.use_count(), 1);
  EXPECT_EQ(bucket_.pending_writes(), 1U);
  world_.RunFor(std::chrono::seconds(1));
  EXPECT_TRUE(bucket_.objects().contains("key"));
  EXPECT_EQ(bucket_.pending_writes(), 0U);
}

TEST_F(SimBucketTest, LandsATimedOutPutLater) {
  bucket_.faults().lands_late = 1;
  EXPECT_EQ(KindOf(Put("late", "x")), Error::Kind::kUnavailable);
  EXPECT_TRUE(bucket_.objects().empty());
  Always(BucketOutcome::kHeld);
  EXPECT_EQ(KindOf(Put("held", "x")), Error::Kind::kUnavailable);
  world_.RunFor(bucket_.faults().late_max);
  EXPECT_THAT(bucket_.KeysContaining(""), testing::ElementsAre("late"));
  bucket_.LandHeldRequests();
  EXPECT_THAT(bucket_.KeysContaining(""), testing::ElementsAre("held", "late"));
}

TEST_F(SimBucketTest, FailsAResponseThatIsCutShortAfterItsEffect) {
  Always(BucketOutcome::kCutShort);
  EXPECT_EQ(KindOf(Put("key", "x")), Error::Kind::kUnavailable);
  EXPECT_EQ(KindOf(Get("key")), Error::Kind::kUnavailable);
  bucket_.Heal();
  EXPECT_EQ(Get("key"), "x");
}

TEST_F(SimBucketTest, AppliesTheFaultsOfOneProcessToItAlone) {
  using State = sim::BucketFaults::State;
  bucket_.SetFaultsOf("other", sim::BucketFaults{.state = State::kDown});
  EXPECT_TRUE(Put("key", "x"));
  bucket_.SetFaultsOf("node", sim::BucketFaults{.state = State::kReadOnly});
  EXPECT_EQ(KindOf(Delete("key")), Error::Kind::kReadOnly);
  EXPECT_EQ(Get("key"), "x");
}

TEST_F(SimBucketTest, ShowsObserversEachWriteOnceBeforeItsEffect) {
  std::vector<bool> existed;
  bucket_.Observe([&](const sim::BucketRequest& write) {
    existed.push_back(bucket_.objects().contains(write.key));
  });
  EXPECT_TRUE(Put("key", "x"));
  EXPECT_TRUE(Delete("key"));
  EXPECT_THAT(existed, testing::ElementsAre(false, true));
}

}  // namespace
}  // namespace weir::host

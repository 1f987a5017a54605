// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/check/bucket_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/sim/sim_bucket.h"

namespace weir::tier {
namespace {

using sim::BucketOperation;
using sim::BucketOutcome;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class BucketCheck : public testing::Test {
 protected:
  // Runs the check, and returns the names of the steps that failed.
  std::vector<std::string> FailedSteps() {
    const host::Host host = bucket_.Connect(world_, "node", world_.AddProcess("node").host());
    host::Spawn<std::vector<BucketCheckStep>>(CheckBucket(host),
                                              [&](auto steps) { steps_ = std::move(steps); });
    EXPECT_TRUE(world_.RunUntil([&] { return !steps_.empty(); }));
    std::vector<std::string> failed;
    for (const BucketCheckStep& step : steps_) {
      if (step.error) failed.push_back(step.name);
    }
    return failed;
  }

  void Deny(BucketOperation operation) {
    bucket_.Intercept([operation](const sim::BucketRequest& request) {
      return request.operation == operation ? BucketOutcome::kDenied : BucketOutcome::kServed;
    });
  }

  // Calls `change` with the key of the probe whenever it is about to be read.
  void BeforeGet(const std::function<void(const std::string&)>& change) {
    bucket_.Intercept([change](const sim::BucketRequest& request) {
      if (request.operation == BucketOperation::kGet) change(request.key);
      return BucketOutcome::kServed;
    });
  }

  sim::SimBucket bucket_{1};
  sim::World world_{1};
  std::vector<BucketCheckStep> steps_;
};

TEST_F(BucketCheck, PassesAndLeavesNothingBehind) {
  EXPECT_THAT(FailedSteps(), IsEmpty());
  EXPECT_EQ(steps_.size(), 7U);
  EXPECT_THAT(bucket_.objects(), IsEmpty());
}

TEST_F(BucketCheck, StopsAtOnceIfTheStoreIsDown) {
  bucket_.faults().state = sim::BucketFaults::State::kDown;
  EXPECT_THAT(FailedSteps(), ElementsAre("list"));
  EXPECT_EQ(steps_.size(), 1U);
}

TEST_F(BucketCheck, FindsAReadOnlyBucket) {
  bucket_.faults().state = sim::BucketFaults::State::kReadOnly;
  EXPECT_THAT(FailedSteps(), ElementsAre("put"));
}

TEST_F(BucketCheck, TriesTheOtherOperationsIfListingIsDenied) {
  Deny(BucketOperation::kList);
  EXPECT_THAT(FailedSteps(), ElementsAre("list"));
  EXPECT_EQ(steps_.back().name, "get after delete");
}

TEST_F(BucketCheck, NamesTheObjectThatItCannotDelete) {
  Deny(BucketOperation::kDelete);
  ASSERT_THAT(FailedSteps(), ElementsAre("delete"));
  EXPECT_THAT(steps_.back().error->message,
              HasSubstr("delete the test object " + bucket_.objects().begin()->first));
}

TEST_F(BucketCheck, FindsAListingThatLagsBehind) {
  bucket_.faults().unlisted = 1;
  EXPECT_THAT(FailedSteps(), ElementsAre("list after put"));
}

TEST_F(BucketCheck, FindsChangedBytes) {
  BeforeGet([&](const std::string& key) {
    if (bucket_.objects().contains(key)) bucket_.Corrupt(key, bucket_.objects().at(key).size() - 1);
  });
  EXPECT_THAT(FailedSteps(), ElementsAre("get a range"));
}

TEST_F(BucketCheck, FindsAnObjectThatOutlivesItsDeletion) {
  BeforeGet([&](const std::string& key) {
    if (bucket_.requests(BucketOperation::kDelete) == 0) return;
    bucket_.objects()[key] = Bytes::FromString("cached");
  });
  EXPECT_THAT(FailedSteps(), ElementsAre("get after delete"));
}

TEST_F(BucketCheck, ReadsPastAnEmptyPageOfAListing) {
  bucket_.Intercept([this, lists = 0](const sim::BucketRequest& request) mutable {
    if (request.operation == BucketOperation::kList) bucket_.SetPageSize(++lists % 2);
    return BucketOutcome::kServed;
  });
  EXPECT_THAT(FailedSteps(), IsEmpty());
}

}  // namespace
}  // namespace weir::tier

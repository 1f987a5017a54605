// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/upload/upload_budget.h"

#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <memory>

#include "tests/sim/world.h"

namespace weir::tier {
namespace {

class UploadBudgetTest : public testing::Test {
 protected:
  UploadBudgetTest() {
    process_.Start([this](host::Host host) {
      auto budget = std::make_shared<UploadBudget>(host, 1600, &used_);
      budget_ = budget.get();
      return budget;
    });
    Settle();
  }

  void Acquire(int name, int64_t bytes) {
    budget_->Acquire(bytes, [this, name](auto grant) { granted_[name] = std::move(grant); });
    Settle();
  }
  void Release(int name) {
    granted_.erase(name);
    Settle();
  }
  void Settle() { world_.RunFor(std::chrono::milliseconds(10)); }

  int64_t used_ = 0;
  sim::World world_{1};
  sim::Process& process_ = world_.AddProcess("node");
  UploadBudget* budget_ = nullptr;
  std::map<int, UploadBudget::Granted> granted_;
};

TEST_F(UploadBudgetTest, SmallRequestsDoNotOvertakeALargeOne) {
  Acquire(1, 1000);
  Acquire(2, 1000);
  Acquire(3, 200);
  EXPECT_EQ(used_, 1000);
  Release(1);
  EXPECT_EQ(used_, 1200);
}

TEST_F(UploadBudgetTest, LimitsTheNumberOfGrants) {
  for (int i = 0; i < 100; ++i) Acquire(i, 1);
  EXPECT_EQ(std::ssize(granted_), UploadBudget::kGrantsMax);
}

TEST_F(UploadBudgetTest, AnOversizedBatchGoesAlone) {
  Acquire(1, 5000);
  granted_.at(1)->GrowTo(5000);
  Acquire(2, 200);
  EXPECT_EQ(used_, 5000);
  Release(1);
  EXPECT_EQ(used_, 200);
}

TEST_F(UploadBudgetTest, GrantsNothingDuringAPause) {
  budget_->PauseUntil(process_.host().clock.Now() + std::chrono::seconds(1));
  Acquire(1, 200);
  EXPECT_EQ(used_, 0);
  world_.RunFor(std::chrono::seconds(2));
  EXPECT_EQ(used_, 200);
}

}  // namespace
}  // namespace weir::tier

// SPDX-License-Identifier: Apache-2.0
// A quota's budget belongs to the node: a client is told the same delays by one thread and by four,
// and is not once each thread keeps its usage to itself.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <vector>

#include "common/base/planted_bug.h"
#include "tests/kafka/quota_fixture.h"

namespace weir::kafka {
namespace {

class NodeBudget : public QuotaFixture, public testing::WithParamInterface<size_t> {
 protected:
  NodeBudget() : QuotaFixture(GetParam()) {}

  // In whole seconds, of four connections that each send six seconds of the quota. The node gives
  // each connection to the thread that has the fewest.
  std::vector<int32_t> Delays() {
    LimitAlice({{"producer_byte_rate", 10'000}});
    std::vector<std::unique_ptr<Client>> clients;
    std::vector<int32_t> delays;
    while (clients.size() < 4) {
      clients.push_back(Connect(leader_));
      delays.push_back(Produce(*clients.back(), 60'000) / 1000);
    }
    return delays;
  }
};

TEST_P(NodeBudget, IsSharedByAllThreads) {
  EXPECT_THAT(Delays(), testing::ElementsAre(0, 2, 8, 14));
}

INSTANTIATE_TEST_SUITE_P(Threads, NodeBudget, testing::Values(1, 4));

class NodeBudgetBug : public NodeBudget {};

TEST_P(NodeBudgetBug, IsFound) {
  if (!kHasPlantedBugs) GTEST_SKIP() << "what ships has no planted bugs";
  planted_bug = "quota: each thread has its own budget";
  const std::vector<int32_t> delays = Delays();
  planted_bug = "";
  EXPECT_THAT(delays, testing::Each(0));
}

INSTANTIATE_TEST_SUITE_P(Threads, NodeBudgetBug, testing::Values(4));

}  // namespace
}  // namespace weir::kafka

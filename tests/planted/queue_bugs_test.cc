// SPDX-License-Identifier: Apache-2.0
// Races in the API for queues. Each test runs once without and once with a planted bug, which shows
// that it really provokes its race.
#include <gmock/gmock.h>

#include <chrono>
#include <iterator>

#include "common/base/planted_bug.h"
#include "tests/queues/queues_fixture.h"

namespace weir::kafka {
namespace {

class QueueRaces : public QueuesApi, public testing::WithParamInterface<bool> {
 protected:
  ~QueueRaces() override { planted_bug = ""; }

  // Returns whether the bug is active.
  static bool Plant(std::string_view bug) {
    if (GetParam()) planted_bug = bug;
    return GetParam() && kHasPlantedBugs;
  }
};

TEST_P(QueueRaces, ReturnRecordsThatLoseToAnotherLeadersWithoutCountingADelivery) {
  const bool has_bug = Plant("queues: late records stay locked");
  // A release would hold them back for longer than the test waits.
  Configure("weir.share.retry.delay.ms", "600000");
  Deliveries all;
  for (int round = 0; round < 8; ++round) {
    const auto waiting = StartReceive("wait_ms: 20000");
    Pass(std::chrono::seconds(2));
    for (int partition = 0; partition < 4; ++partition) StartProduce(partition, "a");
    Deliveries some = RecordsOf(waiting);
    EXPECT_EQ(some.size(), 1U);
    std::ranges::copy(ReceiveAll(), std::back_inserter(some));
    AcknowledgeAll("accept", some);
    std::ranges::copy(some, std::back_inserter(all));
  }
  EXPECT_EQ(Outline(all) != Strings(32, "a#1"), has_bug) << all.size();
}

TEST_P(QueueRaces, SendNoDeadLetterTwiceWhenRedrivesOverlap) {
  const bool has_bug = Plant("queues: redrives overlap");
  for (int partition = 0; partition < 4; ++partition) Produce(partition, "a");
  RejectAll();
  std::vector<Pending<v1::RedriveQueueResponse>> calls;
  for (const std::string& name : cluster_.node_names()) {
    node_ = name;
    calls.push_back(StartRedrive(""));
  }
  for (const auto& call : calls) {
    EXPECT_THAT(ReasonOf(Finish(call)), testing::AnyOf("none", "OPERATION_NOT_ATTEMPTED"));
  }
  EXPECT_EQ(Outline(ReceiveAll()) != Strings(4, "a#1"), has_bug);
}

TEST_P(QueueRaces, SendNoDeadLetterTwiceAfterOffsetsHaveExpired) {
  const bool has_bug = Plant("queues: a redrive's position expires");
  Ok(Call<v1::UpdateConfigsRequest, v1::UpdateConfigsResponse>(
      "Configs/UpdateConfigs",
      "name: 'configs/cluster' set { key: 'offsets.retention.minutes' value: '1' } "
      "set { key: 'offsets.retention.check.interval.ms' value: '5000' }"));
  Produce(0, "a");
  RejectAll();
  EXPECT_EQ(Redrive().redriven_count(), 1);
  Pass(std::chrono::seconds(90));
  EXPECT_EQ(Redrive().redriven_count(), has_bug ? 1 : 0);
}

INSTANTIATE_TEST_SUITE_P(WithoutAndWithBug, QueueRaces, testing::Bool());

}  // namespace
}  // namespace weir::kafka

// SPDX-License-Identifier: Apache-2.0
// What operators see of queues and do with them: list, get, metrics, purge and redrive.
#include <gmock/gmock.h>

#include "common/telemetry/sheet.h"
#include "storage/kafka/schema/every_api.h"
#include "storage/storage_node.h"
#include "tests/queues/queues_fixture.h"

namespace weir::kafka {
namespace {

using std::chrono::seconds;
using testing::HasSubstr;

class QueueOperations : public QueuesApi {
 protected:
  static std::string RemainingOf(const v1::RedriveQueueResponse& response) {
    std::string text;
    for (const auto& range : response.remaining()) {
      text += " remaining { " + range.ShortDebugString() + " }";
    }
    return text;
  }
  void CompactOrders() {
    const std::string text =
        "name: 'configs/topics/orders' set { key: 'cleanup.policy' value: 'compact' } ";
    const auto update = [&](const std::string& more) {
      return Ok(Call<v1::UpdateConfigsRequest, v1::UpdateConfigsResponse>("Configs/UpdateConfigs",
                                                                          text + more));
    };
    v1::UpdateConfigsRequest consent;
    consent.set_consent_token(update("validate_only: true").effect().consent_token());
    update(consent.ShortDebugString());
  }
  int64_t Purge(const std::string& text) {
    const auto response =
        Ok(Call<v1::PurgeQueueRequest, v1::PurgeQueueResponse>("Queues/PurgeQueue", Named(text)));
    int64_t count = 0;
    for (const auto& each : response.partitions()) count += each.purged_count();
    return count;
  }

  // Of all nodes.
  std::string Metrics() {
    telemetry::Sheet sheet;
    for (const std::string& name : cluster_.node_names()) {
      std::optional<telemetry::Reading> reading;
      cluster_.world().process(name).host().strand.Post([&] {
        host::Spawn<telemetry::Reading>(
            cluster_.node(name)->ReadMetrics(),
            [&](telemetry::Reading read) { reading = std::move(read); });
      });
      CHECK(cluster_.world().RunUntil([&] { return reading.has_value(); }, seconds(10)));
      (*reading)(sheet, telemetry::Detail::kTopics);
    }
    return sheet.Text();
  }

  void RestartAllNodes() {
    ASSERT_TRUE(cluster_.Stop(cluster_.node_names()));
    for (const std::string& name : cluster_.node_names()) cluster_.Restart(name);
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60)));
    Pass(seconds(5));
  }
};

TEST_F(QueueOperations, CountsWhatIsInFlightDelayedAndDead) {
  Produce(0, "later", "headers { key: 'weir-delay-ms' value: '3600000' }");
  Produce(0, "bad", "headers { key: 'weir-delay-ms' value: 'soon' }");
  Produce(1, "held");
  const Deliveries received = ReceiveAll();
  ASSERT_EQ(Outline(received), (Strings{"bad#1", "held#1"}));
  AcknowledgeAll("reject", {received[0]});
  Produce(2, "new");
  Pass(seconds(10));
  const v1::Queue queue = Get();
  EXPECT_EQ(queue.backlog().depth(), 3);
  EXPECT_EQ(queue.backlog().in_flight(), 1);
  EXPECT_EQ(queue.backlog().delayed(), 1);
  EXPECT_EQ(queue.backlog().dead_letter_count(), 1);
  EXPECT_THAT(queue.backlog().bad_header_error(), HasSubstr("weir-delay-ms"));
  ASSERT_EQ(queue.partitions_size(), 4);
  EXPECT_NEAR(queue.partitions(2).backlog().oldest_age_ms(), 10'000, 1000);
  EXPECT_EQ(queue.partitions(3).backlog().oldest_age_ms(), 0);
  EXPECT_THAT(queue.ShortDebugString(),
              HasSubstr(R"(key: "share.delivery.count.limit" value: "5" is_default: true)"));
}

TEST_F(QueueOperations, ExportsDepthAndAgeWhileNoLeaderHasLoadedTheQueue) {
  Produce(0, "a");
  AcknowledgeAll("accept", ReceiveAll());
  RestartAllNodes();
  Produce(0, "b");
  Produce(3, "c");
  Pass(seconds(50));
  const std::string metrics = Metrics();
  const std::string labels = R"({group="workers",topic="orders"} )";
  EXPECT_THAT(metrics, HasSubstr("weir_queue_depth_records" + labels + "2\n"));
  EXPECT_THAT(metrics, HasSubstr("weir_queue_in_flight_records" + labels + "0\n"));
  EXPECT_THAT(metrics, HasSubstr("weir_queue_oldest_record_age_seconds" + labels + "50"));
}

TEST_F(QueueOperations, SaysWhyDeadLettersCannotBeWritten) {
  Configure("errors.deadletterqueue.topic.name", "dlq.missing");
  Produce(0, "a");
  RejectAll();
  EXPECT_THAT(Get().backlog().dead_letter_error(), HasSubstr("dlq.missing does not exist"));
  EXPECT_THAT(Metrics(),
              HasSubstr(R"(weir_queue_dead_letters_failing{group="workers",topic="orders"} 1)"));
  EXPECT_EQ(ReasonOf(Finish(StartRedrive(""))), "UNKNOWN_TOPIC_OR_PARTITION");
}

TEST_F(QueueOperations, ShowsShareConsumersAndTheTopicsThatTheyHaveNotBegun) {
  EXPECT_TRUE(ReceiveAll().empty());
  topic_ = "dlq.orders";
  Produce(0, "a");
  Ask<ShareGroupHeartbeatApi>("node-" + std::to_string(Get().coordinator()),
                              {.group_id = "workers",
                               .member_id = "m",
                               .subscribed_topic_names = {{"dlq.orders", "gone"}}});
  const v1::Queue queue = Get();
  ASSERT_EQ(queue.members_size(), 1);
  EXPECT_EQ(queue.members(0).id(), "m");
  ASSERT_EQ(queue.topics_size(), 2);
  EXPECT_EQ(queue.topics(0).backlog().depth(), 1);
  EXPECT_EQ(queue.partitions(0).start_offset(), -1);
}

TEST_F(QueueOperations, ListsQueuesInPages) {
  auto list = [&](const std::string& text) {
    return Ok(Call<v1::ListQueuesRequest, v1::ListQueuesResponse>("Queues/ListQueues", text));
  };
  EXPECT_EQ(list("").queues_size(), 0);
  Produce(0, "a");
  for (const char* queue : {"c", "a", "b"}) {
    SetUpQueue(queue);
    ReceiveAll();
  }
  const v1::ListQueuesResponse first = list("page_size: 2");
  ASSERT_EQ(first.queues_size(), 2);
  EXPECT_EQ(first.queues(0).name(), "queues/a");
  EXPECT_EQ(first.queues(1).backlog().depth(), 1);
  const v1::ListQueuesResponse last = list("page_token: '" + first.next_page_token() + "'");
  ASSERT_EQ(last.queues_size(), 1);
  EXPECT_EQ(last.queues(0).name(), "queues/c");
  EXPECT_EQ(last.next_page_token(), "");
  EXPECT_EQ(list(R"(filter: 'name = "queues/b"')").queues_size(), 1);
}

TEST_F(QueueOperations, PurgesOnlyThisQueue) {
  Produce(0, "held");
  const Deliveries held = ReceiveAll();
  Produce(1, "waiting");
  EXPECT_EQ(Purge("validate_only: true"), 2);
  EXPECT_EQ(ReasonOf(Call<v1::PurgeQueueRequest, v1::PurgeQueueResponse>(
                "Queues/PurgeQueue", Named("topics: 'dlq.orders'"))),
            "UNKNOWN_TOPIC_OR_PARTITION");
  EXPECT_EQ(Purge(""), 2);
  EXPECT_EQ(Get().backlog().depth(), 0);
  EXPECT_EQ(Get().backlog().dead_letter_count(), 0);
  EXPECT_EQ(Acknowledge(Receipts("release", held)), Strings{"INVALID_RECORD_STATE"});
  Produce(1, "later");
  EXPECT_EQ(Outline(ReceiveAll()), Strings{"later#1"});
  SetUpQueue("others");
  EXPECT_EQ(ReceiveAll().size(), 3U);
}

TEST_F(QueueOperations, RedrivesThisQueuesDeadLettersOnce) {
  Produce(3, "a",
          "key: 'k' headers { key: 'trace' value: 'abc' } "
          "headers { key: 'weir-delay-ms' value: '1' }");
  Produce(0, "b");
  for (const char* queue : {"others", "workers"}) {
    SetUpQueue(queue);
    RejectAll();
  }
  EXPECT_EQ(Redrive("validate_only: true").redriven_count(), 2);
  EXPECT_TRUE(ReceiveAll().empty());
  const v1::RedriveQueueResponse done = Redrive();
  EXPECT_EQ(done.redriven_count(), 2);
  EXPECT_TRUE(done.remaining().empty());
  const Deliveries again = ReceiveAll();
  ASSERT_EQ(Outline(again), (Strings{"a#1", "b#1"}));
  EXPECT_EQ(again[0].partition(), 3);
  EXPECT_EQ(again[0].key(), "k");
  ASSERT_EQ(again[0].headers_size(), 1);
  EXPECT_EQ(again[0].headers(0).key(), "trace");
  RestartAllNodes();
  EXPECT_EQ(Redrive().redriven_count(), 0);
}

TEST_F(QueueOperations, EndsARedriveWhoseRecordsFailAgainAtOnce) {
  for (const char* value : {"a", "b", "c"}) Produce(0, value);
  RejectAll();
  v1::RedriveQueueResponse step;
  int calls = 0;
  do {
    step = Redrive("max_records: 1" + RemainingOf(step));
    RejectAll();
  } while (++calls < 10 && !step.remaining().empty());
  EXPECT_EQ(calls, 3);
  EXPECT_EQ(Redrive("validate_only: true").redriven_count(), 3);
}

TEST_F(QueueOperations, SendsEachDeadLetterOnceWhenANodeFailsDuringARedrive) {
  for (const std::string& victim : cluster_.node_names()) {
    Strings expected;
    for (int i = 10; i < 50; ++i) {
      Produce(i % 4, std::to_string(i));
      expected.push_back(std::to_string(i) + "#1");
    }
    RejectAll();
    node_ = victim == "node-1" ? "node-2" : "node-1";
    const auto waiting = StartReceive("wait_ms: 20000");
    const auto interrupted = StartRedrive("");
    AcknowledgeAll("accept", RecordsOf(waiting));
    std::erase(expected, Outline(RecordsOf(waiting)).at(0));
    cluster_.Kill(victim);
    std::ignore = Finish(interrupted);
    cluster_.Restart(victim);
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60)));
    Pass(seconds(5));
    EXPECT_TRUE(Redrive().remaining().empty());
    const Deliveries again = ReceiveAll();
    EXPECT_THAT(Outline(again), testing::IsSupersetOf(expected)) << victim;
    EXPECT_EQ(again.size(), expected.size()) << victim;
    AcknowledgeAll("accept", again);
  }
}

TEST_F(QueueOperations, StopsARedriveAtARecordThatItsTopicRefuses) {
  const std::string large = "b" + RandomText(2000);
  for (const std::string& value : {std::string("a"), large, std::string("c")}) Produce(0, value);
  RejectAll();
  auto limit = [&](const std::string& bytes) {
    Ok(Call<v1::UpdateConfigsRequest, v1::UpdateConfigsResponse>(
        "Configs/UpdateConfigs",
        "name: 'configs/topics/orders' set { key: 'max.message.bytes' value: '" + bytes + "' }"));
    Pass(seconds(1));
  };
  limit("1000");
  const v1::RedriveQueueResponse preview = Redrive("validate_only: true");
  EXPECT_EQ(preview.redriven_count(), 1);
  EXPECT_EQ(ReasonOf(Finish(StartRedrive("validate_only: true" + RemainingOf(preview)))),
            "MESSAGE_TOO_LARGE");
  const v1::RedriveQueueResponse first = Redrive();
  EXPECT_EQ(first.redriven_count(), 1);
  const auto stuck = Finish(StartRedrive(RemainingOf(first)));
  ASSERT_EQ(ReasonOf(stuck), "MESSAGE_TOO_LARGE");
  EXPECT_THAT(stuck.error().message, HasSubstr("offset 1 in partition 0 of dlq.orders"));
  limit("100000");
  EXPECT_EQ(Redrive().redriven_count(), 2);
  EXPECT_EQ(Outline(ReceiveAll()), (Strings{"a#1", large + "#1", "c#1"}));
}

TEST_F(QueueOperations, RedrivesTheRecordsOfABatchUpToTheRefusedOne) {
  for (const char* value : {"a", "b", "c"}) Produce(0, value, "key: 'k'");
  Produce(0, "keyless");
  RejectAll();
  CompactOrders();
  Pass(seconds(1));
  EXPECT_EQ(Redrive().redriven_count(), 3);
  EXPECT_EQ(ReasonOf(Finish(StartRedrive(""))), "INVALID_RECORD");
}

TEST_F(QueueOperations, RefusesInADryRunToRedriveARecordWithoutAKeyToACompactedTopic) {
  Produce(0, "a");
  RejectAll();
  CompactOrders();
  Pass(seconds(1));
  EXPECT_EQ(ReasonOf(Finish(StartRedrive("validate_only: true"))), "INVALID_RECORD");
  EXPECT_EQ(ReasonOf(Finish(StartRedrive(""))), "INVALID_RECORD");
}

TEST_F(QueueOperations, SkipsDeadLettersWithoutACopy) {
  Configure("errors.deadletterqueue.copy.record.enable", "false");
  Produce(0, "a");
  RejectAll();
  const v1::RedriveQueueResponse done = Redrive();
  EXPECT_EQ(done.redriven_count(), 0);
  EXPECT_EQ(done.skipped_count(), 1);
  EXPECT_TRUE(ReceiveAll().empty());
}

TEST_F(QueueOperations, RefusesARedriveWhileItsTopicIsDeleted) {
  Produce(0, "a");
  RejectAll();
  Ok(Call<v1::DeleteTopicRequest, v1::DeleteTopicResponse>("Topics/DeleteTopic",
                                                           "name: 'topics/orders'"));
  Pass(seconds(1));
  EXPECT_EQ(ReasonOf(Finish(StartRedrive(""))), "INVALID_REQUEST");
}

}  // namespace
}  // namespace weir::kafka

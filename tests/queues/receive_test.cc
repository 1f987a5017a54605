// SPDX-License-Identifier: Apache-2.0
// ReceiveRecords and AcknowledgeRecords.
#include "common/records/contents.h"
#include "proto/admin/coordinators.pb.h"
#include "storage/kafka/schema/every_api.h"
#include "tests/queues/queues_fixture.h"

namespace weir::kafka {
namespace {

using std::chrono::seconds;

TEST_F(QueuesApi, DeliversEachRecordUntilItIsAccepted) {
  Produce(0, "a", "key: 'k' headers { key: 'trace' value: 'abc' }");
  Produce(1, "b");
  Produce(2, "c");
  Produce(3, "d");
  const Deliveries first = ReceiveAll();
  ASSERT_EQ(Outline(first), (Strings{"a#1", "b#1", "c#1", "d#1"}));
  EXPECT_EQ(first[0].key(), "k");
  EXPECT_EQ(first[0].headers(0).value(), "abc");
  EXPECT_FALSE(first[1].has_key());

  node_ = "node-2";
  EXPECT_EQ(Acknowledge(Receipts("accept", {first[0]}) + Receipts("release", {first[1]})),
            (Strings{"", ""}));
  const Deliveries released = ReceiveAll();
  EXPECT_EQ(Outline(released), Strings{"b#2"});
  AcknowledgeAll("accept", released);

  // The locks last 30 seconds, of which about 4 have passed.
  Pass(seconds(15));
  AcknowledgeAll("renew", {first[2]});
  Pass(seconds(15));
  EXPECT_EQ(Outline(ReceiveAll()), Strings{"d#2"});
  AcknowledgeAll("accept", {first[2]});
}

TEST_F(QueuesApi, JudgesEachReceiptAlone) {
  Produce(0, "a");
  Produce(0, "b");
  const Deliveries first = ReceiveAll();
  ASSERT_EQ(first.size(), 2U);
  AcknowledgeAll("release", {first[0]});
  const Deliveries second = ReceiveAll();
  ASSERT_EQ(Outline(second), Strings{"a#2"});
  const std::string elsewhere = "9" + first[1].receipt();
  EXPECT_EQ(Acknowledge(Receipts("accept", first) + " reject: ['nonsense', '" + elsewhere + "']"),
            (Strings{"INVALID_RECORD_STATE", "", "INVALID_REQUEST", "INVALID_REQUEST"}));
  AcknowledgeAll("accept", second);
  EXPECT_EQ(Get().backlog().depth(), 0);
}

TEST_F(QueuesApi, WakesAWaitingCallWhicheverLeaderGetsARecord) {
  for (int partition = 0; partition < 4; ++partition) {
    const auto waiting = StartReceive("wait_ms: 20000");
    Pass(seconds(5));
    ASSERT_FALSE(waiting->has_value());
    Produce(partition, "a");
    Pass(seconds(1));
    ASSERT_TRUE(waiting->has_value());
    EXPECT_EQ(Ok(**waiting).lock_duration_ms(), 30'000);
    AcknowledgeAll("accept", RecordsOf(waiting));
  }
}

TEST_F(QueuesApi, ReturnsWhatExceedsMaxBytesOnceDecompressed) {
  const std::string value(10'000, 'x');
  const Bytes plain = BatchOf({value, value, value, value, value});
  const Bytes packed =
      records::Repacked(*records::ParseHeader(plain.view()),
                        plain.view().substr(records::kHeaderBytes), records::Compression::kZstd, 1);
  const ProduceRequest request{std::nullopt, -1, 10'000, {{topic_, {}, {{0, Pieces{packed}}}}}};
  Ask<ProduceApi>(LeaderOf(topic_, 0), request, 12);
  EXPECT_EQ(RecordsOf(StartReceive("max_records: 5 max_bytes: 25000 wait_ms: 9000")).size(), 2U);
  EXPECT_EQ(Outline(ReceiveAll()), Strings(3, value + "#1"));
}

TEST_F(QueuesApi, WaitsThroughTheFailoverOfALeader) {
  EXPECT_TRUE(ReceiveAll().empty());
  const std::string leader = LeaderOf(topic_, 0);
  node_ = leader == "node-1" ? "node-2" : "node-1";
  const auto waiting = StartReceive("wait_ms: 20000");
  Pass(seconds(1));
  cluster_.Kill(leader);
  Pass(seconds(12));
  Produce(0, "a");
  EXPECT_EQ(Outline(RecordsOf(waiting)), Strings{"a#1"});
  cluster_.Restart(leader);
  EXPECT_TRUE(cluster_.RunUntilHealthy(seconds(60)));
}

TEST_F(QueuesApi, SeesAResetOfTheOffsets) {
  Produce(0, "a");
  AcknowledgeAll("accept", ReceiveAll());
  Ok(Call<v1::SeekGroupRequest, v1::SeekGroupResponse>("Groups/SeekGroup",
                                                       "name: 'groups/workers' timestamp_ms: -2"));
  Pass(seconds(1));
  EXPECT_EQ(Outline(ReceiveAll()), Strings{"a#1"});
}

TEST_F(QueuesApi, RefusesBadRequests) {
  for (const char* text : {"max_records: 1001", "max_bytes: -1", "wait_ms: 20001"}) {
    EXPECT_EQ(ReasonOf(Finish(StartReceive(text))), "INVALID_REQUEST") << text;
  }
  EXPECT_EQ(ReasonOf(Call<v1::AcknowledgeRecordsRequest, v1::AcknowledgeRecordsResponse>(
                "Queues/AcknowledgeRecords", Named("topic: 'orders'"))),
            "INVALID_REQUEST");
  topic_ = "missing";
  EXPECT_EQ(ReasonOf(Finish(StartReceive(""))), "UNKNOWN_TOPIC_OR_PARTITION");
  EXPECT_EQ(ReasonOf(Call<v1::GetQueueRequest, v1::Queue>("Queues/GetQueue", Named(""))),
            "GROUP_ID_NOT_FOUND");
  topic_ = "orders";
  queue_ = "";
  EXPECT_EQ(ReasonOf(Finish(StartReceive(""))), "INVALID_GROUP_ID");
}

TEST_F(QueuesApi, RefusesTheIdOfAConsumerGroup) {
  EXPECT_TRUE(ReceiveAll().empty());
  Ok(Call<v1::SeekGroupRequest, v1::SeekGroupResponse>(
      "Groups/SeekGroup", "name: 'groups/billing' topics: 'orders' timestamp_ms: -2"));
  queue_ = "billing";
  EXPECT_EQ(ReasonOf(Finish(StartReceive("wait_ms: 5000"))), "GROUP_ID_NOT_FOUND");
}

}  // namespace
}  // namespace weir::kafka

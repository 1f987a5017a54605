// SPDX-License-Identifier: Apache-2.0
// What the processes of a simulated cluster count, beside what has happened there.
#include <glog/logging.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include "client/driver/admin.h"
#include "controller/metrics/scrape.h"
#include "proto/admin/coordinators.pb.h"
#include "storage/coordinator/group/consumer_protocol.h"
#include "storage/kafka/schema/every_api.h"
#include "tests/kafka/reading_fixture.h"
#include "tests/workload/consuming.h"
#include "tests/workload/producing.h"

namespace weir::kafka {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using telemetry::Detail;

// By name and labels, as they are written.
using Series = std::map<std::string, double>;

std::string OfOrders(const std::string& name) { return name + "{topic=\"orders\"}"; }
std::string Stage(const std::string& name) {
  return "weir_produce_stage_seconds_sum{stage=\"" + name + "\"}";
}

class Totals : public ReadingTest {
 protected:
  Totals() : ReadingTest({.disks = 2, .threads = 3}) {}

  void Run(Duration time) { cluster_.world().RunFor(time); }

  Series Scrape(const std::vector<std::string>& names, Detail detail = Detail::kTopics) {
    telemetry::Sheet sheet;
    for (const std::string& name : names) {
      auto* node = cluster_.node(name);
      if (node == nullptr && cluster_.controller(name) == nullptr) continue;
      bool is_read = false;
      host::Spawn<telemetry::Reading>(
          node ? node->ReadMetrics() : controller::Scrape(*cluster_.controller(name)),
          [&](telemetry::Reading read) {
            read(sheet, detail);
            is_read = true;
          });
      CHECK(cluster_.world().RunUntil([&] { return is_read; }, seconds(2)));
    }
    Series all;
    std::istringstream text(sheet.Text());
    for (std::string line; std::getline(text, line);) {
      if (!line.starts_with('#'))
        all[line.substr(0, line.rfind(' '))] = std::stod(line.substr(line.rfind(' ')));
    }
    return all;
  }
  Series Nodes(Detail detail = Detail::kTopics) { return Scrape(cluster_.node_names(), detail); }
  Series Controllers() { return Scrape(cluster_.controller_names()); }

  Bytes IdempotentBatch() {
    records::BatchBuilder builder;
    builder.SetProducer(ProducerId(7), ProducerEpoch(0), 0);
    builder.Add(cluster_.client_process().host().clock.WallNow(), "key", "value");
    return builder.Build();
  }
  int16_t Produce(int partition, const Bytes& batch, int32_t timeout_ms = 10'000) {
    const ProduceRequest request{
        {}, -1, timeout_ms, {{"orders", {}, {{partition, Pieces{batch}}}}}};
    return Ask<ProduceApi>(LeaderOf("orders", partition), request, 11)
        .response.responses.at(0)
        .partition_responses.at(0)
        .error_code;
  }
  std::string Coordinator() {
    return "node-" +
           std::to_string(Ask<FindCoordinatorApi>("node-1", {"g", 0}, 3).response.node_id);
  }
  void Commit(const std::string& topic, int partition, int64_t offset) {
    const std::string coordinator = Coordinator();
    Run(seconds(1));
    const OffsetCommitRequest request{.group_id = "g",
                                      .topics = {{topic, {}, {{partition, offset}}}}};
    EXPECT_EQ(Ask<OffsetCommitApi>(coordinator, request, 8)
                  .response.topics.at(0)
                  .partitions.at(0)
                  .error_code,
              0);
  }
  // Of group g, which the metrics and the admin API must agree on.
  int64_t Lag() {
    admin::v1::GetGroupRequest request;
    request.set_name("groups/g");
    std::optional<client::Outcome<admin::v1::Group>> group;
    cluster_.admin().Call<admin::v1::Group>("Groups/GetGroup", request,
                                            [&](auto got) { group = std::move(got); });
    CHECK(cluster_.world().RunUntil([&] { return group.has_value(); }, seconds(100)));
    int64_t lag = 0;
    for (const auto& position : group->value().positions()) {
      EXPECT_GE(position.lag(), 0);
      lag += position.lag();
    }
    Series all = Nodes();
    EXPECT_EQ(all[R"(weir_group_lag_records{group="g",topic="orders"})"], lag);
    EXPECT_EQ(all[R"(kafka_consumergroup_lag_sum{consumergroup="g",topic="orders"})"], lag);
    return lag;
  }
  void DeleteRecords(int partition, int64_t before) {
    const DeleteRecordsRequest request{{{"orders", {{partition, before}}}}, 10'000};
    const auto answer = Ask<DeleteRecordsApi>(LeaderOf("orders", partition), request);
    EXPECT_EQ(answer.response.topics.at(0).partitions.at(0).error_code, 0);
  }
  void Restart(const std::string& node) {
    cluster_.Restart(node);
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60))) << cluster_.Ailments();
    Run(seconds(1));
  }
  void SlowDown(const std::string& node) {
    for (size_t disk : {0u, 1u}) {
      sim::DiskSpeed& speed = cluster_.world().process(node).disk(disk).speed();
      speed.sync_min = speed.sync_max = milliseconds(40);
    }
  }
  static std::string Other(const std::string& node) {
    return node == "node-1" ? "node-2" : "node-1";
  }
};

// By Kafka's protocol, and by gRPC.
class UnderLoad : public Totals, public testing::WithParamInterface<bool> {
 protected:
  void SetUp() override {
    Totals::SetUp();
    producing_.emplace(cluster_, cluster_.routing(),
                       workload::ProducingShape{.topic = "orders", .speaks_kafka = GetParam()},
                       history_);
    consuming_.emplace(cluster_, cluster_.routing(),
                       workload::ConsumingShape{.topic = "orders", .speaks_kafka = GetParam()},
                       history_);
    producing_->Begin();
    consuming_->Begin();
    Run(seconds(1));
  }
  Series Finish() {
    producing_->End();
    EXPECT_TRUE(cluster_.world().RunUntil(
        [this] { return producing_->idle() && consuming_->HasReachedTheEnd(); }));
    EXPECT_GT(history_.acknowledged(), 1000u);
    Run(seconds(1));
    return Nodes();
  }

  checker::History history_;
  std::optional<workload::Producing> producing_;
  std::optional<workload::Consuming> consuming_;
};
INSTANTIATE_TEST_SUITE_P(Edges, UnderLoad, testing::Bool());

TEST_P(UnderLoad, CountersEqualTheHistoryWhileEachNodeLosesWhatItLeads) {
  for (const std::string& node : cluster_.node_names()) {
    for (const std::string& controller : cluster_.controller_names())
      cluster_.world().network().Cut(node, controller, sim::CutKind::kBreaks);
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return !Leaderships("orders").contains(node); }));
    Run(seconds(1));
    cluster_.world().network().HealAll();
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(30)));
    Run(seconds(1));
  }
  const Series all = Finish();
  EXPECT_EQ(all.at(OfOrders("weir_produced_records_total")), history_.acknowledged());
  EXPECT_EQ(all.at(OfOrders("weir_fetched_records_total")), consuming_->records());
  EXPECT_GE(all.at("weir_leader_changes_total"), 4);
  EXPECT_EQ(all.at("weir_isr_shrinks_total"), 12);
  EXPECT_EQ(all.at("weir_isr_expands_total"), 12);
  EXPECT_NEAR(all.at(Stage("queue")) + all.at(Stage("disk")) + all.at(Stage("replication")) +
                  all.at(Stage("answer")),
              all.at("weir_produce_seconds_sum"), 1e-6);
}

TEST_P(UnderLoad, OffsetsEqualTheHistoryThoughEveryCounterHasDied) {
  for (const std::string& node : cluster_.node_names()) {
    cluster_.Kill(node);
    Run(seconds(1));
    Restart(node);
  }
  const Series all = Finish();
  EXPECT_EQ(all.at(OfOrders("kafka_topic_partition_current_offset")), history_.acknowledged());
  EXPECT_EQ(all.at("weir_leaders"), 4);
  EXPECT_EQ(all.at("weir_replicas"), 12);
}

TEST_F(Totals, BlameTheDiskOfTheLeaderOrItsFollowers) {
  const std::string leader = LeaderOf("orders", 0);
  ASSERT_EQ(Produce(0, BatchOf({"opens the files"})), 0);
  auto spent = [&](const std::string& stage) {
    const double before = Nodes().at(Stage(stage));
    EXPECT_EQ(Produce(0, BatchOf({"a"})), 0);
    return Nodes().at(Stage(stage)) - before;
  };
  SlowDown(Other(leader));
  EXPECT_LT(spent("disk"), 0.005);
  EXPECT_GT(spent("replication"), 0.035);
  SlowDown(leader);
  EXPECT_GT(spent("disk"), 0.035);
  EXPECT_LT(spent("replication"), 0.005);
}

TEST_F(Totals, SayThatTheSpaceOfAFailedDiskIsUnknown) {
  const auto count_of = [&](const std::string& text) {
    return std::ranges::count_if(Scrape({"node-1"}),
                                 [&](const auto& series) { return series.first.contains(text); });
  };
  const std::string caveat = R"(metric="weir_disk_free_bytes",kind="unknown")";
  EXPECT_EQ(count_of(caveat), 0);
  cluster_.world().process("node-1").disk(1).faults().sync_failures = 1;
  ASSERT_TRUE(cluster_.CreateTopic("on-each-disk", 4, 3, {}));
  Run(seconds(10));
  EXPECT_EQ(count_of(caveat), 1);
  EXPECT_EQ(count_of("weir_disk_free_bytes{"), 1);
}

TEST_F(Totals, TellRefusedAndRepeatedBatchesApart) {
  const Bytes batch = IdempotentBatch();
  ASSERT_EQ(Produce(0, batch), 0);
  ASSERT_EQ(Produce(0, batch), 0);
  ASSERT_NE(Produce(0, {}), 0);
  const Series all = Nodes();
  EXPECT_EQ(all.at(OfOrders("weir_produced_bytes_total")), batch.size());
  EXPECT_EQ(all.at(OfOrders("weir_repeated_records_total")), 1);
  EXPECT_EQ(all.at("weir_produce_errors_total{error=\"INVALID_RECORD\"}"), 1);
  EXPECT_EQ(all.at("weir_produce_seconds_count"), 2);
  EXPECT_EQ(all.at("weir_kafka_requests_total{api=\"Produce\"}"), 3);
}

TEST_F(Totals, CountEachPartitionOnceWhenAShardIsReadInSlices) {
  constexpr int kPartitions = 450;
  ASSERT_TRUE(cluster_.CreateTopic("wide", kPartitions, 3, {}));
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60)));
  Run(seconds(1));
  ProduceRequest request{{}, -1, 10'000, {{"wide", {}, {}}}};
  auto& led = request.topic_data.front().partition_data;
  for (int index = 0; index < kPartitions; ++index) {
    if (LeaderOf("wide", index) == "node-1") led.push_back({index, Pieces{BatchOf({"a"})}});
  }
  Ask<ProduceApi>("node-1", request, 11);
  const Series all = Nodes();
  EXPECT_EQ(all.at("weir_replicas"), 3 * (kPartitions + 4));
  EXPECT_EQ(all.at(R"(weir_produced_records_total{topic="wide"})"), led.size());
  EXPECT_EQ(all.at(R"(kafka_topic_partition_current_offset{topic="wide"})"), led.size());
}

TEST_F(Totals, CountABatchOnceThatWasSafeTooLate) {
  SlowDown(LeaderOf("orders", 0));
  const Bytes batch = IdempotentBatch();
  ASSERT_EQ(Produce(0, batch, 1), Number(ErrorCode::kRequestTimedOut));
  ASSERT_EQ(Produce(0, batch), 0);
  ASSERT_EQ(Produce(0, batch), 0);
  EXPECT_EQ(Nodes().at(OfOrders("weir_produced_records_total")), 1);
}

TEST_F(Totals, GoOnWhenALogIsOpenedAgain) {
  ASSERT_EQ(Produce(0, BatchOf({"a", "b"})), 0);
  const std::string leader = LeaderOf("orders", 0);
  const int32_t epoch = EpochOf("orders", 0);
  cluster_.node(leader)
      ->Find({TopicNamed("orders"), PartitionIndex(0)})
      ->Fail({Error::Kind::kFull, "no room"});
  Run(seconds(10));
  ASSERT_GT(EpochOf("orders", 0), epoch);
  ASSERT_EQ(Produce(0, BatchOf({"c"})), 0);
  EXPECT_EQ(Nodes().at(OfOrders("weir_produced_records_total")), 3);
}

TEST_F(Totals, DoNotCountTheWaitForRecordsAsLatency) {
  FetchRequest request = FetchOf("orders", {0});
  request.max_wait_ms = 5000;
  const auto reader = Connect(LeaderOf("orders", 0));
  reader->Send<FetchApi>(request, 15, [](const auto&) {});
  Run(seconds(2));
  Append("orders", 0, "late");
  Run(seconds(1));
  EXPECT_EQ(Nodes().at("weir_fetch_seconds_count"), 1);
  EXPECT_LT(Nodes().at("weir_fetch_seconds_sum"), 0.01);
}

TEST_F(Totals, ShowLagOnceWhoeverCoordinates) {
  Append("orders", 0, BatchOf({"a", "b", "c"}));
  Append("orders", 1, BatchOf({"d", "e"}));
  Commit("orders", 0, 1);
  Commit("orders", 1, 1);
  const std::string lag = R"(kafka_consumergroup_lag{consumergroup="g",topic="orders")";
  EXPECT_EQ(Nodes().at(lag + "}"), 3);
  EXPECT_EQ(Nodes(Detail::kPartitions).at(lag + R"(,partition="0"})"), 2);
  const std::string coordinator = Coordinator();
  cluster_.Kill(coordinator);
  Run(seconds(1));
  EXPECT_EQ(Nodes().at(lag + "}"), 3);
  Restart(coordinator);
  EXPECT_EQ(Nodes().at(lag + "}"), 3);
}

TEST_F(Totals, CountNoDeletedRecordsAsLag) {
  Append("orders", 0, BatchOf({"a", "b", "c", "d", "e"}));
  Commit("orders", 0, 1);
  EXPECT_EQ(Lag(), 4);
  DeleteRecords(0, 3);
  EXPECT_EQ(Lag(), 2);
  DeleteRecords(0, 5);
  EXPECT_EQ(Lag(), 0);
}

TEST_F(Totals, ShowTheLagOfAClassicGroupThatNeverCommitted) {
  Append("orders", 0, BatchOf({"a", "b", "c"}));
  Append("orders", 1, BatchOf({"not assigned"}));
  DeleteRecords(0, 1);
  const std::string node = Coordinator();
  Run(seconds(1));
  const std::string subscription = coordinator::group::WriteSubscription({"orders"});
  const std::string assignment = coordinator::group::WriteAssignment({{"orders", 0}});
  const auto joined = Ask<JoinGroupApi>(node,
                                        {.group_id = "g",
                                         .session_timeout_ms = 60'000,
                                         .rebalance_timeout_ms = 60'000,
                                         .protocol_type = "consumer",
                                         .protocols = {{"range", subscription}}},
                                        3);
  const std::string_view member = joined.response.member_id;
  const SyncGroupRequest sync{.group_id = "g",
                              .generation_id = joined.response.generation_id,
                              .member_id = member,
                              .assignments = {{member, assignment}}};
  ASSERT_EQ(Ask<SyncGroupApi>(node, sync, 3).response.error_code, 0);
  EXPECT_EQ(Lag(), 3);
  EXPECT_FALSE(
      Nodes().contains(R"(kafka_consumergroup_current_offset{consumergroup="g",topic="orders"})"));

  // The member's session times out, and then the coordinator restarts.
  Run(std::chrono::minutes(25));
  cluster_.Kill(node);
  Restart(node);
  EXPECT_EQ(Nodes().at(R"(weir_group_members{group="g"})"), 0);
  EXPECT_EQ(Lag(), 3);
  EXPECT_TRUE(Nodes().contains(R"(weir_figure_caveat{group="g",topic="orders",)"
                               R"(metric="weir_group_lag_records",kind="upper_bound"})"));
}

TEST_F(Totals, ShowTheLagOfAConsumerGroupThatNeverCommitted) {
  Append("orders", 0, BatchOf({"a", "b", "c"}));
  Append("orders", 1, BatchOf({"d"}));
  const std::string node = Coordinator();
  Run(seconds(1));
  ConsumerGroupHeartbeatRequest join{
      .group_id = "g", .member_id = "m", .rebalance_timeout_ms = 60'000};
  join.subscribed_topic_names = {{"orders"}};
  join.topic_partitions.emplace();
  ASSERT_EQ(Ask<ConsumerGroupHeartbeatApi>(node, join).response.error_code, 0);
  EXPECT_EQ(Lag(), 4);
  const ConsumerGroupHeartbeatRequest leave{.group_id = "g", .member_id = "m", .member_epoch = -1};
  ASSERT_EQ(Ask<ConsumerGroupHeartbeatApi>(node, leave).response.error_code, 0);
  EXPECT_EQ(Lag(), 4);
  EXPECT_TRUE(Ask<OffsetFetchApi>(node, {.group_id = "g"}, 7).response.topics.empty());
}

TEST_F(Totals, ShowNoLagRatherThanAPartOfIt) {
  ASSERT_TRUE(cluster_.CreateTopic("lone", 3, 1, {}));
  for (int partition : {0, 1, 2}) Commit("lone", partition, 0);
  const std::string labels = R"({group="g",topic="lone"})";
  EXPECT_EQ(Nodes().at("weir_group_lag_records" + labels), 0);
  const std::string coordinator = Coordinator();
  cluster_.world().process(Other(coordinator)).Pause();
  const Series all = Scrape({coordinator});
  EXPECT_FALSE(all.contains("weir_group_lag_records" + labels));
  EXPECT_EQ(all.at("weir_group_lag_unknown_partitions" + labels), 1);
}

TEST_F(Totals, CountAPartitionWhoseTransactionHasNoCoordinatorAnyMore) {
  const int32_t node = Ask<FindCoordinatorApi>("node-1", {"t", 1}, 3).response.node_id;
  Run(seconds(1));
  const auto init = Ask<InitProducerIdApi>("node-" + std::to_string(node), {"t", 600'000}).response;
  records::BatchBuilder batch;
  batch.SetAttributes(records::kTransactionalBit);
  batch.SetProducer(ProducerId(init.producer_id), ProducerEpoch(init.producer_epoch), 0);
  batch.Add(cluster_.client_process().host().clock.WallNow(), "key", "value");
  const ProduceRequest produce{"t", -1, 10'000, {{"orders", {}, {{0, Pieces{batch.Build()}}}}}};
  Ask<ProduceApi>(LeaderOf("orders", 0), produce, 12);
  Run(seconds(15));
  EXPECT_EQ(Controllers().at("weir_cluster_stuck_lso_partitions"), 0);
  admin::v1::DeleteTopicRequest erase;
  erase.set_name("topics/__transaction_state");
  cluster_.admin().Call<admin::v1::DeleteTopicResponse>("Topics/DeleteTopic", erase,
                                                        [](const auto& how) { EXPECT_TRUE(how); });
  Run(seconds(15));
  EXPECT_EQ(Controllers().at("weir_cluster_stuck_lso_partitions"), 1);
}

TEST_F(Totals, OfTheClusterComeFromOneController) {
  EXPECT_EQ(Controllers().at("weir_cluster_healthy"), 1);
  cluster_.Kill("node-1");
  cluster_.Kill("node-2");
  cluster_.Kill(*cluster_.Resolve("active controller"));
  Run(seconds(10));
  const Series all = Controllers();
  EXPECT_EQ(all.at("weir_controller_active"), 1);
  EXPECT_EQ(all.at("weir_cluster_healthy"), 0);
  EXPECT_EQ(all.at("kafka_brokers"), 1);
  EXPECT_EQ(all.at("weir_cluster_under_min_isr_partitions"), 4);
  EXPECT_EQ(all.at(OfOrders("kafka_topic_partition_in_sync_replica")), 4);
  cluster_.Restart("node-1");
  Restart("node-2");
}

TEST_F(Totals, ShowAClockThatIsAnHourOff) {
  cluster_.world().process("node-1").JumpWallClock(std::chrono::hours(1));
  Run(seconds(30));
  EXPECT_NEAR(Scrape({"node-1"}).at("weir_clock_offset_seconds"), 3600, 1);
  EXPECT_NEAR(Scrape({"node-2"}).at("weir_clock_offset_seconds"), 0, 1);
}

TEST_F(Totals, CanBeReadAtEveryMomentOfAStart) {
  cluster_.Kill("node-1");
  cluster_.Restart("node-1");
  EXPECT_EQ(Scrape({"node-1"}).at("weir_session_open"), 0);
  for (int i = 0; i < 10'000 && Scrape({"node-1"}).at("weir_replicas") < 4; ++i)
    cluster_.world().Step();
  EXPECT_EQ(Scrape({"node-1"}).at("weir_session_open"), 1);
}

}  // namespace
}  // namespace weir::kafka

// SPDX-License-Identifier: Apache-2.0
#include "tests/rolls/written_cluster.h"

#include "client/driver/consumer.h"
#include "tests/checker/replicas.h"

namespace weir::rolls {

WrittenCluster::WrittenCluster()
    : cluster_(GetParam(),
               {.place_controller = std::bind_front(&WrittenCluster::PlaceController, this),
                .place_node = std::bind_front(&WrittenCluster::PlaceNode, this)}) {
  google::AddLogSink(this);
}

WrittenCluster::~WrittenCluster() { google::RemoveLogSink(this); }

void WrittenCluster::Boot() {
  ASSERT_TRUE(cluster_.Boot()) << cluster_.Ailments();
  Write("orders");
}

void WrittenCluster::Write(const std::string& topic, int partitions) {
  ASSERT_TRUE(cluster_.CreateTopic(topic, partitions, 3, {{"min.insync.replicas", "2"}}));
  world().RunFor(seconds(1));
  Writing& writing = writing_[topic];
  writing.producing = std::make_unique<workload::Producing>(
      cluster_, cluster_.routing(), workload::ProducingShape{.topic = topic, .rate = 50},
      writing.history);
  writing.producing->Begin();
  world().RunFor(seconds(1));
}

void WrittenCluster::EndWriting() {
  for (auto& [topic, writing] : writing_) {
    writing.producing->End();
    EXPECT_TRUE(Within(seconds(60), [&] { return writing.producing->idle(); })) << topic;
  }
}

void WrittenCluster::ExpectNothingLost() {
  EndWriting();
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60))) << cluster_.Ailments();
  world().RunFor(seconds(2));
  for (auto& [topic, writing] : writing_) {
    ReadBack(topic, writing.history);
    EXPECT_GT(writing.history.acknowledged(), 30u);
    EXPECT_EQ(writing.history.Judge(), std::vector<std::string>()) << topic;
  }
  EXPECT_EQ(checker::CompareReplicas(cluster_), std::vector<std::string>());
  EXPECT_EQ(metadata::Violations(cluster_.metadata()), std::vector<std::string>());
  EXPECT_EQ(cluster_.failures(), std::vector<std::string>());
}

void WrittenCluster::ReadBack(const std::string& topic, checker::History& history) {
  std::optional<Answer<void>> ended;
  auto found = [&](PartitionIndex partition, const std::vector<client::ReadRecord>& records) {
    for (const client::ReadRecord& record : records) {
      history.Found(partition, record.offset, record.key->ToString(), record.value->ToString());
    }
  };
  client::Consumer consumer(
      cluster_.client_process().host(), cluster_.routing(), {.topic = topic, .until_end = true},
      {.records = found, .end = [&](Answer<void> how) { ended = std::move(how); }});
  consumer.Start();
  ASSERT_TRUE(Within(seconds(60), [&] { return ended.has_value(); })) << topic;
  EXPECT_TRUE(*ended) << ended->error().message;
}

void WrittenCluster::Terminate(const std::string& name) {
  auto end = [this, name] {
    world().After(milliseconds(1), [this, name] { cluster_.Kill(name); });
  };
  if (auto* controller = cluster_.controller(name)) controller->Stop(end);
  if (auto* node = cluster_.node(name)) node->Stop(end);
}

bool WrittenCluster::IsReady(const std::string& name) {
  if (auto* controller = cluster_.controller(name)) return controller->TakesPart();
  auto* node = cluster_.node(name);
  return node != nullptr && node->TakesPart();
}

}  // namespace weir::rolls

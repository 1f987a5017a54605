// SPDX-License-Identifier: Apache-2.0
// Many requests under way on one connection.
#include <memory>
#include <vector>

#include "storage/kafka/schema/api_versions.h"
#include "storage/kafka/schema/fetch.h"
#include "storage/kafka/schema/init_producer_id.h"
#include "storage/kafka/schema/metadata.h"
#include "storage/kafka/schema/produce.h"
#include "tests/kafka/kafka_fixture.h"

namespace weir::kafka {
namespace {

// Nodes of four shards.
class PipelineTest : public KafkaTest {
 protected:
  PipelineTest() : KafkaTest({.disks = 4}) {}

  // The partitions of a topic that `node` leads.
  std::vector<int32_t> LedBy(const std::string& node, const std::string& topic) {
    std::vector<int32_t> led;
    image().ForEachPartition(TopicNamed(topic),
                             [&](const PartitionId& id, const metadata::Partition& partition) {
                               if ("node-" + std::to_string(partition.leader.value()) == node) {
                                 led.push_back(id.index.value());
                               }
                             });
    return led;
  }
};

ProduceRequest ProduceOf(const TopicId& topic,
                         const std::vector<std::pair<int32_t, Bytes>>& batches) {
  ProduceRequest request{.acks = -1, .timeout_ms = 10'000};
  ProduceRequest::Topic data{.topic_id = topic};
  for (const auto& [partition, batch] : batches) {
    data.partition_data.push_back({.index = partition, .records = Pieces{batch}});
  }
  request.topic_data.push_back(data);
  return request;
}

TEST_F(PipelineTest, AnswersInOrderAndKeepsSequencesWhateverWaits) {
  ASSERT_TRUE(cluster_.CreateTopic("wide", 24, 3, {}));
  ASSERT_TRUE(cluster_.RunUntilHealthy(std::chrono::seconds(10)));
  const TopicId wide = TopicNamed("wide");
  const std::vector<int32_t> led = LedBy("node-1", "wide");
  ASSERT_GE(led.size(), 4u);
  auto id = Ask<InitProducerIdApi>("node-1", {.transactional_id = std::nullopt});
  ASSERT_EQ(id.response.error_code, 0);

  auto client = Connect("node-1");
  std::vector<std::string> answers;
  FetchRequest fetch{.max_wait_ms = 500, .min_bytes = 1};
  fetch.topics.push_back({.topic_id = TopicNamed("orders"),
                          .partitions = {{.partition = LedBy("node-1", "orders").at(0)}}});
  const host::Clock& clock = cluster_.client_process().host().clock;
  client->Send<FetchApi>(fetch, 13, [&, sent = clock.Now()](auto) {
    EXPECT_GE(clock.Now() - sent, std::chrono::milliseconds(490));
    answers.push_back("fetch");
  });
  client->Send<MetadataApi>({}, 12, [&](auto) { answers.push_back("metadata"); });
  for (int32_t sequence = 0; sequence < 5; ++sequence) {
    std::vector<std::pair<int32_t, Bytes>> batches;
    for (int32_t partition : led) {
      records::BatchBuilder builder;
      builder.Add(WallTime{1}, "key", "value");
      builder.SetProducer(ProducerId(id.response.producer_id), ProducerEpoch(0), sequence);
      batches.emplace_back(partition, builder.Build());
    }
    client->Send<ProduceApi>(ProduceOf(wide, batches), 13, [&, sequence](auto produced) {
      answers.push_back("produce " + std::to_string(sequence));
      for (const auto& each : produced.response.responses.at(0).partition_responses) {
        EXPECT_EQ(each.error_code, 0) << each.error_message.value_or("");
        EXPECT_EQ(each.base_offset, sequence);
      }
    });
  }
  ASSERT_TRUE(cluster_.world().RunUntil([&] { return answers.size() == 7; }));
  EXPECT_EQ(answers, (std::vector<std::string>{"fetch", "metadata", "produce 0", "produce 1",
                                               "produce 2", "produce 3", "produce 4"}));
}

}  // namespace
}  // namespace weir::kafka

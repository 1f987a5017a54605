// SPDX-License-Identifier: Apache-2.0
// A request sees the effects of all that came before it on its connection, however they are sent.
#include <optional>

#include "storage/kafka/schema/every_api.h"
#include "tests/kafka/kafka_fixture.h"

namespace weir::kafka {
namespace {

class RequestOrderTest : public KafkaTest {
 protected:
  RequestOrderTest() : KafkaTest({.disks = 2, .threads = 3}) {}

  // Sends both without waiting in between, and returns the second response.
  template <class First, class Second>
  Received<Second> SendBoth(const std::string& node, const typename First::Request& first,
                            int first_version, const typename Second::Request& second,
                            int second_version) {
    auto client = Connect(node);
    std::optional<Received<Second>> received;
    client->Send<First>(first, first_version, [](auto) {});
    client->Send<Second>(second, second_version, [&](auto got) { received = std::move(got); });
    CHECK(cluster_.world().RunUntil([&] { return received.has_value(); }));
    return std::move(*received);
  }
};

TEST_F(RequestOrderTest, ListOffsetsSeesAnEarlierProduce) {
  const ProduceRequest produce{{}, -1, 10'000, {{"orders", {}, {{0, Pieces{BatchOf({"a"})}}}}}};
  ListOffsetsRequest list{.replica_id = -1};
  list.topics.push_back({.name = "orders", .partitions = {{.timestamp = -1}}});
  const auto seen =
      SendBoth<ProduceApi, ListOffsetsApi>(LeaderOf("orders", 0), produce, 9, list, 7);
  EXPECT_EQ(seen.response.topics.at(0).partitions.at(0).offset, 1);
}

TEST_F(RequestOrderTest, MetadataSeesAnEarlierCreateTopics) {
  CreateTopicsRequest create{.timeout_ms = 10'000};
  create.topics.push_back({.name = "fresh", .num_partitions = 1, .replication_factor = 1});
  MetadataRequest metadata{.allow_auto_topic_creation = false};
  metadata.topics.emplace().push_back({.name = "fresh"});
  const auto seen = SendBoth<CreateTopicsApi, MetadataApi>("node-2", create, 7, metadata, 12);
  EXPECT_EQ(seen.response.topics.at(0).error_code, 0);
}

TEST_F(RequestOrderTest, AnAbortEndsTheTransactionThatAnEarlierRequestBegins) {
  const auto find = [this] { return Ask<FindCoordinatorApi>("node-1", {"t", 1}, 3).response; };
  find();
  cluster_.world().RunFor(std::chrono::seconds(3));
  const std::string node = "node-" + std::to_string(find().node_id);
  const auto init = Ask<InitProducerIdApi>(node, {"t", 60'000}).response;
  ASSERT_EQ(init.error_code, 0);
  const AddPartitionsToTxnRequest add{
      {}, "t", init.producer_id, init.producer_epoch, {{"orders", {0}}}};
  for (const bool commits : {true, false}) {
    // The markers of this transaction are still being written when the next one begins.
    Ask<AddPartitionsToTxnApi>(node, add, 3);
    EndTxnRequest end{"t", init.producer_id, init.producer_epoch, commits};
    ASSERT_EQ(Ask<EndTxnApi>(node, end, 3).response.error_code, 0);
    end.committed = false;
    const auto aborted = SendBoth<AddPartitionsToTxnApi, EndTxnApi>(node, add, 3, end, 3);
    EXPECT_EQ(aborted.response.error_code, 0);
    cluster_.world().RunFor(std::chrono::seconds(1));
    const auto described = Ask<DescribeTransactionsApi>(node, {{"t"}});
    EXPECT_EQ(described.response.transaction_states.at(0).transaction_state, "CompleteAbort");
  }
}

}  // namespace
}  // namespace weir::kafka

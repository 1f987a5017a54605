// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/metadata/mirror.h"
#include "storage/coordinator/group/consumer_protocol.h"
#include "storage/features/statistics/core/group_table.h"
#include "storage/features/statistics/core/topic_table.h"

namespace weir::statistics {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

template <class Message>
Message FromText(const std::string& text) {
  Message message;
  EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &message)) << text;
  return message;
}

// Ids sort the other way round than names, so that no test passes by the order of the image.
metadata::Topic TopicCalled(const std::string& name) {
  return {TopicId::FromBytes(std::string(16, static_cast<char>('~' - name[0]))).value(), name};
}

class TopicTable : public testing::Test {
 protected:
  TopicTable() {
    AddTopic("audit", 1);
    AddTopic("Orders", 2);
    AddTopic("reorders", 1);
    AddTopic("__consumer_offsets", 1);
  }

  void AddTopic(const std::string& name, int32_t partitions) {
    const metadata::Topic topic = TopicCalled(name);
    image_.topics.Set(topic.id, topic);
    image_.topic_ids.Set(name, topic.id);
    for (int32_t i = 0; i < partitions; ++i) SetPartition(name, i, {NodeId(1), NodeId(2)});
  }
  void SetPartition(const std::string& topic, int32_t index, const std::vector<NodeId>& isr) {
    image_.partitions.Set({TopicCalled(topic).id, PartitionIndex(index)},
                          {.replicas = {{NodeId(1), {}}, {NodeId(2), {}}},
                           .isr = isr,
                           .leader = isr.empty() ? kNoNode : isr.front()});
  }
  void Report(const std::string& topic, int32_t index, int64_t size, int64_t in_rate = 0) {
    node::v1::ReplicaLoad* replica = reports_.emplace_back().add_replicas();
    replica->set_topic_id(TopicCalled(topic).id.ToBytes());
    replica->set_partition(index);
    replica->set_size_bytes(size);
    replica->set_in_bytes_per_second(in_rate);
  }

  admin::v1::ListTopicStatisticsResponse List(const std::string& text) {
    const auto request = FromText<admin::v1::ListTopicStatisticsRequest>(text);
    const Paging paging = ParseTopicPaging(request).value();
    return TopicPage({SelectTopics(image_, PartitionLoads(reports_), request), paging}, paging);
  }
  std::vector<std::string> Names(const std::string& text) {
    const auto response = List(text);
    std::vector<std::string> names;
    for (const auto& topic : response.topics()) names.push_back(topic.topic());
    return names;
  }

  metadata::Image image_;
  std::vector<node::v1::GetLoadResponse> reports_;
};

TEST_F(TopicTable, SearchesInEitherCaseAndHidesInternalTopics) {
  EXPECT_THAT(Names(""), ElementsAre("Orders", "audit", "reorders"));
  EXPECT_THAT(Names("search: 'oRD'"), ElementsAre("Orders", "reorders"));
  EXPECT_THAT(Names("search: 'offsets'"), IsEmpty());
  EXPECT_THAT(Names("search: 'offsets' include_internal: true"), ElementsAre("__consumer_offsets"));
  EXPECT_THAT(Names("topic: '__consumer_offsets'"), ElementsAre("__consumer_offsets"));
}

TEST_F(TopicTable, SortsAndPagesWithTiesByName) {
  Report("reorders", 0, 9, 1);
  Report("audit", 0, 0, 5);
  EXPECT_THAT(Names("order_by: 'size_bytes desc'"), ElementsAre("reorders", "Orders", "audit"));
  EXPECT_THAT(Names("order_by: ' in_bytes_per_second  DESC' page_size: 1"), ElementsAre("audit"));
  EXPECT_THAT(Names("order_by: 'partition_count' skip: 1"), ElementsAre("reorders", "Orders"));
  EXPECT_THAT(Names("order_by: 'name desc' skip: 1 page_size: 1"), ElementsAre("audit"));
  EXPECT_THAT(Names("skip: 2147483647"), IsEmpty());
  const auto page = List("skip: 1 page_size: 1");
  EXPECT_EQ(page.total_size(), 3);
  EXPECT_EQ(page.totals().partition_count(), 4);
  EXPECT_EQ(page.totals().size_bytes(), 9);
}

TEST_F(TopicTable, CountsTheLargestReplicaOfEachPartitionAsItsSize) {
  Report("Orders", 0, 70, 3);
  Report("Orders", 0, 100, 4);
  auto topic = List("topic: 'Orders'").topics(0);
  EXPECT_EQ(topic.size_bytes(), 100);
  EXPECT_EQ(topic.replicated_size_bytes(), 170);
  EXPECT_EQ(topic.in_bytes_per_second(), 7);
  AddPartitionLoads(image_, PartitionLoads(reports_), topic);
  EXPECT_EQ(topic.partitions(0).size_bytes(), 100);
  EXPECT_EQ(topic.partitions(1).size_bytes(), -1);
}

TEST_F(TopicTable, MarksTheFiguresThatLackANode) {
  const auto kinds_of = [](const auto& figures) {
    std::string text;
    for (const char* field : {"size_bytes", "replicated_size_bytes", "in_bytes_per_second"}) {
      const auto found = std::ranges::find(figures.caveats(), field, &admin::v1::Caveat::field);
      text += (found == figures.caveats().end() ? "exact" : found->kind()) + " ";
    }
    return text;
  };
  EXPECT_EQ(kinds_of(List("").totals()), "unknown unknown unknown ");

  Report("Orders", 1, 70);
  Report("audit", 0, 9);
  for (auto& report : reports_) report.set_node_id(2);
  SetPartition("Orders", 1, {NodeId(2)});
  auto page = List("");
  EXPECT_EQ(kinds_of(page.topics(0)), "partial partial partial ");
  EXPECT_EQ(kinds_of(page.topics(1)), "exact partial unknown ");
  EXPECT_EQ(kinds_of(page.topics(2)), "unknown unknown unknown ");
  EXPECT_EQ(kinds_of(page.totals()), "partial partial partial ");
  AddPartitionLoads(image_, PartitionLoads(reports_), *page.mutable_topics(0));
  EXPECT_EQ(kinds_of(page.topics(0).partitions(0)), "unknown exact unknown ");
  EXPECT_THAT(page.topics(0).partitions(1).caveats(), IsEmpty());

  reports_.emplace_back().set_node_id(1);
  EXPECT_THAT(List("").totals().caveats(), IsEmpty());
}

TEST_F(TopicTable, CountsADamagedPartitionOnceWhateverItsReplicas) {
  Report("Orders", 0, 9);
  Report("Orders", 0, 9);
  for (auto& report : reports_) report.mutable_replicas(0)->set_is_damaged(true);
  Report("Orders", 1, 9);
  EXPECT_EQ(List("topic: 'Orders'").topics(0).damaged_partition_count(), 1);
  EXPECT_EQ(List("topic: 'audit'").topics(0).damaged_partition_count(), 0);
}

TEST_F(TopicTable, GivesTheSizeInTheBucketBesideThatOnDisk) {
  Report("audit", 0, 9);
  image_.remote_logs.Set({TopicCalled("reorders").id, PartitionIndex(0)},
                         {.is_active = true, .bytes = 500});
  const auto page = List("order_by: 'remote_size_bytes desc'");
  EXPECT_EQ(page.topics(0).topic(), "reorders");
  EXPECT_TRUE(page.topics(0).tiered());
  EXPECT_FALSE(page.topics(1).tiered());
  EXPECT_EQ(page.totals().remote_size_bytes(), 500);
  EXPECT_EQ(page.totals().size_bytes(), 9);
}

TEST_F(TopicTable, NamesTheMirrorOfATopicUntilItIsPromoted) {
  image_.mirrored_topics.Set(TopicCalled("audit").id, {.mirror = "east"});
  image_.mirrored_topics.Set(TopicCalled("Orders").id,
                             {.mirror = "east", .phase = metadata::MirrorPhase::kPromoted});
  EXPECT_EQ(List("topic: 'audit'").topics(0).mirror(), "east");
  EXPECT_EQ(List("topic: 'Orders'").topics(0).mirror(), "");
}

TEST_F(TopicTable, CountsUnderReplicatedAndOfflinePartitions) {
  SetPartition("Orders", 0, {NodeId(1)});
  SetPartition("Orders", 1, {});
  const auto topic = List("topic: 'Orders'").topics(0);
  EXPECT_EQ(topic.replication_factor(), 2);
  EXPECT_EQ(topic.under_replicated_partition_count(), 2);
  EXPECT_EQ(topic.offline_partition_count(), 1);
}

TEST(Paging, SaysWhatWouldBeRight) {
  auto error = [](const std::string& text) {
    const auto paging = ParseGroupPaging(FromText<admin::v1::ListGroupStatisticsRequest>(text));
    return paging ? "" : paging.error().message;
  };
  EXPECT_THAT(error("order_by: 'lag'"), HasSubstr("name, state, member_count"));
  EXPECT_THAT(error("order_by: 'name down'"), HasSubstr("desc"));
  EXPECT_THAT(error("order_by: 'name desc state'"), HasSubstr("cannot sort"));
  EXPECT_THAT(error("skip: -1"), HasSubstr("0 or more"));
  EXPECT_THAT(error("page_size: -1"), HasSubstr("0 or more"));
  EXPECT_THAT(error("state: 'Running'"), HasSubstr("Empty, Stable"));
  EXPECT_EQ(error("state: 'stable' order_by: 'state asc'"), "");
  EXPECT_EQ(ParseLagPaging(FromText<admin::v1::GetGroupLagRequest>("page_size: 5000"))->size, 100);
}

TEST(GroupTable, FiltersByStateAndSortsByMembers) {
  const std::vector<GroupRow> all = {
      {"a", "", "Stable", 1}, {"b", "", "Empty", 0}, {"c", "", "Stable", 5}};
  const auto request = FromText<admin::v1::ListGroupStatisticsRequest>(
      "state: 'STABLE' order_by: 'member_count desc'");
  std::vector<const GroupRow*> rows;
  for (const GroupRow& row : all) {
    if (Matches(row, request)) rows.push_back(&row);
  }
  EXPECT_THAT(GroupPage(rows, *ParseGroupPaging(request)), ElementsAre(&all[2], &all.front()));
}

admin::v1::Group LaggingGroup() {
  return FromText<admin::v1::Group>(R"(
      name: 'groups/g'
      positions { topic: 'a' partition: 0 committed: 2 log_start: 6 lag: 4 }
      positions { topic: 'a' partition: 1 committed: 9 log_start: 0 lag: 30 }
      positions { topic: 'a' partition: 2 committed: 9 lag: 0 }
      positions { topic: 'b' partition: 0 committed: 1 log_start: -1 lag: -1 })");
}
bool IsTopicA(const std::string& topic) { return topic == "a"; }

TEST(GroupTable, HasNoTotalWhileAShownPartitionsLagIsUnknown) {
  EXPECT_EQ(Summarize(LaggingGroup(), [](const std::string&) { return true; }).lag(), -1);
  const auto summary = Summarize(LaggingGroup(), IsTopicA);
  EXPECT_EQ(summary.group(), "g");
  EXPECT_EQ(summary.lag(), 34);
  EXPECT_THAT(summary.topics(), ElementsAre("a"));
}

TEST(GroupTable, PagesPartitionsAndStartsAfterDeletedRecords) {
  const LagPage page =
      LagPageOf(LaggingGroup(), IsTopicA, {.field = "lag", .is_descending = true, .size = 2});
  EXPECT_EQ(page.response.total_size(), 3);
  EXPECT_EQ(page.response.lag(), 34);
  EXPECT_THAT(page.next_offsets, ElementsAre(Offset(9), Offset(6)));
}

TEST(GroupsReading, FindsOffsetsAndAssignmentsOfBothProtocols) {
  namespace group = coordinator::group;
  const metadata::Topic orders = TopicCalled("orders");
  group::State state;
  auto commit = [&](const std::string& id, const std::string& topic, const TopicId& topic_id) {
    group::Offsets offsets;
    offsets.Set({topic, 3}, {.offset = Offset(1), .topic = topic_id});
    state.offsets.Set(id, offsets);
  };
  commit("committed", "orders", orders.id);
  commit("of a deleted topic", "orders", TopicCalled("x").id);
  commit("of another topic", "orders2", TopicId());
  group::Generation generation{.protocol_type = group::kConsumerType};
  generation.members["m"].assignment = group::WriteAssignment({{"orders", 1}});
  state.classic.Set("classic", generation);
  group::Consumers consumers;
  consumers.holders.Set({orders.id, PartitionIndex(2)}, 1);
  state.consumers.Set("consumer", consumers);
  EXPECT_THAT(GroupsReading(state, orders), ElementsAre("classic", "committed", "consumer"));
  EXPECT_THAT(GroupsReading(state, TopicCalled("audit")), IsEmpty());
}

}  // namespace
}  // namespace weir::statistics

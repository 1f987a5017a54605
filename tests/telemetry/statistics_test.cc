// SPDX-License-Identifier: Apache-2.0
// The Statistics service of a secured, simulated cluster whose nodes have several threads.
#include <glog/logging.h>
#include <gmock/gmock.h>
#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/api/caveats.h"
#include "common/edge/methods.h"
#include "common/records/batch_builder.h"
#include "proto/admin/admin.pb.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/admin/statistics.pb.h"
#include "proto/log/log.pb.h"
#include "storage/storage_node.h"
#include "tests/cluster/security_admin.h"

namespace weir::statistics {
namespace {

namespace v1 = admin::v1;
using security::Operation;
using security::Resource;
using std::chrono::minutes;
using std::chrono::seconds;
using testing::ElementsAre;
using testing::IsEmpty;

// The process of the super user.
constexpr char kAdmin[] = "client";

template <class Message>
Message FromText(const std::string& text) {
  Message message;
  CHECK(google::protobuf::TextFormat::ParseFromString(text, &message)) << text;
  return message;
}

template <class T>
ErrorCode CodeOf(const Answer<T>& answer) {
  return answer ? ErrorCode::kNone : answer.error().code;
}

double Total(const v1::GetHistoryResponse& history, double (v1::HistoryPoint::*rate)() const) {
  double total = 0;
  for (const v1::HistoryPoint& point : history.points()) total += (point.*rate)() * 5;
  return total;
}

host::Host KeepHistory(const std::string& /*name*/, host::Host host,
                       storage::StorageNodeConfig& config) {
  config.features.statistics.keeps_history = true;
  return host;
}

class Statistics : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(cluster_.Boot());
    ASSERT_TRUE(cluster_.CreateTopic("orders", 3, 3, {}));
    ASSERT_TRUE(cluster_.CreateTopic("payroll", 1, 3, {}));
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(10)));
    Wait(seconds(10));
  }

  void Wait(Duration time) { cluster_.world().RunFor(time); }

  template <class Response>
  Answer<Response> Call(const std::string& method, const google::protobuf::Message& request,
                        const std::string& caller = kAdmin, const std::string& node = "node-1") {
    std::optional<Answer<Response>> answer;
    auto done = [&](const host::CallStatus& status, const Bytes& bytes) {
      answer = status.ok() ? Answer<Response>() : std::unexpected(edge::ToRefusal(status));
      if (status.ok()) CHECK(edge::Decode(bytes, &**answer));
    };
    cluster_.world().process(caller).host().network.Call(node + ":9292", method,
                                                         edge::Encode(request), seconds(20), done);
    CHECK(cluster_.world().RunUntil([&] { return answer.has_value(); }, seconds(30)));
    return *answer;
  }
  Answer<v1::GetHistoryResponse> History(const std::string& text, const char* caller = kAdmin) {
    return Call<v1::GetHistoryResponse>("/weir.admin.v1.Statistics/GetHistory",
                                        FromText<v1::GetHistoryRequest>(text), caller);
  }
  Answer<v1::ListTopicStatisticsResponse> Topics(const std::string& text,
                                                 const char* caller = kAdmin) {
    return Call<v1::ListTopicStatisticsResponse>("/weir.admin.v1.Statistics/ListTopicStatistics",
                                                 FromText<v1::ListTopicStatisticsRequest>(text),
                                                 caller);
  }
  Answer<v1::ListGroupStatisticsResponse> Groups(const std::string& text,
                                                 const char* caller = kAdmin) {
    return Call<v1::ListGroupStatisticsResponse>("/weir.admin.v1.Statistics/ListGroupStatistics",
                                                 FromText<v1::ListGroupStatisticsRequest>(text),
                                                 caller);
  }
  Answer<v1::GetGroupLagResponse> Lag(const std::string& text, const char* caller = kAdmin) {
    return Call<v1::GetGroupLagResponse>("/weir.admin.v1.Statistics/GetGroupLag",
                                         FromText<v1::GetGroupLagRequest>(text), caller);
  }

  PartitionId IdOf(const std::string& topic, int32_t partition) {
    return {cluster_.metadata().TopicNamed(topic)->id, PartitionIndex(partition)};
  }
  std::string LeaderOf(const PartitionId& id) {
    return "node-" + std::to_string(cluster_.metadata().partitions.Find(id)->leader.value());
  }

  // One batch. Returns its size.
  int64_t Produce(const std::string& topic, int32_t partition, int count, seconds age = {}) {
    const WallTime now = cluster_.client_process().host().clock.WallNow();
    records::BatchBuilder batch;
    for (int i = 0; i < count; ++i) batch.Add({now.ms - age.count() * 1000}, "key", "value");
    log::v1::AppendRequest request;
    request.set_topic_id(IdOf(topic, partition).topic.ToBytes());
    request.set_partition(partition);
    request.set_acks(-1);
    request.set_records(batch.Build().ToString());
    EXPECT_TRUE(Call<log::v1::AppendResponse>("/weir.log.v1.Log/Append", request, kAdmin,
                                              LeaderOf(IdOf(topic, partition))));
    return std::ssize(request.records());
  }

  // The first call waits until __consumer_offsets has been created.
  void Seek(const std::string& group, const std::string& text) {
    const auto request = FromText<v1::SeekGroupRequest>("name: 'groups/" + group + "' " + text);
    for (int tries = 0; !Call<v1::SeekGroupResponse>("/weir.admin.v1.Groups/SeekGroup", request);
         ++tries) {
      ASSERT_LT(tries, 20);
      Wait(seconds(1));
    }
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(30)));
  }

  // She may describe the topic orders and the group billing.
  void AddAlice() {
    cluster_.AddClient("alice", cluster::UserCertificate("alice"));
    ASSERT_TRUE(cluster::SecurityAdmin(cluster_).AddAcls(
        {cluster::Allow("User:alice", Operation::kDescribe, Resource::Topic("orders")),
         cluster::Allow("User:alice", Operation::kDescribe, Resource::Group("billing"))}));
  }

  cluster::Cluster cluster_{/*seed=*/7,
                            {.disks = 2,
                             .threads = 3,
                             .security = cluster::SecuredSettings(),
                             .place_node = KeepHistory}};
};

TEST_F(Statistics, HistoryAddsUpWhatClientsDidOnAllNodes) {
  int64_t bytes = 0;
  for (const int32_t partition : {0, 1, 2}) bytes += Produce("orders", partition, 100);
  log::v1::FetchRequest fetch;
  fetch.set_topic_id(IdOf("orders", 0).topic.ToBytes());
  ASSERT_TRUE(Call<log::v1::FetchResponse>("/weir.log.v1.Log/Fetch", fetch, kAdmin,
                                           LeaderOf(IdOf("orders", 0))));
  Wait(seconds(12));
  const auto history = History("").value();
  EXPECT_THAT(history.unavailable_nodes(), IsEmpty());
  EXPECT_NEAR(Total(history, &v1::HistoryPoint::in_bytes_per_second), bytes, 20);
  EXPECT_NEAR(Total(history, &v1::HistoryPoint::in_records_per_second), 300, 1);
  EXPECT_NEAR(Total(history, &v1::HistoryPoint::out_records_per_second), 100, 1);
  EXPECT_NEAR(Total(History("node_id: 2").value(), &v1::HistoryPoint::in_records_per_second), 100,
              1);
  EXPECT_THAT(history.points(), testing::Contains(testing::Property(
                                    &v1::HistoryPoint::produce_p99_ms, testing::Gt(0))));
  const v1::HistoryPoint& last = *history.points().rbegin();
  EXPECT_EQ(last.produce_p99_ms(), -1);
  EXPECT_GT(last.disk_free_bytes(), 0);
  EXPECT_EQ(History("after_ms: " + std::to_string(last.time_ms() - 1))->points(0).time_ms(),
            last.time_ms());
  EXPECT_LT(History("duration_ms: 10000")->points_size(), history.points_size());
}

TEST_F(Statistics, NamesANodeThatIsFrozenDownOrRestarted) {
  const int64_t bytes = Produce("payroll", 0, 10);
  cluster_.world().process("node-3").Pause();
  EXPECT_THAT(History("")->unavailable_nodes(), ElementsAre(3));
  cluster_.Kill("node-3");
  Wait(seconds(30));
  EXPECT_THAT(History("node_id: 3")->points(), IsEmpty());
  const auto topics = Topics("topic: 'payroll'").value();
  EXPECT_THAT(topics.unavailable_nodes(), ElementsAre(3));
  EXPECT_EQ(topics.topics(0).size_bytes(), bytes);
  EXPECT_EQ(topics.topics(0).under_replicated_partition_count(), 1);

  cluster_.Restart("node-3");
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(30)));
  Wait(seconds(15));
  const auto history = History("").value();
  EXPECT_THAT(history.unavailable_nodes(), IsEmpty());
  EXPECT_THAT(history.points(1).missing_nodes(), ElementsAre(3));
  EXPECT_TRUE(api::HasCaveat(history.points(1), "in_bytes_per_second", api::kPartial));
  EXPECT_THAT(history.points().rbegin()->missing_nodes(), IsEmpty());
  for (const v1::HistoryPoint& point : history.points()) EXPECT_GE(point.in_bytes_per_second(), 0);
}

TEST_F(Statistics, CachesSizesButListsANewTopicAtOnce) {
  EXPECT_EQ(Topics("")->totals().size_bytes(), 0);
  const int64_t bytes = Produce("payroll", 0, 50);
  ASSERT_TRUE(cluster_.CreateTopic("returns", 1, 3, {}));
  Wait(std::chrono::milliseconds(200));
  const auto cached = Topics("").value();
  EXPECT_EQ(cached.total_size(), 3);
  EXPECT_EQ(cached.totals().size_bytes(), 0);
  Wait(seconds(3));
  const auto largest = Topics("order_by: 'size_bytes desc' page_size: 1")->topics(0);
  EXPECT_EQ(largest.topic(), "payroll");
  EXPECT_EQ(largest.replicated_size_bytes(), 3 * bytes);
  EXPECT_GT(largest.in_bytes_per_second(), 0);
  EXPECT_EQ(Topics("topic: 'payroll'")->topics(0).partitions(0).size_bytes(), bytes);
}

TEST_F(Statistics, ListsGroupsWithTheirLag) {
  EXPECT_EQ(Groups("")->total_size(), 0);
  Produce("orders", 1, 7);
  Produce("payroll", 0, 20);
  Seek("billing", "topics: ['orders', 'payroll'] offset: 0");
  Seek("audit", "topics: 'payroll' offset: 15");
  Wait(seconds(3));
  const auto all = Groups("").value();
  ASSERT_EQ(all.groups_size(), 2);
  EXPECT_EQ(all.unavailable_coordinator_count(), 0);
  EXPECT_EQ(all.groups(0).lag(), 5);
  EXPECT_EQ(all.groups(1).lag(), 27);
  EXPECT_THAT(all.groups(1).topics(), ElementsAre("orders", "payroll"));
  const auto readers = Groups("topic: 'orders'").value();
  EXPECT_EQ(readers.unavailable_coordinator_count(), 0);
  ASSERT_EQ(readers.groups_size(), 1);
  EXPECT_EQ(readers.groups(0).lag(), 7);
  EXPECT_FALSE(api::HasCaveat(readers.groups(0), "lag", api::kPartial));
  EXPECT_EQ(Groups("search: 'BILL'")->total_size(), 1);
  EXPECT_EQ(Groups("state: 'Stable'")->total_size(), 0);

  ASSERT_TRUE(
      Call<v1::DeleteGroupResponse>("/weir.admin.v1.Groups/DeleteGroup",
                                    FromText<v1::DeleteGroupRequest>("name: 'groups/audit'")));
  EXPECT_EQ(Groups("")->total_size(), 1);

  cluster_.world().process("node-3").Pause();
  Wait(seconds(2));
  EXPECT_GT(Groups("")->unavailable_coordinator_count(), 0);
}

TEST_F(Statistics, LagInTimeIsTheAgeOfTheFirstUnreadRecord) {
  Produce("orders", 1, 10, minutes(50));
  Produce("orders", 1, 10, minutes(20));
  Seek("billing", "topics: 'orders' offset: 0");
  const std::string request = "name: 'groups/billing' order_by: 'lag desc'";
  const auto behind = Lag(request).value();
  EXPECT_EQ(behind.lag(), 20);
  EXPECT_EQ(behind.partitions(0).partition(), 1);
  EXPECT_EQ(behind.partitions(0).lag_ms() / 60'000, 50);
  EXPECT_EQ(behind.partitions(1).lag_ms(), 0);

  Seek("billing", "partitions: 1 offset: 12");
  Wait(seconds(25));
  const auto later = Lag(request).value();
  EXPECT_EQ(later.partitions(0).lag_ms() / 60'000, 20);
  ASSERT_EQ(later.history_size(), 3);
  EXPECT_EQ(later.history(0).lag(), 20);
  EXPECT_EQ(later.history(2).lag(), 8);
  EXPECT_EQ(Total(History("").value(), &v1::HistoryPoint::out_bytes_per_second), 0);
}

TEST_F(Statistics, ShowsOnlyWhatTheCallerMayDescribe) {
  AddAlice();
  Produce("orders", 0, 3);
  Produce("payroll", 0, 40);
  Seek("billing", "topics: ['orders', 'payroll'] offset: 0");
  Seek("audit", "topics: 'orders' offset: 0");
  EXPECT_EQ(Lag("name: 'groups/billing'")->history(0).lag(), 43);

  // The node remembers the last listing, which is not the next caller's to see.
  EXPECT_GT(Topics("include_internal: true")->total_size(), 1);
  EXPECT_EQ(Groups("")->total_size(), 2);
  const auto topics = Topics("include_internal: true", "alice").value();
  EXPECT_EQ(topics.total_size(), 1);
  EXPECT_EQ(topics.totals().partition_count(), 3);
  const auto groups = Groups("", "alice").value();
  ASSERT_EQ(groups.total_size(), 1);
  EXPECT_EQ(groups.groups(0).lag(), 3);
  EXPECT_TRUE(api::HasCaveat(groups.groups(0), "lag", api::kPartial));
  EXPECT_EQ(groups.groups(0).topic_count(), 1);
  const auto lag = Lag("name: 'groups/billing'", "alice").value();
  EXPECT_EQ(lag.history(0).lag(), 3);
  EXPECT_FALSE(lag.DebugString().contains("payroll"));

  EXPECT_EQ(CodeOf(History("", "alice")), ErrorCode::kClusterAuthorizationFailed);
  EXPECT_EQ(CodeOf(Lag("name: 'groups/audit'", "alice")), ErrorCode::kGroupAuthorizationFailed);
  for (const char* topic : {"topic: 'payroll'", "topic: 'missing'"}) {
    EXPECT_EQ(CodeOf(Topics(topic, "alice")), ErrorCode::kTopicAuthorizationFailed);
    EXPECT_EQ(CodeOf(Groups(topic, "alice")), ErrorCode::kTopicAuthorizationFailed);
  }
}

// The same response with and without a match, so that a search reveals no hidden name.
TEST_F(Statistics, SaysThatAclsMayHideItemsWhateverIsSought) {
  AddAlice();
  const auto hidden = Topics("search: 'payroll'", "alice").value();
  EXPECT_TRUE(api::HasCaveat(hidden, "total_size", api::kPartial));
  EXPECT_TRUE(api::HasCaveat(hidden.totals(), "cross_rack", api::kPartial));
  EXPECT_EQ(hidden.DebugString(), Topics("search: 'nothing'", "alice")->DebugString());
  EXPECT_THAT(Topics("topic: 'orders'", "alice")->caveats(), IsEmpty());
  EXPECT_TRUE(api::HasCaveat(Groups("", "alice").value(), "total_size", api::kPartial));

  // With this filter the controller reads several pages, and with this mask it drops fields.
  const auto request = FromText<v1::ListPartitionsRequest>(
      "parent: 'topics/-' filter: 'leader = 9' page_size: 1 read_mask { paths: 'partitions' }");
  const std::string method = "/weir.admin.v1.Partitions/ListPartitions";
  EXPECT_EQ(Call<v1::ListPartitionsResponse>(method, request, "alice")->caveats_size(), 1);
  EXPECT_THAT(Call<v1::ListPartitionsResponse>(method, request)->caveats(), IsEmpty());
  EXPECT_THAT(Topics("")->totals().caveats(), IsEmpty());
}

TEST_F(Statistics, MarksTheStateOfTopicsAsStaleWithoutAController) {
  for (const char* name : {"controller-1", "controller-2"}) cluster_.Kill(name);
  Wait(seconds(30));
  const v1::TopicStatistics topic = Topics("topic: 'orders'")->topics(0);
  ASSERT_TRUE(api::HasCaveat(topic, "offline_partition_count", api::kStale));
  EXPECT_NEAR(static_cast<double>(topic.caveats(0).age_ms()), 30'000, 3'000);
  EXPECT_FALSE(api::HasCaveat(topic, "size_bytes", api::kStale));
  cluster_.Restart("controller-1");
  Wait(seconds(15));
  EXPECT_THAT(Topics("topic: 'orders'")->topics(0).caveats(), IsEmpty());
}

TEST_F(Statistics, RejectsBadRequests) {
  EXPECT_EQ(CodeOf(History("node_id: 9")), ErrorCode::kBrokerIdNotRegistered);
  EXPECT_EQ(CodeOf(History("duration_ms: -1")), ErrorCode::kInvalidRequest);
  EXPECT_EQ(CodeOf(History("duration_ms: 3600001")), ErrorCode::kInvalidRequest);
  EXPECT_EQ(CodeOf(Topics("order_by: 'size'")), ErrorCode::kInvalidRequest);
  EXPECT_EQ(CodeOf(Topics("topic: 'missing'")), ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(CodeOf(Groups("topic: 'missing'")), ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(CodeOf(Lag("name: 'billing'")), ErrorCode::kInvalidRequest);
  EXPECT_EQ(CodeOf(Lag("name: 'groups/missing'")), ErrorCode::kGroupIdNotFound);
}

}  // namespace
}  // namespace weir::statistics

// SPDX-License-Identifier: Apache-2.0
// The west fails over in a drill, and then follows the east again. Its own readers miss nothing.
#include <string>

#include "proto/admin/queues.pb.h"
#include "proto/admin/routes.pb.h"
#include "storage/kafka/schema/alter_share_group_offsets.h"
#include "tests/mirroring/mirror_fixture.h"

namespace weir::mirroring {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;

Values NamedRoutes(const v1::FailBackMirrorResponse& response) {
  Values routes;
  for (const auto& item : response.account().items()) {
    if (item.kind() == "route") routes.push_back(item.name());
  }
  return routes;
}

class FailbackReaders : public MirrorTest {
 protected:
  FailbackReaders() { east_.Write(kOrders, {"shared"}); }

  void Drill() {
    StartMirror();
    west_.CreateTopic("routed");
    auto route = Named<v1::CreateRouteRequest>("routes/all");
    route.set_source(kOrders);
    route.set_from_beginning(true);
    route.add_rules()->set_pattern("{}");
    route.mutable_rules(0)->set_target("routed");
    west_.Call<v1::CreateRouteResponse>("Routes/CreateRoute", route);
    FailOver(west_);
    AwaitWritable(west_);
    west_.Write(kOrders, {"drill"});
    RunFor(seconds(5));
  }

  v1::FailBackMirrorResponse FollowAgain() {
    const auto response = FailBack(west_, 100);
    EXPECT_TRUE(response) << response.error().message;
    AwaitCopy();
    RunFor(seconds(5));
    return response.value_or(v1::FailBackMirrorResponse());
  }

  // Accepts all but the shared record.
  Values WorkUntil(const std::string& last) {
    auto receive = Named<v1::ReceiveRecordsRequest>("queues/workers");
    receive.set_topic(kOrders);
    auto acknowledge = Named<v1::AcknowledgeRecordsRequest>("queues/workers");
    acknowledge.set_topic(kOrders);
    Values accepted;
    EXPECT_TRUE(Eventually([&] {
      const auto got = west_.Try<v1::ReceiveRecordsResponse>("Queues/ReceiveRecords", receive)
                           .value_or(v1::ReceiveRecordsResponse());
      for (const auto& record : got.records()) {
        if (record.value() == "shared") continue;
        accepted.push_back(record.value());
        acknowledge.add_accept(record.receipt());
      }
      return !accepted.empty() && accepted.back() == last;
    }));
    west_.Call<v1::AcknowledgeRecordsResponse>("Queues/AcknowledgeRecords", acknowledge);
    return accepted;
  }
};

TEST_F(FailbackReaders, AQueueForgetsThatItHasAcceptedRemovedRecords) {
  west_.Configure("groups/workers", {{"share.auto.offset.reset", "earliest"}});
  Drill();
  WorkUntil("drill");
  east_.Write(kOrders, Numbered("e", 3));
  FollowAgain();
  EXPECT_EQ(WorkUntil("e2"), Numbered("e", 3));
}

TEST_F(FailbackReaders, ARouteGetsWhatReplacesRemovedRecords) {
  Drill();
  east_.Write(kOrders, Numbered("e", 3));
  EXPECT_EQ(NamedRoutes(FollowAgain()), Values());
  EXPECT_THAT(ValuesOf(west_.Read("routed")), ElementsAre("shared", "drill", "e0", "e1", "e2"));
}

TEST_F(FailbackReaders, GetATransactionThatOnlyTheDrillHasAborted) {
  auto other = east_.Begin("other", kOrders, {"void"});
  auto open = east_.Begin("shop", kOrders, {"paid"});
  auto last = east_.Begin("last", kOrders, {"void"});
  Drill();
  ASSERT_TRUE(east_.Run(other.Abort()) && east_.Run(last.Abort()));
  ASSERT_TRUE(east_.Run(open.Commit()));
  west_.Commit("report", kOrders, {5});
  FollowAgain();
  EXPECT_EQ(west_.Committed("report", kOrders).offset, 2);
  EXPECT_THAT(ValuesOf(west_.Read("routed")), ElementsAre("shared", "drill", "paid"));
}

TEST_F(FailbackReaders, ARouteThatRepeatsACompactedTopicIsNamed) {
  east_.Configure("topics/orders", {{"cleanup.policy", "compact"}});
  Drill();
  EXPECT_THAT(NamedRoutes(FollowAgain()), ElementsAre("all"));
}

TEST_F(FailbackReaders, AQueueWithoutWorkersFollowsTheSourceAgain) {
  west_.Configure("groups/workers", {{"share.auto.offset.reset", "earliest"}});
  east_.Write(kOrders, {"first"});
  StartMirror();
  WorkUntil("first");
  FailOver(west_);
  AwaitWritable(west_);
  east_.Write(kOrders, Numbered("e", 3));
  FollowAgain();
  const kafka::AlterShareGroupOffsetsRequest request{"workers", {{kOrders, {{0, 4}}}}};
  ASSERT_TRUE(east_
                  .Run(east_.agent().Insist<kafka::AlterShareGroupOffsetsApi>(
                      {kafka::coordinated::Addressee::kGroup, "workers"}, request, 0))
                  .ok());
  RunFor(seconds(5));
  EXPECT_THAT(WorkUntil("e2"), ElementsAre("e2"));
}

}  // namespace
}  // namespace weir::mirroring

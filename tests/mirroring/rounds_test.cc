// SPDX-License-Identifier: Apache-2.0
// A mirror's rounds when a part of them fails, and what a promotion copies a last time.
#include <chrono>
#include <optional>
#include <string>

#include "common/metadata/mirror.h"
#include "proto/admin/security.pb.h"
#include "storage/kafka/schema/alter_share_group_offsets.h"
#include "storage/kafka/schema/api_versions.h"
#include "storage/kafka/schema/describe_configs.h"
#include "storage/kafka/schema/describe_share_group_offsets.h"
#include "storage/kafka/schema/list_groups.h"
#include "storage/kafka/schema/offset_fetch.h"
#include "tests/cluster/security_admin.h"
#include "tests/mirroring/mirror_fixture.h"

namespace weir::mirroring {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;

class Rounds : public MirrorTest {
 protected:
  static constexpr int kHourMs = 3'600'000;

  static int16_t OnWire(ErrorCode code) { return static_cast<int16_t>(code); }

  bool Reaches(const std::string& group, int64_t offset) {
    return Eventually([&] {
      return Describe(west_).mirror().sync().group_count() > 0 &&
             west_.Committed(group, kOrders).offset == offset;
    });
  }
  bool WaitsFor(const std::string& words) {
    return Eventually([&] { return Describe(west_).topics(0).waiting_for().contains(words); });
  }

  static void SetShareStart(Region& region, int64_t offset) {
    const kafka::AlterShareGroupOffsetsRequest request{"jobs", {{kOrders, {{0, offset}}}}};
    const auto reply = region.Run(region.agent().Insist<kafka::AlterShareGroupOffsetsApi>(
        {kafka::coordinated::Addressee::kGroup, "jobs"}, request, 0));
    EXPECT_TRUE(reply.ok()) << NameOf(reply.code);
  }
  static int64_t ShareStart(Region& region) {
    kafka::DescribeShareGroupOffsetsRequest request;
    request.groups.push_back({"jobs", std::nullopt});
    const auto reply = region.Run(region.agent().Insist<kafka::DescribeShareGroupOffsetsApi>(
        {kafka::coordinated::Addressee::kGroup, "jobs"}, request, 0,
        [](const auto& response) { return response.groups.at(0).error_code; }));
    return reply.response.groups.at(0).topics.at(0).partitions.at(0).start_offset;
  }
};

TEST_F(Rounds, CopyShareGroupsAndLeaveWhatWasSetHere) {
  east_.Write(kOrders, Numbered("a", 10));
  east_.Commit("moved", kOrders, {2});
  SetShareStart(east_, 4);
  StartMirror();
  ASSERT_TRUE(Eventually([&] { return Describe(west_).mirror().sync().group_count() == 2; }));
  EXPECT_TRUE(Eventually([&] { return ShareStart(west_) == 4; }));

  west_.Commit("moved", kOrders, {8});
  east_.Commit("moved", kOrders, {3});
  SetShareStart(east_, 6);
  RunFor(seconds(1));
  EXPECT_THAT(Describe(west_).mirror().sync().active_groups(), ElementsAre("moved"));
  Promote(west_);
  AwaitWritable(west_);
  EXPECT_EQ(west_.Committed("moved", kOrders).offset, 8);
  EXPECT_EQ(ShareStart(west_), 6);
}

TEST_F(Rounds, ReadGroupsOneByOneFromAnOldSource) {
  east_.proxy().Rewrite<kafka::ApiVersionsApi>([](const auto&, auto& response) {
    for (auto& api : response.api_keys) {
      if (api.api_key == kafka::OffsetFetchRequest::kMessage.api_key) api.max_version = 7;
    }
  });
  east_.Write(kOrders, Numbered("a", 5));
  for (int i = 1; i <= 5; ++i) east_.Commit("g" + std::to_string(i), kOrders, {i});
  StartMirror();
  for (int i = 1; i <= 5; ++i) EXPECT_TRUE(Reaches("g" + std::to_string(i), i));
}

TEST_F(Rounds, GoOnWhileOnePartFailsAndHoldThePromotionBack) {
  StartMirror();
  east_.proxy().Rewrite<kafka::ListGroupsApi>([](const auto&, auto& response) {
    response.error_code = OnWire(ErrorCode::kCoordinatorLoadInProgress);
  });
  east_.CreateTopic("invoices");
  AwaitCopy("invoices");
  Promote(west_);
  EXPECT_TRUE(WaitsFor("ListGroups"));
  EXPECT_TRUE(Eventually([&] { return west_.Health().contains("ListGroups"); }));

  east_.proxy().Reset();
  east_.proxy().Rewrite<kafka::OffsetFetchApi>([](const auto& request, auto& response) {
    if (!request.require_stable) return;
    response.groups.at(0).topics.at(0).partitions.at(0).error_code =
        OnWire(ErrorCode::kUnstableOffsetCommit);
  });
  east_.Commit("billing", kOrders, {0});
  EXPECT_TRUE(WaitsFor("may change its offset in orders-0"));
  east_.proxy().Reset();
  AwaitWritable(west_);
}

TEST_F(Rounds, CreateNoTopicWhoseSettingsAreHidden) {
  StartMirror();
  east_.proxy().Rewrite<kafka::DescribeConfigsApi>([](const auto&, auto& response) {
    for (auto& topic : response.results) {
      if (topic.resource_name != "ledger") continue;
      topic.error_code = OnWire(ErrorCode::kTopicAuthorizationFailed);
    }
  });
  east_.CreateTopic("ledger", 1, {{"retention.ms", "-1"}});
  EXPECT_TRUE(Eventually([&] { return west_.Health().contains("its settings cannot be read"); }));
  EXPECT_FALSE(west_.Has("ledger"));
  east_.proxy().Reset();
  AwaitCopy("ledger");
  EXPECT_EQ(west_.SettingOf("ledger", "retention.ms"), "-1");
}

TEST_F(Rounds, LeaveTheLastCopyOfEverythingToThePromotion) {
  security::Settings enforced;
  enforced.authorization.mode = security::AuthorizationMode::kEnforce;
  enforced.authorization.super_users = {"User:ANONYMOUS"};
  Region& source = AddRegion("north", enforced);
  Region& destination = AddRegion("south", enforced);
  source.CreateTopic(kOrders);
  v1::MirrorSpec spec = SpecOf(source);
  spec.set_sync_interval_ms(kHourMs);
  CreateMirror(destination, spec);
  AwaitCopy(source, destination);
  RunFor(seconds(1));

  source.Configure("topics/orders", {{"retention.ms", "987654321"}});
  ASSERT_TRUE(cluster::SecurityAdmin(source.cluster())
                  .AddAcls({cluster::Allow("User:ann", security::Operation::kRead,
                                           security::Resource::Topic(kOrders))}));
  source.Write(kOrders, Numbered("a", 7));
  source.Commit("billing", kOrders, {7});
  auto growth = Named<v1::AddPartitionsRequest>("topics/orders");
  growth.set_partition_count(2);
  source.Call<v1::AddPartitionsResponse>("Topics/AddPartitions", growth);
  source.Write(kOrders, {"late"}, 1);
  Promote(destination);
  AwaitWritable(destination);
  EXPECT_EQ(destination.SettingOf(kOrders, "retention.ms"), "987654321");
  EXPECT_EQ(destination.image().security.acls.size(), 1U);
  EXPECT_EQ(destination.Committed("billing", kOrders).offset, 7);
  EXPECT_THAT(ValuesOf(destination.Read(kOrders, 1)), ElementsAre("late"));
}

TEST_F(Rounds, PromoteWithinASecondAndFailOverWhileTheSourceHangs) {
  east_.CreateTopic("invoices", 8);
  east_.Commit("billing", "invoices", {0});
  StartMirror();
  AwaitCopy("invoices");
  ASSERT_TRUE(Eventually([&] { return Describe(west_).mirror().sync().group_count() == 1; }));
  Instant began = world_.now();
  Promote(west_, {"invoices"});
  AwaitWritable(west_, "invoices");
  EXPECT_GT(world_.now() - began, std::chrono::milliseconds(200));
  EXPECT_LT(world_.now() - began, seconds(1));

  east_.proxy().Delay(seconds(100));
  Promote(west_, {kOrders});
  RunFor(seconds(1));
  began = world_.now();
  FailOver(west_, {kOrders});
  AwaitWritable(west_);
  EXPECT_LT(world_.now() - began, seconds(1));
}

TEST_F(Rounds, StoreHowFarACompactedTopicHasCome) {
  east_.Configure("topics/orders",
                  {{"cleanup.policy", "compact"}, {"delete.retention.ms", "1000"}});
  StartMirror([](v1::MirrorSpec& spec) { spec.set_sync_interval_ms(kHourMs); });
  RunFor(seconds(62));
  const auto* topic = west_.image().mirrored_topics.Find(TopicId(west_.topic(kOrders).id));
  EXPECT_GT(topic->caught_up_at.ms, topic->mirrored_since.ms + 50'000);
}

TEST_F(Rounds, StartADrainedQueueAtTheEndAlthoughItsStartOffsetTrails) {
  east_.Write(kOrders, Numbered("a", 10));
  SetShareStart(east_, 10);
  east_.proxy().Rewrite<kafka::DescribeShareGroupOffsetsApi>([](const auto&, auto& response) {
    response.groups.at(0).topics.at(0).partitions.at(0).start_offset = 2;
  });
  StartMirror();
  Promote(west_);
  AwaitWritable(west_);
  EXPECT_EQ(ShareStart(west_), 10);
}

TEST_F(Rounds, PlaceNoGroupBeyondTheEndInTheLastCopy) {
  east_.Write(kOrders, Numbered("a", 10));
  east_.Commit("ahead", kOrders, {300});
  StartMirror();
  Promote(west_);
  AwaitWritable(west_);
  EXPECT_EQ(west_.Committed("ahead", kOrders).offset, 10);
}

TEST_F(Rounds, LeaveAQueuesSettingsForTheCutoverToName) {
  SetShareStart(east_, 0);
  east_.Configure("groups/jobs", {{"share.isolation.level", "read_committed"}});
  StartMirror();
  RunFor(seconds(3));
  const auto verified = west_.Call<v1::VerifyMirrorResponse>(
      "Mirrors/VerifyMirror", Named<v1::VerifyMirrorRequest>(kMirror));
  ASSERT_EQ(verified.account().items_size(), 1);
  EXPECT_EQ(verified.account().items(0).name(), "jobs share.isolation.level");
  EXPECT_EQ(FailOver(west_).account().left_out_count(), 1);
}

TEST_F(Rounds, TakeNoConsumerGroupForTheQueueOfItsName) {
  StartMirror();
  west_.Commit("jobs", kOrders, {0});
  SetShareStart(east_, 0);
  const auto verified = west_.Call<v1::VerifyMirrorResponse>(
      "Mirrors/VerifyMirror", Named<v1::VerifyMirrorRequest>(kMirror));
  EXPECT_EQ(verified.account().missing_count(), 1);
}

}  // namespace
}  // namespace weir::mirroring

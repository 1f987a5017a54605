// SPDX-License-Identifier: Apache-2.0
// Routes, searches and the gRPC consumer, over records that are only in the bucket.
#include "proto/admin/records.pb.h"
#include "tests/routing/routing_fixture.h"
#include "tests/sim/sim_bucket.h"

namespace weir::route {
namespace {

class RemoteSourceTest : public RoutingTest {
 protected:
  explicit RemoteSourceTest(
      std::shared_ptr<sim::SimBucket> bucket = std::make_shared<sim::SimBucket>(1))
      : RoutingTest({.controllers = 1, .nodes = 2, .bucket = bucket}), bucket_(*bucket) {}

  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(RoutingTest::SetUp());
    Configure("topics/events", {{"remote.storage.enable", "true"},
                                {"internal.segment.bytes", "4096"},
                                {"local.retention.bytes", "1"}});
    for (int i = 0; i < 30; ++i) {
      values_.push_back(std::to_string(i) + std::string(900, '.'));
      Produce({values_.back()});
    }
    const partition::Partition* leader =
        cluster_.node(NameOf(RecordOf("events").leader))->Find(FirstPartitionOf("events"));
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return leader->log()->start() >= Offset(20); }));
  }

  sim::SimBucket& bucket_;
  Values values_;
};

TEST_F(RemoteSourceTest, RoutesEveryRecordAfterAnOutageOfTheBucket) {
  bucket_.faults().state = sim::BucketFaults::State::kForbidden;
  CreateRoute();
  AwaitStuck("from the bucket");
  bucket_.Heal();
  EXPECT_EQ(AwaitCaughtUp().expired(), 0);
  EXPECT_EQ(Read("copies"), values_);
}

TEST_F(RemoteSourceTest, ServesSearchesAndGrpcConsumers) {
  auto request = Named<admin::v1::SearchRecordsRequest>("topics/events");
  request.set_start(admin::v1::SearchRecordsRequest::START_OLDEST);
  const auto found =
      Call<admin::v1::SearchRecordsResponse>(cluster_.admin(), "Records/SearchRecords", request);
  ASSERT_EQ(found.records_size(), 30);
  EXPECT_EQ(found.records(0).offset(), 0);
  EXPECT_EQ(Read("events"), values_);
}

}  // namespace
}  // namespace weir::route

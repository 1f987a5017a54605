// SPDX-License-Identifier: Apache-2.0
// One replica's disk is all but used up, by what its leader sends or by somebody else. What
// deleting takes is left or found there, so that shorter retention is all the help that it needs.
#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "client/driver/admin.h"
#include "client/driver/producer.h"
#include "controller/controller.h"
#include "proto/admin/admin.pb.h"
#include "storage/storage_node.h"
#include "tests/cluster/cluster.h"
#include "tests/cluster/consenting_call.h"

namespace weir::cluster {
namespace {

using std::chrono::seconds;

constexpr uint64_t kMegabyte = 1 << 20;
// Followers leave half of it.
constexpr uint64_t kMinFree = 8 * kMegabyte;

class TightDisk : public testing::TestWithParam<uint64_t> {
 protected:
  TightDisk() : cluster_(GetParam(), {.room = {.min_free = kMinFree}}) {
    EXPECT_TRUE(cluster_.Boot()) << cluster_.Ailments();
    EXPECT_TRUE(cluster_.CreateTopic("events", 1, 3,
                                     {{"min.insync.replicas", "2"},
                                      {"internal.segment.bytes", std::to_string(kMegabyte)},
                                      {"file.delete.delay.ms", "1000"}}));
    const auto& [id, record] = *cluster_.active()->machine().committed().partitions.begin();
    events_ = id;
    follower_ = record.leader == NodeId(1) ? NodeId(2) : NodeId(1);
    producer_ = std::make_unique<client::Producer>(
        cluster_.client_process().host(), cluster_.routing(), client::ProducerConfig{},
        [](const client::effect::Settled& settled) {
          EXPECT_TRUE(settled.answer) << settled.answer.error();
        });
  }

  std::string name() const { return "node-" + std::to_string(follower_.value()); }
  sim::SimDisk& disk() { return cluster_.world().process(name()).disk(); }
  const partition::Partition* replica() { return cluster_.node(name())->Find(events_); }
  bool IsInSync() {
    return cluster_.active()->machine().committed().partitions.Find(events_)->IsInSync(follower_);
  }

  void Write(int megabytes) {
    constexpr int kRecordsPerMegabyte = 20;
    for (int i = 0; i < megabytes * kRecordsPerMegabyte; ++i) {
      client::Record record{.value = Bytes::FromString(std::string(50'000, 'x')),
                            .timestamp = cluster_.client_process().host().clock.WallNow()};
      ASSERT_TRUE(cluster_.world().RunUntil([&] { return producer_->has_room(); }, seconds(60)));
      ASSERT_TRUE(producer_->Send("events", std::move(record)));
    }
    producer_->Flush();
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return producer_->idle(); }, seconds(60)));
  }

  void ShortenRetention() {
    admin::v1::UpdateConfigsRequest request;
    request.set_name("configs/topics/events");
    admin::v1::Config* config = request.add_set();
    config->set_key("retention.bytes");
    config->set_value(std::to_string(2 * kMegabyte));
    bool is_told = false;
    CallWithConsent<admin::v1::UpdateConfigsResponse>(
        cluster_.admin(), "Configs/UpdateConfigs", request,
        [&](client::Outcome<admin::v1::UpdateConfigsResponse> answer) {
          EXPECT_TRUE(answer) << answer.error().message;
          is_told = true;
        });
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return is_told; }, seconds(30)));
  }

  Cluster cluster_;
  PartitionId events_;
  NodeId follower_;
  std::unique_ptr<client::Producer> producer_;
};

TEST_P(TightDisk, AFollowerThatCatchesUpLeavesTheRoomThatDeletingTakes) {
  cluster_.Kill(name());
  ASSERT_NO_FATAL_FAILURE(Write(24));
  disk().faults().capacity = disk().TotalSize() + 2 * kMinFree;
  cluster_.Restart(name());
  cluster_.world().RunFor(seconds(30));
  EXPECT_FALSE(IsInSync());
  ASSERT_NE(replica(), nullptr);
  EXPECT_FALSE(replica()->failure()) << *replica()->failure();
  EXPECT_GT(disk().space().free, kMegabyte / 2);
  EXPECT_LT(disk().space().free, kMinFree);

  ASSERT_NO_FATAL_FAILURE(ShortenRetention());
  EXPECT_TRUE(cluster_.RunUntilHealthy(seconds(90))) << cluster_.Ailments();
  EXPECT_GT(disk().space().free, kMinFree);
  EXPECT_TRUE(cluster_.failures().empty());
}

TEST_P(TightDisk, OneWithoutAByteLeftIsFreedByRetention) {
  ASSERT_NO_FATAL_FAILURE(Write(12));
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(30))) << cluster_.Ailments();
  // Somebody else's, and there for good.
  disk().faults().capacity = disk().TotalSize();
  ASSERT_NO_FATAL_FAILURE(Write(4));
  cluster_.world().RunFor(seconds(15));
  EXPECT_FALSE(IsInSync());

  ASSERT_NO_FATAL_FAILURE(ShortenRetention());
  EXPECT_TRUE(cluster_.RunUntilHealthy(seconds(90))) << cluster_.Ailments();
  EXPECT_TRUE(cluster_.failures().empty());
}

INSTANTIATE_TEST_SUITE_P(Seeds, TightDisk, testing::Range<uint64_t>(1, 4));

}  // namespace
}  // namespace weir::cluster

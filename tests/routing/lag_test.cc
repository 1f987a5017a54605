// SPDX-License-Identifier: Apache-2.0
// The lag of a group, a queue and a route is the number of records that they get when they are
// drained, whatever the log has between those records.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "common/api/caveats.h"
#include "common/records/batch_builder.h"
#include "common/records/marker.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/admin/queues.pb.h"
#include "proto/admin/records.pb.h"
#include "tests/routing/routing_fixture.h"

namespace weir::route {
namespace {

namespace api_v1 = admin::v1;

class LagTest : public RoutingTest {
 protected:
  WallTime Now() { return cluster_.client_process().host().clock.WallNow(); }
  partition::Partition& Source() {
    return *cluster_.node(NameOf(RecordOf("events").leader))->Find(FirstPartitionOf("events"));
  }

  void AppendBatch(Bytes batch) {
    bool is_stored = false;
    Source().Append(
        std::move(batch), -1, kPatience,
        [&](const partition::AppendAnswer& answer) { is_stored = answer.has_value(); },
        log::Origin::kCoordinator);
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return is_stored; }));
  }
  // Producer 0 has no transactions.
  void Write(int64_t producer, int32_t count, size_t value_bytes = 1) {
    records::BatchBuilder batch;
    for (int32_t i = 0; i < count; ++i) {
      batch.Add(Now(), "key-" + std::to_string(written_++ % 7), std::string(value_bytes, '1'));
    }
    if (producer > 0) {
      batch.SetProducer(ProducerId(producer), ProducerEpoch(0), sequences_[producer]);
      batch.SetAttributes(records::kTransactionalBit);
      sequences_[producer] += count;
    }
    AppendBatch(batch.Build());
  }
  void End(int64_t producer, bool commits) {
    AppendBatch(records::BatchOf({{ProducerId(producer), ProducerEpoch(0)}, commits}, Now()));
  }
  // Plain batches between the interleaved transactions of two producers, which all end.
  void WriteHistory(std::mt19937& random) {
    for (int step = 0; step < 25; ++step) {
      const auto producer = static_cast<int64_t>(random() % 3);
      Write(producer, static_cast<int32_t>(1 + random() % 4));
      if (producer > 0 && random() % 2 == 0) End(producer, random() % 2 == 0);
    }
    for (const int64_t producer : {1, 2}) {
      Write(producer, 2);
      End(producer, random() % 3 == 0);
    }
  }

  std::vector<Offset> Drain(bool read_committed = true) {
    std::vector<Offset> offsets;
    bool has_ended = false;
    const auto collect = [&](PartitionIndex, const std::vector<client::ReadRecord>& records) {
      for (const client::ReadRecord& each : records) offsets.push_back(each.offset);
    };
    client::Consumer consumer(
        cluster_.client_process().host(), cluster_.routing(),
        {.topic = "events", .until_end = true, .read_committed = read_committed},
        {.records = collect, .end = [&](const Answer<void>& how) { has_ended = how.has_value(); }});
    consumer.Start();
    EXPECT_TRUE(cluster_.world().RunUntil([&] { return has_ended; }, kPatience));
    return offsets;
  }

  api_v1::Group::Position GroupAt(int64_t offset) {
    auto seek = Named<api_v1::SeekGroupRequest>("groups/billing");
    seek.add_topics("events");
    seek.set_offset(offset);
    Call<api_v1::SeekGroupResponse>(cluster_.admin(), "Groups/SeekGroup", seek);
    const auto group = Call<api_v1::Group>(cluster_.admin(), "Groups/GetGroup",
                                           Named<api_v1::GetGroupRequest>("groups/billing"));
    return group.positions().empty() ? api_v1::Group::Position() : group.positions(0);
  }
  // Returns how many of the figures were upper bounds.
  int CompareGroupAtEachOffset() {
    const std::vector<Offset> committed = Drain();
    const std::vector<Offset> all = Drain(/*read_committed=*/false);
    int bounds = 0;
    for (Offset at = Source().log_start(); at <= Source().high_watermark(); at = at + 1) {
      const api_v1::Group::Position position = GroupAt(at.value());
      SCOPED_TRACE(position.ShortDebugString());
      const int64_t least = committed.end() - std::ranges::lower_bound(committed, at);
      const int64_t most = all.end() - std::ranges::lower_bound(all, at);
      if (api::HasCaveat(position, "lag", api::kUpperBound)) {
        EXPECT_GE(position.lag(), most);
        ++bounds;
      } else {
        EXPECT_EQ(position.lag(), least);
        // The leader does not read again whether compaction has removed the aborted records.
        if (most > least || !Source().log()->may_have_gaps()) {
          EXPECT_EQ(api::HasCaveat(position, "lag", api::kCommittedOnly), most > least);
        }
      }
    }
    return bounds;
  }

  // It accepts them, and returns their number.
  int64_t Receive(const std::string& queue, int32_t count) {
    auto receive = Named<api_v1::ReceiveRecordsRequest>("queues/" + queue);
    receive.set_topic("events");
    receive.set_max_records(count);
    receive.set_wait_ms(1000);
    const auto received =
        Call<api_v1::ReceiveRecordsResponse>(cluster_.admin(), "Queues/ReceiveRecords", receive);
    if (received.records().empty()) return 0;
    auto accept = Named<api_v1::AcknowledgeRecordsRequest>(receive.name());
    accept.set_topic("events");
    for (const api_v1::ReceivedRecord& each : received.records()) accept.add_accept(each.receipt());
    Call<api_v1::AcknowledgeRecordsResponse>(cluster_.admin(), "Queues/AcknowledgeRecords", accept);
    return received.records_size();
  }
  api_v1::Backlog BacklogOf(const std::string& queue) {
    return Call<api_v1::Queue>(cluster_.admin(), "Queues/GetQueue",
                               Named<api_v1::GetQueueRequest>("queues/" + queue))
        .backlog();
  }

  api_v1::Route RouteWithKnownLag() {
    return AwaitRoute("copies",
                      [](const auto& route) { return route.unknown_partition_count() == 0; });
  }

 private:
  int written_ = 0;
  std::map<int64_t, int32_t> sequences_;
};

class SeededLagTest : public LagTest, public testing::WithParamInterface<uint32_t> {
 protected:
  std::mt19937 random_{GetParam()};
};

TEST_P(SeededLagTest, OfAGroupIsExactAtEachOffset) {
  WriteHistory(random_);
  EXPECT_EQ(CompareGroupAtEachOffset(), 0);
}

TEST_P(SeededLagTest, OfAGroupFollowsCompaction) {
  Configure("topics/events", {{"segment.ms", "1000"}});
  WriteHistory(random_);
  const size_t before = Drain().size();
  ASSERT_EQ(GroupAt(0).lag(), before);
  Configure("topics/events", {{"cleanup.policy", "compact"}, {"min.cleanable.dirty.ratio", "0"}});
  cluster_.world().RunFor(std::chrono::seconds(5));
  Write(0, 1);
  cluster_.world().RunFor(std::chrono::minutes(1));
  const size_t after = Drain().size();
  ASSERT_LT(after, before);
  EXPECT_EQ(GroupAt(0).lag(), after);
  CompareGroupAtEachOffset();
}

TEST_P(SeededLagTest, OfAQueueIsWhatItDeliversAtItsIsolationLevel) {
  WriteHistory(random_);
  for (const std::string queue : {"read_committed", "read_uncommitted"}) {
    Configure("groups/" + queue,
              {{"share.auto.offset.reset", "earliest"}, {"share.isolation.level", queue}});
    ASSERT_GT(Receive(queue, 3), 0);
    for (int64_t depth = BacklogOf(queue).depth(); depth > 0;) {
      const int64_t received = Receive(queue, static_cast<int32_t>(1 + random_() % 9));
      ASSERT_GT(received, 0) << queue << " has a depth of " << depth;
      depth -= received;
      const api_v1::Backlog backlog = BacklogOf(queue);
      ASSERT_EQ(backlog.depth(), depth) << queue;
      EXPECT_EQ(backlog.caveats_size(), 0);
    }
    EXPECT_EQ(Receive(queue, 1), 0);
  }
}

TEST_P(SeededLagTest, OfARouteIsWhatItCopiesOnceItIsResumed) {
  CreateRoute();
  WriteHistory(random_);
  AwaitCaughtUp();
  Change("Routes/PauseRoute", Named<api_v1::PauseRouteRequest>("routes/copies"));
  const size_t copied = Read().size();
  WriteHistory(random_);
  const api_v1::Route paused = RouteWithKnownLag();
  EXPECT_EQ(paused.caveats_size(), 0);
  Change("Routes/ResumeRoute", Named<api_v1::ResumeRouteRequest>("routes/copies"));
  AwaitCaughtUp();
  EXPECT_EQ(Read().size() - copied, paused.lag());
}

INSTANTIATE_TEST_SUITE_P(Seeds, SeededLagTest, testing::Range(1U, 5U));

TEST_F(LagTest, IsZeroBeforeAnAbortedTransactionOfAnySize) {
  Write(0, 1);
  for (int batch = 0; batch < 30; ++batch) Write(1, 500, 200);
  End(1, false);
  const api_v1::Group::Position position = GroupAt(1);
  EXPECT_EQ(position.lag(), 0);
  EXPECT_TRUE(api::HasCaveat(position, "lag", api::kCommittedOnly));
}

TEST_F(LagTest, IsAnUpperBoundFarBehindInALogWithTransactions) {
  for (int batch = 0; batch < 30; ++batch) {
    Write(1, 500, 200);
    End(1, true);
  }
  const api_v1::Group::Position position = GroupAt(0);
  EXPECT_GT(position.lag(), 15'000);
  EXPECT_TRUE(api::HasCaveat(position, "lag", api::kUpperBound));
}

TEST_F(LagTest, APausedRouteCountsWhatWasDeletedAheadOfIt) {
  CreateRoute();
  AwaitCaughtUp();
  Change("Routes/PauseRoute", Named<api_v1::PauseRouteRequest>("routes/copies"));
  Write(0, 5);
  auto trim = Named<api_v1::TrimRecordsRequest>("topics/events");
  trim.set_offset(3);
  Call<api_v1::TrimRecordsResponse>(cluster_.admin(), "Records/TrimRecords", trim);
  const api_v1::Route paused = RouteWithKnownLag();
  EXPECT_EQ(paused.lag(), 2);
  EXPECT_EQ(paused.counts().expired(), 3);
  Change("Routes/ResumeRoute", Named<api_v1::ResumeRouteRequest>("routes/copies"));
  EXPECT_EQ(AwaitCaughtUp().expired(), 3);
}

TEST_F(LagTest, OfARouteIncludesWhatAnOpenTransactionHoldsBack) {
  CreateRoute();
  Write(1, 1);
  Write(0, 4);
  const api_v1::Route route = RouteWithKnownLag();
  EXPECT_EQ(route.lag(), 5);
  ASSERT_EQ(route.caveats_size(), 1);
  EXPECT_TRUE(route.caveats(0).reason().contains("open transaction"));
  End(1, false);
  EXPECT_EQ(AwaitCaughtUp().matched(), 4);
}

}  // namespace
}  // namespace weir::route

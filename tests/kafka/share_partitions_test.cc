// SPDX-License-Identifier: Apache-2.0
// The drivers of share partitions in a cluster whose nodes have two threads, called as the protocol
// adapters call them: limits across partitions, fairness, failovers, dead letters and purges.
#include "storage/broker/share/share_partitions.h"

#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/metadata/internal_topics.h"
#include "storage/features/queues/share/core/headers.h"
#include "storage/kafka/schema/alter_share_group_offsets.h"
#include "storage/kafka/schema/delete_topics.h"
#include "storage/kafka/schema/find_coordinator.h"
#include "storage/kafka/schema/incremental_alter_configs.h"
#include "storage/storage_node.h"
#include "tests/kafka/kafka_fixture.h"

namespace weir::kafka {
namespace {

using share::AckType;
using std::chrono::milliseconds;
using std::chrono::seconds;

template <class T>
using Slot = std::shared_ptr<std::optional<T>>;

struct StartedFetch {
  Slot<std::vector<share::FetchedPartition>> result;
  std::shared_ptr<const void> handle;
};

// The node that leads the first partition of jobs does not coordinate the group.
class SharePartitionsTest : public KafkaTest {
 protected:
  static constexpr int8_t kTopic = 2;
  static constexpr int8_t kBroker = 4;
  static constexpr int8_t kGroup = 32;

  SharePartitionsTest() : KafkaTest({.threads = 2}) {}

  void SetUp() override {
    ASSERT_TRUE(cluster_.Boot());
    Set(kBroker, "", "offsets.topic.num.partitions", "3");
    ASSERT_TRUE(cluster_.CreateTopic("jobs", 9, 3, {}));
    Ask<FindCoordinatorApi>("node-1", {.coordinator_keys = {"any"}});
    cluster_.world().RunFor(seconds(1));
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(30)));
    node_ = LeaderOf("jobs", 0);
    for (int i = 0; i < 9; ++i) {
      if (LeaderOf("jobs", i) == node_) led_.push_back({TopicNamed("jobs"), PartitionIndex(i)});
    }
    ASSERT_EQ(led_.size(), 3u);
    while (Coordinator() == node_) group_ += "s";
    Set(kGroup, group_, "share.auto.offset.reset", "earliest");
  }

  std::string Coordinator() {
    const auto home = metadata::HomeOf(image(), metadata::kOffsetsTopic, group_);
    return LeaderOf(metadata::kOffsetsTopic, home.value().index.value());
  }

  void Set(int8_t type, std::string_view name, std::string_view key, std::string_view value) {
    const auto set = Ask<IncrementalAlterConfigsApi>("node-1", {{{type, name, {{key, 0, value}}}}});
    ASSERT_EQ(set.response.responses.at(0).error_code, 0) << key;
    cluster_.world().RunFor(milliseconds(200));
  }

  template <class T>
  static auto Into(const Slot<T>& slot) {
    return [slot](T value) { slot->emplace(std::move(value)); };
  }
  template <class T>
  T Await(const Slot<T>& slot) {
    CHECK(cluster_.world().RunUntil([&] { return slot->has_value(); }, seconds(60)));
    return std::move(**slot);
  }
  template <class T, class Call>
  T ResultOf(Call call) {
    const auto slot = std::make_shared<std::optional<T>>();
    call(Into(slot));
    return Await(slot);
  }

  storage::Shard& ShardOf(const std::string& node) {
    return *cluster_.node(node)->shards().front();
  }
  share::SharePartitions& shares() { return *ShardOf(node_).clients()->broker().share_partitions; }
  broker::Records& RecordsOf(const std::string& node) {
    return const_cast<broker::Records&>(*ShardOf(node).records());
  }

  void Produce(size_t which, int count, const std::vector<records::Header>& headers = {}) {
    records::BatchBuilder builder;
    const WallTime now = cluster_.client_process().host().clock.WallNow();
    for (int i = 0; i < count; ++i) builder.Add(now, "key", std::string(100, 'v'), headers);
    ASSERT_TRUE(ResultOf<partition::AppendAnswer>([&](auto done) {
      RecordsOf(node_).Append({}, {.partition = led_[which], .batch = builder.Build()}, done);
    }));
  }

  StartedFetch StartFetch(const std::string& member, std::vector<PartitionId> partitions,
                          Duration max_wait, share::AcquireLimits limits = {100, 0, 1 << 20}) {
    StartedFetch started{std::make_shared<std::optional<std::vector<share::FetchedPartition>>>()};
    started.handle = shares().Fetch(
        {{group_, member}, std::move(partitions), limits, max_wait, false, /*creates_group=*/true},
        Into(started.result), nullptr);
    return started;
  }

  // "0:0-9#1 2:0-4#1": the place in led_, the range and its delivery count.
  std::string TextOf(const StartedFetch& fetch) {
    std::string text;
    for (const auto& [partition, delivery] : Await(fetch.result)) {
      if (!delivery) return std::string(NameOf(delivery.error().code));
      for (const auto& [first, last, count] : delivery->acquired) {
        text += (text.empty() ? "" : " ") +
                std::to_string(std::ranges::find(led_, partition) - led_.begin()) + ":" +
                std::to_string(first.value()) + "-" + std::to_string(last.value()) + "#" +
                std::to_string(count);
      }
    }
    return text;
  }
  std::string Fetch(const std::string& member, Duration max_wait = {}) {
    return TextOf(StartFetch(member, {led_[0]}, max_wait));
  }

  Slot<Answer<void>> StartAck(const std::string& member, int first, int last, AckType type) {
    const auto slot = std::make_shared<std::optional<Answer<void>>>();
    shares().Acknowledge({group_, member}, led_[0], {{Offset(first), Offset(last), {type}}},
                         Into(slot));
    return slot;
  }
  std::string_view Ack(const std::string& member, int first, int last, AckType type) {
    const Answer<void> answer = Await(StartAck(member, first, last, type));
    return NameOf(answer ? ErrorCode::kNone : answer.error().code);
  }

  std::vector<share::LeaderView> Describe() {
    return ResultOf<std::vector<share::LeaderView>>(
        [&](auto done) { shares().Describe(group_, done); });
  }
  int64_t EndOf(const std::string& topic) {
    const PartitionId id{TopicNamed(topic), PartitionIndex(0)};
    const auto offsets = ResultOf<Answer<partition::OffsetsOutcome>>(
        [&](auto done) { RecordsOf(LeaderOf(topic, 0)).Offsets({}, id, done); });
    return offsets.value().high_watermark.value();
  }

  void FailOver() {
    const std::string killed = node_;
    cluster_.Kill(killed);
    cluster_.world().RunFor(seconds(15));
    node_ = LeaderOf("jobs", 0);
    cluster_.Restart(killed);
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60)));
  }

  std::string node_;
  std::vector<PartitionId> led_;
  std::string group_ = "worker";
};

TEST_F(SharePartitionsTest, AppliesTheLimitsOfAFetchAcrossItsPartitions) {
  EXPECT_EQ(TextOf(StartFetch("a", led_, {})), "");
  for (const size_t which : {0, 1, 2, 0, 1, 2}) Produce(which, 10);
  EXPECT_EQ(TextOf(StartFetch("a", led_, {}, {25, 0, 1 << 20, true})), "0:0-19#1 1:0-4#1");
  EXPECT_EQ(TextOf(StartFetch("a", led_, {}, {100, 0, 4000})), "1:5-19#1 2:0-9#1");
  EXPECT_EQ(TextOf(StartFetch("a", led_, {}, {100, 0, 1})), "2:10-19#1");
}

TEST_F(SharePartitionsTest, FeedsWaitingFetchesInOrderAndOnlyAsManyAsItCan) {
  Fetch("a");
  StartedFetch first = StartFetch("first", {led_[0]}, seconds(20));
  const StartedFetch second = StartFetch("second", led_, seconds(20));
  cluster_.world().RunFor(seconds(1));
  const StartedFetch third = StartFetch("third", {led_[0]}, seconds(20));
  first.handle.reset();
  Produce(0, 3);
  EXPECT_EQ(TextOf(second), "0:0-2#1");
  cluster_.world().RunFor(seconds(1));
  EXPECT_FALSE(first.result->has_value());
  EXPECT_FALSE(third.result->has_value());
  shares().Return({group_, "second"}, led_[0], {{Offset(0), Offset(2), 1}});
  EXPECT_EQ(TextOf(third), "0:0-2#1");
}

TEST_F(SharePartitionsTest, LosesNoRecordWheneverAFetchIsCancelled) {
  TextOf(StartFetch("a", led_, {}));
  Produce(0, 2);
  for (int turns = 1;; ++turns) {
    StartedFetch fetch = StartFetch("a", led_, seconds(20));
    int left = turns;
    cluster_.world().RunUntil([&] { return left-- == 0 || fetch.result->has_value(); });
    if (fetch.result->has_value()) {
      EXPECT_EQ(TextOf(fetch), "0:0-1#1");
      EXPECT_GT(turns, 3);
      break;
    }
    fetch.handle.reset();
    cluster_.world().RunFor(milliseconds(50));
    ASSERT_EQ(Describe().at(0).in_flight, 0) << turns;
  }
}

TEST_F(SharePartitionsTest, KeepsLocksAndConfirmsAnAcknowledgementThroughACoordinatorsFailover) {
  Produce(0, 4);
  EXPECT_EQ(Fetch("a"), "0:0-3#1");
  const std::string coordinator = Coordinator();
  cluster_.Kill(coordinator);
  EXPECT_EQ(Ack("a", 0, 1, AckType::kAccept), "NONE");
  EXPECT_EQ(Fetch("b"), "");
  EXPECT_EQ(Ack("a", 2, 2, AckType::kRelease), "NONE");
  cluster_.Restart(coordinator);
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60)));
  FailOver();
  EXPECT_EQ(Ack("a", 3, 3, AckType::kAccept), "INVALID_RECORD_STATE");
  EXPECT_EQ(Fetch("b", seconds(5)), "0:2-2#2 0:3-3#1");
}

TEST_F(SharePartitionsTest, TimesOutAnAcknowledgementThatCannotBeStoredAndStoresItLater) {
  Produce(0, 2);
  EXPECT_EQ(Fetch("a"), "0:0-1#1");
  cluster_.world().network().Cut(node_, Coordinator(), sim::CutKind::kStalls);
  EXPECT_EQ(Ack("a", 0, 0, AckType::kAccept), "REQUEST_TIMED_OUT");
  cluster_.world().network().HealAll();
  EXPECT_EQ(Ack("a", 1, 1, AckType::kAccept), "NONE");
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60)));
  FailOver();
  EXPECT_EQ(Fetch("b", seconds(5)), "");
}

TEST_F(SharePartitionsTest, WakesAFetchWhenADelayEndsAndShowsAMalformedOne) {
  Produce(0, 2, {{share::kDelayHeader, "10000"}});
  Produce(0, 1, {{share::kDelayHeader, "10s"}});
  EXPECT_EQ(Fetch("a"), "0:2-2#1");
  const share::LeaderView view = Describe().at(0);
  EXPECT_EQ(view.delayed, 2);
  EXPECT_TRUE(view.bad_header_error.starts_with("offset 2: header weir-delay-ms is '10s'"));
  EXPECT_EQ(Fetch("a", seconds(9)), "");
  EXPECT_EQ(Fetch("a", seconds(2)), "0:0-1#1");
}

TEST_F(SharePartitionsTest, KeepsTheOrderOfManyWaitingRecordsThroughAFailover) {
  Set(kGroup, group_, "weir.share.order.by.key", "true");
  for (int i = 0; i < 10; ++i) Produce(0, 1000);
  EXPECT_EQ(Fetch("a"), "0:0-0#1");
  EXPECT_EQ(Fetch("b"), "");
  EXPECT_EQ(Ack("a", 0, 0, AckType::kAccept), "NONE");
  FailOver();
  EXPECT_EQ(Fetch("b", seconds(5)), "0:1-1#1");
  EXPECT_EQ(Fetch("c"), "");
  Set(kGroup, group_, "weir.share.order.by.key", "false");
  EXPECT_EQ(TextOf(StartFetch("c", {led_[0]}, {}, {100, 0, 1 << 20, true})), "0:2-101#1");
}

TEST_F(SharePartitionsTest, KeepsADeadLetterThroughAFailoverUntilItsTopicTakesIt) {
  ASSERT_TRUE(cluster_.CreateTopic("dlq.jobs", 1, 3, {}));
  Set(kGroup, group_, "errors.deadletterqueue.topic.name", "dlq.jobs");
  Produce(0, 2);
  EXPECT_EQ(Fetch("a"), "0:0-1#1");
  EXPECT_EQ(Ack("a", 0, 1, AckType::kReject), "NONE");
  FailOver();
  Produce(0, 1);
  EXPECT_EQ(Fetch("a", seconds(5)), "0:2-2#1");
  EXPECT_EQ(Describe().at(0).awaiting_dead_letter, 2);
  EXPECT_TRUE(Describe().at(0).dead_letter_error.contains("errors.deadletterqueue.group.enable"));
  Set(kTopic, "dlq.jobs", "errors.deadletterqueue.group.enable", "true");
  cluster_.world().RunFor(seconds(1));
  EXPECT_EQ(EndOf("dlq.jobs"), 2);
  EXPECT_EQ(Describe().at(0).awaiting_dead_letter, 0);
  EXPECT_EQ(Describe().at(0).dead_letter_error, "");
}

TEST_F(SharePartitionsTest, CreatesTheDeadLetterTopicIfTheClusterAllowsIt) {
  Set(kBroker, "", "errors.deadletterqueue.auto.create.topics.enable", "true");
  Set(kGroup, group_, "errors.deadletterqueue.topic.name", "dlq.jobs");
  Produce(0, 1);
  EXPECT_EQ(Fetch("a"), "0:0-0#1");
  EXPECT_EQ(Ack("a", 0, 0, AckType::kReject), "NONE");
  cluster_.world().RunFor(seconds(5));
  ASSERT_NE(image().TopicNamed("dlq.jobs"), nullptr);
  EXPECT_EQ(EndOf("dlq.jobs"), 1);
}

TEST_F(SharePartitionsTest, PurgesDurablyAndUnloadsWhenIdle) {
  Produce(0, 3, {{share::kDelayHeader, "1000"}});
  Produce(0, 2);
  EXPECT_EQ(Fetch("a"), "0:3-4#1");
  Produce(0, 4);
  EXPECT_EQ(ResultOf<Answer<int64_t>>(
                [&](auto done) { shares().Purge(group_, led_[0], Offset::Max(), done); }),
            9);
  cluster_.world().RunFor(std::chrono::minutes(6));
  EXPECT_TRUE(Describe().empty());
  Produce(0, 1);
  EXPECT_EQ(Fetch("a"), "0:9-9#1");
}

TEST_F(SharePartitionsTest, LoadsAgainAfterAResetAndGoesNoFurtherThanTheLog) {
  Produce(0, 3);
  EXPECT_EQ(Fetch("a"), "0:0-2#1");
  const auto reset = Ask<AlterShareGroupOffsetsApi>(Coordinator(), {group_, {{"jobs", {{0, 50}}}}});
  ASSERT_EQ(reset.response.error_code, 0);
  EXPECT_EQ(Ack("a", 0, 0, AckType::kRelease), "NOT_LEADER_OR_FOLLOWER");
  EXPECT_EQ(Ack("a", 1, 1, AckType::kRelease), "INVALID_RECORD_STATE");
  EXPECT_EQ(Fetch("c"), "");
  Produce(0, 1);
  EXPECT_EQ(Fetch("c", seconds(1)), "0:3-3#1");
}

TEST_F(SharePartitionsTest, DeliversWhatReplacesTheRecordsThatAnUncleanElectionLost) {
  ASSERT_TRUE(cluster_.CreateTopic(
      "risky", 1, 2, {{"unclean.leader.election.enable", "true"}, {"min.insync.replicas", "1"}}));
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(30)));
  // That is the controller's view. The leader must have opened its log too.
  cluster_.world().RunFor(seconds(1));
  led_ = {{TopicNamed("risky"), PartitionIndex(0)}};
  const std::string first = node_ = LeaderOf("risky", 0);
  const NodeId follower = image().partitions.Find(led_[0])->replicas.back().node;
  const std::string second = "node-" + std::to_string(follower.value());
  Produce(0, 2);
  cluster_.Kill(second);
  cluster_.world().RunFor(seconds(15));
  Produce(0, 3);
  EXPECT_EQ(Fetch("a"), "0:0-4#1");
  EXPECT_EQ(Ack("a", 1, 4, AckType::kAccept), "NONE");
  cluster_.Kill(first);
  cluster_.Restart(second);
  cluster_.world().RunFor(seconds(60));
  node_ = LeaderOf("risky", 0);
  ASSERT_EQ(node_, second);
  Produce(0, 6);
  EXPECT_EQ(Fetch("b", seconds(5)), "0:0-0#1 0:2-7#1");
  cluster_.Restart(first);
}

TEST_F(SharePartitionsTest, EndsAWaitWhenItsTopicIsDeleted) {
  Fetch("a");
  const StartedFetch waiting = StartFetch("a", led_, seconds(50));
  Ask<DeleteTopicsApi>("node-1", {.topics = {{.name = "jobs"}}, .timeout_ms = 5000});
  EXPECT_EQ(TextOf(waiting), "UNKNOWN_TOPIC_ID");
  EXPECT_TRUE(Describe().empty());
}

}  // namespace
}  // namespace weir::kafka

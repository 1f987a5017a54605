// SPDX-License-Identifier: Apache-2.0
// A queue loses no record and lets none hold up the others when its topic changes, its consumers
// are stopped, a record is large or poisonous, or memory is short.
#include <gmock/gmock.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "client/driver/admin.h"
#include "common/metadata/internal_topics.h"
#include "common/records/contents.h"
#include "storage/broker/share/share_partitions.h"
#include "storage/storage_node.h"
#include "tests/planted/bug_from_environment.h"
#include "tests/queues/queues_fixture.h"

namespace weir::kafka {
namespace {

using records::Compression;
using std::chrono::seconds;
using testing::HasSubstr;
using testing::Not;

constexpr int64_t kQueueBudgetBytes = 1 << 20;

host::Host WithSmallQueueBudget(const std::string&, host::Host host,
                                storage::StorageNodeConfig& config) {
  config.features.queues.memory_bytes = kQueueBudgetBytes;
  return host;
}

class QueueGuarantees : public QueuesApi {
 protected:
  QueueGuarantees() : QueuesApi({.disks = 2, .threads = 3, .place_node = WithSmallQueueBudget}) {
    PlantBugFromEnvironment();
  }

  void ConfigureTopic(const std::string& topic, const std::string& key, const std::string& value) {
    Ok(Call<v1::UpdateConfigsRequest, v1::UpdateConfigsResponse>(
        "Configs/UpdateConfigs",
        "name: 'configs/topics/" + topic + "' set { key: '" + key + "' value: '" + value + "' }"));
    Pass(seconds(1));
  }
  void CreateTopic(const std::string& name, int partitions, int replicas = 3) {
    ASSERT_TRUE(cluster_.CreateTopic(name, partitions, replicas, {{"min.insync.replicas", "1"}}));
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(10)));
    Pass(std::chrono::milliseconds(100));
    topic_ = name;
  }

  // A line for each: "reason subject: message".
  std::string Findings() {
    std::optional<client::Outcome<v1::GetHealthResponse>> health;
    cluster_.admin().Call<v1::GetHealthResponse>("Cluster/GetHealth", v1::GetHealthRequest(),
                                                 [&](auto got) { health = std::move(got); });
    CHECK(cluster_.world().RunUntil([&] { return health.has_value(); }, seconds(60)));
    std::string lines;
    for (const v1::Finding& each : health->value().findings()) {
      lines += each.reason() + " " + each.subject() + ": " + each.message() + "\n";
    }
    return lines;
  }

  PartitionId IdOf(int partition) { return {TopicNamed(topic_), PartitionIndex(partition)}; }
  WallTime Now() { return cluster_.client_process().host().clock.WallNow(); }
  void Append(int partition, records::BatchBuilder& builder, Compression compression) {
    const Bytes plain = builder.Build();
    const Bytes batch = records::Repacked(records::ParseHeader(plain.view()).value(),
                                          plain.view().substr(records::kHeaderBytes), compression,
                                          codec::kUsualLevel);
    std::optional<bool> is_stored;
    cluster_.node(LeaderOf(topic_, partition))
        ->Find(IdOf(partition))
        ->Append(batch, -1, seconds(10),
                 [&](const partition::AppendAnswer& answer) { is_stored = answer.has_value(); });
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return is_stored.has_value(); }, seconds(20)));
    ASSERT_TRUE(*is_stored);
  }
  void AppendKeyed(int partition, int count, int key_count, Compression compression) {
    records::BatchBuilder builder;
    const std::string text = RandomText(static_cast<size_t>(count) + 100);
    for (int i = 0; i < count; ++i) {
      builder.Add(Now(), std::to_string(i % key_count), text.substr(static_cast<size_t>(i), 100));
    }
    Append(partition, builder, compression);
  }
  // No two have the same due time.
  void AppendDelayed(int partition, int count, int delay_ms) {
    records::BatchBuilder builder;
    for (int i = 0; i < count; ++i) {
      const std::string delay = std::to_string(delay_ms + i);
      builder.Add(Now(), {}, "delayed", {{{"weir-delay-ms", delay}}});
    }
    Append(partition, builder, Compression::kLz4);
  }

  // As the Kafka protocol's adapter calls them.
  share::SharePartitions& SharesOf(const std::string& node) {
    return *cluster_.node(node)->shards().front()->clients()->broker().share_partitions;
  }
  std::vector<share::FetchedPartition> Fetch(const std::vector<PartitionId>& partitions) {
    std::optional<std::vector<share::FetchedPartition>> fetched;
    const auto handle =
        SharesOf(LeaderOf(topic_, partitions.front().index.value()))
            .Fetch(
                {{queue_, "m"}, partitions, {500, 0, 1 << 20}, seconds(1), false, true},
                [&](auto all) { fetched = std::move(all); }, nullptr);
    CHECK(cluster_.world().RunUntil([&] { return fetched.has_value(); }, seconds(10)));
    return std::move(*fetched);
  }
  // Returns their number.
  int64_t Accept(const share::FetchedPartition& fetched) {
    std::vector<share::AckRange> ranges;
    int64_t count = 0;
    for (const share::AcquiredRange& range : fetched.delivery->acquired) {
      ranges.push_back({range.first, range.last, {share::AckType::kAccept}});
      count += range.last - range.first + 1;
    }
    SharesOf(LeaderOf(topic_, fetched.partition.index.value()))
        .Acknowledge({queue_, "m"}, fetched.partition, ranges, [](const Answer<void>&) {});
    return count;
  }
  // In all queues and partitions.
  int64_t DelayedAt(const std::string& node) {
    std::optional<int64_t> count;
    SharesOf(node).Describe(std::nullopt, [&](const std::vector<share::LeaderView>& views) {
      count = 0;
      for (const share::LeaderView& view : views) *count += view.delayed;
    });
    CHECK(cluster_.world().RunUntil([&] { return count.has_value(); }, seconds(10)));
    return *count;
  }

  // Its topic has two replicas. What `meanwhile` writes to partition 0 is lost.
  void ElectUncleanly(const std::string& topic, const std::function<void()>& meanwhile) {
    ConfigureTopic(topic, "unclean.leader.election.enable", "true");
    const metadata::Partition before =
        *image().partitions.Find({TopicNamed(topic), PartitionIndex(0)});
    const std::string leader = LeaderOf(topic, 0);
    const std::string follower = cluster_.NodeName(before.replicas.back().node.value());
    node_ = cluster_.NodeName(6 - before.leader.value() - before.replicas.back().node.value());
    cluster_.Kill(follower);
    Pass(seconds(5));
    meanwhile();
    cluster_.Kill(leader);
    cluster_.Restart(follower);
    Pass(seconds(5));
    cluster_.Restart(leader);
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60)));
    Pass(seconds(5));
  }

  // Kills `victim` when all replicas of `target` have more records, which is before
  // their writer can have stored that.
  void KillAtNextAppendTo(const std::string& target, const std::string& victim) {
    const PartitionId id{TopicNamed(target), PartitionIndex(0)};
    const Offset before = LogEndOf(target);
    const auto has_more = [&](const std::string& node) {
      return cluster_.node(node)->Find(id)->log()->end() > before;
    };
    ASSERT_TRUE(cluster_.world().RunUntil(
        [&] { return std::ranges::all_of(cluster_.node_names(), has_more); }, seconds(20)));
    cluster_.Kill(victim);
  }
  Offset LogEndOf(const std::string& topic) {
    const PartitionId id{TopicNamed(topic), PartitionIndex(0)};
    return cluster_.node(LeaderOf(topic, 0))->Find(id)->log()->end();
  }
  std::string CoordinatorOf(const std::string& group) {
    const auto home =
        metadata::HomeOf(cluster_.node(node_)->image(), metadata::kOffsetsTopic, group);
    return LeaderOf(metadata::kOffsetsTopic, home.value().index.value());
  }
  void Recover(const std::string& victim) {
    Pass(seconds(15));
    cluster_.Restart(victim);
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(60)));
    Pass(seconds(5));
  }
  void FailOver(int partition) {
    const std::string leader = LeaderOf(topic_, partition);
    cluster_.Kill(leader);
    Recover(leader);
  }
};

TEST_F(QueueGuarantees, DeliversWhatIsProducedToAnAddedPartitionBeforeItsFirstFetch) {
  Configure("share.auto.offset.reset", "latest");
  Produce(1, "old");
  EXPECT_TRUE(ReceiveAll().empty());
  // Several times, because a leader may happen to be woken before the record arrives.
  for (int added = 4; added < 8; ++added) {
    Ok(Call<v1::AddPartitionsRequest, v1::AddPartitionsResponse>(
        "Topics/AddPartitions",
        "name: 'topics/orders' partition_count: " + std::to_string(added + 1)));
    Pass(std::chrono::milliseconds(200));
    Produce(added, "a");
    EXPECT_EQ(Get().backlog().depth(), added - 3);
  }
  Pass(seconds(3));
  EXPECT_EQ(Get().partitions(7).start_offset(), 0);
  EXPECT_EQ(Outline(ReceiveAll()), Strings(4, "a#1"));
}

TEST_F(QueueGuarantees, DeliversWhatIsProducedToARecreatedTopicBeforeItsFirstFetch) {
  Configure("share.auto.offset.reset", "latest");
  EXPECT_TRUE(ReceiveAll().empty());
  Ok(Call<v1::DeleteTopicRequest, v1::DeleteTopicResponse>("Topics/DeleteTopic",
                                                           "name: 'topics/orders'"));
  CreateTopic("orders", 2);
  Produce(1, "a");
  EXPECT_EQ(Get().backlog().depth(), 1);
  EXPECT_EQ(Outline(ReceiveAll()), Strings{"a#1"});
}

TEST_F(QueueGuarantees, BeginsAllPartitionsOfATopicWithTheFirst) {
  Configure("share.auto.offset.reset", "latest");
  Produce(1, "old");
  const auto waiting =
      SharesOf(LeaderOf(topic_, 0))
          .Fetch(
              {{queue_, "m"}, {IdOf(0)}, {500, 0, 1 << 20}, seconds(20), false, true},
              [](const auto&) {}, nullptr);
  const auto has_begun = [this] {
    const auto queue = Call<v1::GetQueueRequest, v1::Queue>("Queues/GetQueue", Named(""));
    return queue && !queue->partitions().empty() && queue->partitions(0).start_offset() >= 0;
  };
  for (int i = 0; i < 1000 && !has_begun(); ++i) Pass(std::chrono::milliseconds(10));
  Produce(1, "a");
  EXPECT_EQ(Get().backlog().depth(), 1);
  EXPECT_EQ(Outline(ReceiveAll()), Strings{"a#1"});
}

TEST_F(QueueGuarantees, WritesDeadLettersAfterAFailoverWithoutAFetch) {
  ConfigureTopic("dlq.orders", "errors.deadletterqueue.group.enable", "false");
  Produce(0, "a");
  RejectAll();
  FailOver(0);
  ConfigureTopic("dlq.orders", "errors.deadletterqueue.group.enable", "true");
  EXPECT_EQ(Get().backlog().dead_letter_count(), 1);
  EXPECT_EQ(Get().backlog().depth(), 0);
}

TEST_F(QueueGuarantees, RedrivesDeadLettersAtOffsetsThatAreUsedAgain) {
  CreateTopic("dlq.short", 1, 2);
  ConfigureTopic("dlq.short", "errors.deadletterqueue.group.enable", "true");
  Configure("errors.deadletterqueue.topic.name", "dlq.short");
  topic_ = "orders";
  ReceiveAll();
  ElectUncleanly("dlq.short", [this] {
    Produce(0, "a");
    RejectAll();
    EXPECT_EQ(Redrive().redriven_count(), 1);
  });
  RejectAll();
  EXPECT_EQ(Redrive().redriven_count(), 1);
  EXPECT_EQ(Redrive().redriven_count(), 0);
}

TEST_F(QueueGuarantees, HasItsDepthAfterAnUncleanElectionWithoutAFetch) {
  CreateTopic("jobs", 1, 2);
  ReceiveAll();
  ElectUncleanly("jobs", [this] {
    Produce(0, "lost");
    AcknowledgeAll("accept", ReceiveAll());
  });
  Produce(0, "new");
  EXPECT_EQ(Get().backlog().depth(), 1);
}

TEST_F(QueueGuarantees, CountsTheUnfinishedRecordsThatAreDeleted) {
  Produce(0, "accepted");
  AcknowledgeAll("accept", ReceiveAll());
  Produce(0, "released");
  AcknowledgeAll("release", ReceiveAll());
  Produce(0, "unread");
  Ok(Call<v1::TrimRecordsRequest, v1::TrimRecordsResponse>("Records/TrimRecords",
                                                           "name: 'topics/orders' end: true"));
  EXPECT_EQ(Get().backlog().expired_count(), 2);
  EXPECT_TRUE(ReceiveAll().empty());
  FailOver(0);
  EXPECT_EQ(Get().backlog().expired_count(), 2);
  EXPECT_EQ(Get().backlog().depth(), 0);
}

TEST_F(QueueGuarantees, WritesOneCopyAfterTimeOuts) {
  const auto log_end = [&](const std::string& topic) {
    const PartitionId id{TopicNamed(topic), PartitionIndex(0)};
    return cluster_.node(LeaderOf(topic, 0))->Find(id)->log()->end().value();
  };
  // A minimum of three keeps a stalled follower in the ISR, so appends time out.
  for (const char* topic : {"orders", "dlq.orders"}) {
    ConfigureTopic(topic, "min.insync.replicas", "3");
  }
  const auto while_stalled = [&](const std::function<void()>& action) {
    std::vector<std::string> followers = cluster_.node_names();
    for (const char* topic : {"orders", "dlq.orders"}) std::erase(followers, LeaderOf(topic, 0));
    auto& follower = cluster_.world().process(followers.front());
    for (const int disk : {0, 1}) follower.disk(disk).Stall();
    Pass(seconds(5));
    action();
    for (const int disk : {0, 1}) follower.disk(disk).Unstall();
    Pass(seconds(2));
  };
  ConfigureTopic("dlq.orders", "errors.deadletterqueue.group.enable", "false");
  Produce(0, "a");
  RejectAll();
  while_stalled([&] {
    ConfigureTopic("dlq.orders", "errors.deadletterqueue.group.enable", "true");
    Pass(seconds(25));
  });
  Pass(seconds(90));
  EXPECT_EQ(Get().backlog().depth(), 0);
  ASSERT_EQ(log_end("dlq.orders"), 1);
  while_stalled([&] { EXPECT_FALSE(Finish(StartRedrive(""))); });
  EXPECT_EQ(Redrive().redriven_count(), 1);
  EXPECT_EQ(log_end("orders"), 2);
}

TEST_F(QueueGuarantees, WritesEachDeadLetterOnceWhenItsLeaderFails) {
  // Each batch has one dead letter at first, and the new leader's have all that remain.
  ConfigureTopic("dlq.orders", "max.message.bytes", "1000");
  for (const char* value : {"a", "b", "c"}) Produce(0, value + RandomText(500));
  const std::string rejections = Receipts("reject", ReceiveAll());
  const std::string leader = LeaderOf(topic_, 0);
  node_ = leader == "node-1" ? "node-2" : "node-1";
  std::ignore = Start<v1::AcknowledgeRecordsRequest, v1::AcknowledgeRecordsResponse>(
      "Queues/AcknowledgeRecords", Named("topic: 'orders' " + rejections));
  KillAtNextAppendTo("dlq.orders", leader);
  ConfigureTopic("dlq.orders", "max.message.bytes", "100000");
  Recover(leader);
  EXPECT_EQ(Get().backlog().depth(), 0);
  EXPECT_EQ(LogEndOf("dlq.orders"), Offset(3));
}

TEST_F(QueueGuarantees, RedrivesOnceWhenTheNextCallBuildsLargerBatches) {
  for (const char* value : {"a", "b", "c"}) Produce(0, value + RandomText(600));
  RejectAll();
  ConfigureTopic("orders", "max.message.bytes", "1000");
  const std::string coordinator = CoordinatorOf("__redrive.workers");
  node_ = coordinator == "node-1" ? "node-2" : "node-1";
  const auto interrupted = StartRedrive("");
  KillAtNextAppendTo("orders", coordinator);
  ConfigureTopic("orders", "max.message.bytes", "100000");
  Recover(coordinator);
  std::ignore = Finish(interrupted);
  EXPECT_TRUE(Redrive().remaining().empty());
  EXPECT_EQ(LogEndOf("orders"), Offset(6));
}

TEST_F(QueueGuarantees, CompressesDeadLettersAndRedrivenRecords) {
  for (const char* topic : {"orders", "dlq.orders"})
    ConfigureTopic(topic, "max.message.bytes", "2000");
  const std::string large(50'000, 'x');
  records::BatchBuilder builder;
  builder.Add(Now(), "k", large);
  Append(0, builder, Compression::kGzip);
  RejectAll();
  EXPECT_EQ(Redrive().redriven_count(), 1);
  EXPECT_TRUE(Outline(ReceiveAll()) == Strings{large + "#1"});
}

TEST_F(QueueGuarantees, HoldsAndReportsADeadLetterThatIsTooLargeAndWritesTheOthers) {
  ConfigureTopic("dlq.orders", "max.message.bytes", "1000");
  const std::string large = "b" + RandomText(2000);
  for (const std::string& value : {std::string("a"), large, std::string("c")}) Produce(0, value);
  RejectAll();
  Pass(seconds(35));
  EXPECT_EQ(Get().backlog().dead_letter_count(), 2);
  EXPECT_EQ(Get().backlog().awaiting_dead_letter(), 1);
  EXPECT_THAT(Findings(),
              testing::ContainsRegex(
                  "dead_letters_held topics/orders/partitions/0: queue \"workers\" keeps 1 "
                  ".*offset 1 is held.*raise max.message.bytes"));
  Produce(0, "d");
  RejectAll();
  EXPECT_EQ(Get().backlog().dead_letter_count(), 3);
  ConfigureTopic("dlq.orders", "max.message.bytes", "10000");
  Pass(seconds(3));
  EXPECT_THAT(Findings(), Not(HasSubstr("dead_letters_held")));
  EXPECT_EQ(Redrive().redriven_count(), 4);
  EXPECT_EQ(Outline(ReceiveAll()), (Strings{"a#1", large + "#1", "c#1", "d#1"}));
}

TEST_F(QueueGuarantees, WritesTheDeadLettersAroundOneThatTheirTopicRefuses) {
  ConfigureTopic("dlq.orders", "cleanup.policy", "compact");
  Produce(0, "a", "key: 'a'");
  Produce(0, "without a key");
  Produce(0, "c", "key: 'c'");
  RejectAll();
  EXPECT_EQ(Get().backlog().dead_letter_count(), 2);
  EXPECT_THAT(Get().backlog().dead_letter_error(),
              HasSubstr("offset 1 is held: dlq.orders refuses"));
}

TEST_F(QueueGuarantees, DoesNotDelayADeadLetterAgain) {
  Produce(0, "a", "headers { key: 'weir-delay-ms' value: '20000' }");
  Pass(seconds(20));
  RejectAll();
  SetUpQueue("inspectors");
  topic_ = "dlq.orders";
  EXPECT_EQ(Outline(ReceiveAll()), Strings{"a#1"});
}

TEST_F(QueueGuarantees, LetsAPoisonRecordTakeNoOtherAlong) {
  Configure("share.delivery.count.limit", "2");
  // Each node leads two of them.
  CreateTopic("jobs", 6);
  for (int i = 0; i < 18; ++i) Produce(i % 6, i == 6 ? "poison" : "good");
  AcknowledgeAll("release", ReceiveAll());
  for (Deliveries some;
       !(some = RecordsOf(StartReceive("max_records: 99 wait_ms: 2000"))).empty();) {
    const bool crashes = std::ranges::count(Outline(some), "poison#2") > 0;
    AcknowledgeAll(crashes ? "release" : "accept", some);
    EXPECT_EQ(some.size(), 1U);
  }
  EXPECT_EQ(Get().backlog().dead_letter_count(), 1);
  EXPECT_EQ(Get().backlog().depth(), 0);
}

TEST_F(QueueGuarantees, SendsLessThanTwiceWhatAnOrderedQueueDelivers) {
  Configure("weir.share.order.by.key", "true");
  EXPECT_TRUE(ReceiveAll().empty());
  constexpr int kRecords = 2000;
  // A large batch is trimmed on another thread, and a small one at once.
  for (const int count : {1500, kRecords - 1500}) AppendKeyed(0, count, 20, Compression::kNone);
  int64_t delivered = 0;
  size_t sent_bytes = 0;
  for (int round = 0; round < 200 && delivered < kRecords; ++round) {
    for (const share::FetchedPartition& each : Fetch({IdOf(0)})) {
      sent_bytes += weir::SizeOf(each.delivery.value().records);
      delivered += Accept(each);
    }
  }
  EXPECT_EQ(delivered, kRecords);
  EXPECT_LT(sent_bytes, 2U * kRecords * 100);
}

TEST_F(QueueGuarantees, KeepsTheWaitingRecordsOfANodeWithinOneBudgetAndSaysSo) {
  constexpr int kRecords = 12'000;
  // Each node leads three of them, on its different threads.
  CreateTopic("jobs", 9);
  std::vector<int> led;
  for (int i = 0; i < 9; ++i) {
    if (LeaderOf("jobs", i) == "node-1") led.push_back(i);
  }
  for (const int partition : led) AppendDelayed(partition, kRecords, 120'000);
  for (int i = 0; i < 20; ++i) EXPECT_TRUE(ReceiveAll().empty());
  EXPECT_GT(DelayedAt("node-1") * 45, kQueueBudgetBytes / 4);
  EXPECT_LT(DelayedAt("node-1") * 45, kQueueBudgetBytes * 3 / 4);
  EXPECT_THAT(Findings(), testing::ContainsRegex("queue_stalled topics/jobs/partitions/.*"
                                                 "Raise --queue_memory_mib of node 1"));
  Pass(seconds(100));
  for (const int partition : led) {
    int64_t delivered = 0;
    for (int round = 0; round < 500 && delivered < kRecords; ++round) {
      for (const share::FetchedPartition& each : Fetch({IdOf(partition)}))
        delivered += Accept(each);
    }
    EXPECT_EQ(delivered, kRecords);
  }
  Pass(seconds(3));
  EXPECT_THAT(Findings(), Not(HasSubstr("queue_stalled")));
}

TEST_F(QueueGuarantees, LoadsStoredStateOnlyWhenTheBudgetHasRoomForIt) {
  constexpr int kRecords = 7000;
  const Strings queues = {"a", "b", "c", "d"};
  CreateTopic("jobs", 1);
  AppendDelayed(0, kRecords, 3'600'000);
  // Each has the node to itself, because an idle one gives its memory back.
  for (const std::string& queue : queues) {
    SetUpQueue(queue);
    ReceiveAll();
    EXPECT_EQ(DelayedAt(LeaderOf("jobs", 0)), kRecords);
    Pass(seconds(40));
  }
  for (int round = 0; round < 6; ++round) {
    for (const std::string& queue : queues) {
      queue_ = queue;
      ReceiveAll();
    }
  }
  EXPECT_LT(DelayedAt(LeaderOf("jobs", 0)), 4 * kRecords);
  EXPECT_THAT(Findings(), HasSubstr("queue \"d\" reads no further in jobs/0, where 7000 records"));
  Produce(0, "now");
  Deliveries received;
  for (int i = 0; i < 30 && received.empty(); ++i) received = ReceiveAll();
  EXPECT_EQ(Outline(received), Strings{"now#1"});
}

}  // namespace
}  // namespace weir::kafka

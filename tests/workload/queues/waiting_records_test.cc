// SPDX-License-Identifier: Apache-2.0
// Records that stay unfinished for long neither hold back those behind them nor get lost.
// `--test_env=WEIR_DELAYED_RECORDS=1000000` runs the failovers with a million.
#include <gtest/gtest.h>

#include <cstdlib>

#include "common/metadata/internal_topics.h"
#include "tests/kafka/queues/share_group.h"
#include "tests/kafka/queues/share_session.h"
#include "tests/kafka/queues/topic_messages.h"
#include "tests/workload/coordinated/pipeline.h"
#include "tests/workload/queues/queue.h"

namespace weir::workload {
namespace {

using host::Task;
using kafka::queues::AcquiredRecord;
using kafka::queues::Message;
using std::chrono::seconds;

constexpr int kBatchRecords = 1000;

int DelayedRecords() {
  const char* asked = std::getenv("WEIR_DELAYED_RECORDS");
  return asked == nullptr ? 100'000 : std::stoi(asked);
}

class WaitingRecords : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(cluster_.Boot());
    ASSERT_TRUE(cluster_.CreateTopic("jobs", 1, 3, {}));
    jobs_ = {TopicId(TopicNamed(cluster_, "jobs").id), PartitionIndex(0)};
    Configure(cluster_, "cluster", {{"offsets.topic.num.partitions", "1"}});
    Configure(cluster_, "groups/workers", {{"share.auto.offset.reset", "earliest"}});
    Run(Join());
  }

  void Run(Task<void> task) {
    bool is_done = false;
    host::Spawn(std::move(task), [&is_done] { is_done = true; });
    CHECK(cluster_.world().RunUntil([&] { return is_done; }, seconds(600)));
  }

  Task<void> Join() {
    while (member_.assigned().empty()) {
      co_await member_.Poll();
      co_await agent_.Sleep(seconds(1));
    }
  }

  Task<void> Produce(int count, Message message) {
    for (; count > 0; count -= kBatchRecords) {
      const std::vector<Message> batch(std::min(count, kBatchRecords), message);
      const Bytes bytes =
          kafka::queues::BatchOf(batch, agent_.host().clock.WallNow(), codec::Compression::kLz4);
      co_await kafka::queues::ProduceBatch(agent_, "jobs", jobs_.index, bytes);
    }
  }

  NodeId LeaderOf(const std::string& topic) {
    const PartitionId only{TopicId(TopicNamed(cluster_, topic).id), PartitionIndex(0)};
    return cluster_.metadata().partitions.Find(only)->leader;
  }

  void FailOver(const std::string& topic) {
    const NodeId before = LeaderOf(topic);
    const std::string name = "node-" + std::to_string(before.value());
    cluster_.PowerLoss(name);
    ASSERT_TRUE(cluster_.world().RunUntil([&] { return LeaderOf(topic) != before; }));
    cluster_.Restart(name);
    ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(30)));
  }

  // At the current leader.
  void OpenSession(int32_t records_max) {
    session_.reset();
    line_.emplace(agent_.host(), cluster_.kafka_bootstrap().at(LeaderOf("jobs").value() - 1));
    const share::AcquireLimits limits{records_max, records_max, 1 << 20, true};
    session_.emplace(*line_, kafka::queues::ShareSessionConfig{
                                 .group = "workers", .member = member_.id(), .limits = limits});
  }

  Task<std::vector<AcquiredRecord>> Fetch() {
    const std::set<PartitionId> partitions{jobs_};
    while (true) {
      auto reply = co_await session_->Fetch(partitions, kafka::queues::Acks());
      CHECK(reply);
      if (!reply->records.empty()) co_return std::move(reply->records);
    }
  }

  Task<void> Accept(std::vector<AcquiredRecord> records) {
    kafka::queues::Acks acks;
    for (const AcquiredRecord& record : records)
      acks[jobs_][record.offset] = share::AckType::kAccept;
    const auto reply = co_await session_->Acknowledge(acks);
    CHECK(reply);
    EXPECT_EQ(reply->ack_codes.at(jobs_), ErrorCode::kNone);
  }

  // The next records are exactly these, each for the first time.
  Task<void> Consume(int first, int count) {
    std::vector<bool> is_seen(count);
    while (count > 0) {
      std::vector<AcquiredRecord> records = co_await Fetch();
      for (const AcquiredRecord& record : records) {
        const auto index = static_cast<size_t>(record.offset.value() - first);
        CHECK_LT(index, is_seen.size()) << "offset " << record.offset << " is delivered";
        CHECK(!is_seen[index]) << "offset " << record.offset << " is delivered again";
        CHECK_EQ(record.delivery_count, 1);
        is_seen[index] = true;
        --count;
      }
      co_await Accept(std::move(records));
    }
  }

  Task<void> HoldWhileConsuming(int others) {
    co_await Produce(1, job_);
    const std::vector<AcquiredRecord> held = co_await Fetch();
    co_await Produce(others, job_);
    co_await Consume(1, others);
    co_await Accept(held);
  }

  Task<void> ExpectLag(int64_t lag) {
    std::optional<kafka::queues::ShareProgress> progress;
    while (!progress) {
      progress =
          co_await kafka::queues::DescribeShareOffset(agent_, "workers", "jobs", jobs_.index);
    }
    EXPECT_EQ(progress->lag, lag);
  }

  const Message job_{.value = "job"};
  cluster::Cluster cluster_{7, {}};
  coordinated::Agent agent_{cluster_.client_process().host(), cluster_.kafka_bootstrap()};
  kafka::queues::ShareMember member_{agent_, "workers", "jobs"};
  PartitionId jobs_;
  std::optional<kafka::Line> line_;
  std::optional<kafka::queues::ShareSession> session_;
};

TEST_F(WaitingRecords, OneThatIsHeldDoesNotStallItsPartition) {
  Configure(cluster_, "groups/workers", {{"share.partition.max.record.locks", "100"}});
  OpenSession(50);
  Run(HoldWhileConsuming(3000));
  Run(ExpectLag(0));
}

TEST_F(WaitingRecords, DelayedOnesSurviveTheFailoverOfLeaderAndCoordinator) {
  const int delayed = DelayedRecords();
  const Duration delay = seconds(60);
  const Instant first_due = cluster_.world().now() + delay;
  Run(Produce(delayed, {.value = "later", .headers = {{"weir-delay-ms", "60000"}}}));

  int next = delayed;
  auto pass_one_record = [&] {
    Run(Produce(1, job_));
    OpenSession(2000);
    Run(Consume(next++, 1));
    Run(ExpectLag(delayed));
  };
  pass_one_record();
  // The last failover makes a new leader load the state from a new coordinator.
  for (const std::string& topic :
       {std::string("jobs"), std::string(metadata::kOffsetsTopic), std::string("jobs")}) {
    ASSERT_NO_FATAL_FAILURE(FailOver(topic));
    pass_one_record();
  }
  ASSERT_LT(cluster_.world().now(), first_due);

  cluster_.world().RunFor(first_due - cluster_.world().now() - seconds(1));
  pass_one_record();
  Run(Consume(0, delayed));
  Run(ExpectLag(0));
}

}  // namespace
}  // namespace weir::workload

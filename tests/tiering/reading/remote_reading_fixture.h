// SPDX-License-Identifier: Apache-2.0
// A simulated cluster whose topic "archive" keeps only its newest records on disk, and Kafka
// requests that read it.
#pragma once

#include <chrono>
#include <memory>
#include <numeric>
#include <string>
#include <utility>
#include <vector>

#include "common/records/batch.h"
#include "tests/kafka/reading_fixture.h"
#include "tests/planted/bug_from_environment.h"
#include "tests/sim/sim_bucket.h"

namespace weir::kafka {

class RemoteReadingTest : public ReadingTest {
 protected:
  using Offsets = std::vector<int64_t>;
  static constexpr char kTopic[] = "archive";
  static constexpr int kPartitionCount = 3;

  explicit RemoteReadingTest(
      int nodes = 1, std::shared_ptr<sim::SimBucket> bucket = std::make_shared<sim::SimBucket>(1))
      : ReadingTest(
            {.controllers = 1, .nodes = nodes, .threads = 2, .racks = true, .bucket = bucket}),
        bucket_(*bucket),
        node_count_(nodes) {
    PlantBugFromEnvironment();
  }

  void SetUp() override {
    ASSERT_TRUE(cluster_.Boot());
    ASSERT_TRUE(cluster_.CreateTopic(kTopic, kPartitionCount, node_count_,
                                     {{"remote.storage.enable", "true"},
                                      {"min.insync.replicas", "1"},
                                      {"internal.segment.bytes", "4096"},
                                      {"local.retention.bytes", "1"}}));
    ASSERT_TRUE(cluster_.RunUntilHealthy(std::chrono::seconds(10)));
    began_ = cluster_.client_process().host().clock.WallNow().ms;
  }

  partition::Partition& Replica(const std::string& node, int index = 0) {
    return *cluster_.node(node)->Find({TopicNamed(kTopic), PartitionIndex(index)});
  }
  std::string Leader(int index = 0) { return LeaderOf(kTopic, index); }

  // Batches of one record, whose timestamp is its offset in milliseconds after `began_`.
  void Fill(int count, int index = 0) {
    ASSERT_TRUE(cluster_.world().RunUntil([&] {
      const partition::Partition* leader =
          cluster_.node(Leader(index))->Find({TopicNamed(kTopic), PartitionIndex(index)});
      return leader != nullptr && leader->leads();
    }));
    for (int i = 0; i < count; ++i) {
      const int64_t offset = Replica(Leader(index), index).log()->end().value();
      records::BatchBuilder batch;
      batch.Add(WallTime{began_ + offset}, "key", std::string(900, 'v'));
      Append(kTopic, index, batch.Build());
    }
  }
  // Until no replica has anything below `offset` on its disk.
  void AwaitOffloaded(int64_t offset, int index = 0) {
    for (const std::string& node : cluster_.node_names()) {
      const partition::Partition& replica = Replica(node, index);
      ASSERT_TRUE(cluster_.world().RunUntil(
          [&] { return replica.is_open() && replica.log()->start() >= Offset(offset); }));
    }
    // Then nothing moves any more.
    cluster_.world().RunFor(std::chrono::seconds(12));
  }
  // Offsets 0 to 29 are only in the bucket, and 39 is on disk.
  void FillAndOffload(int index = 0) {
    ASSERT_NO_FATAL_FAILURE(Fill(40, index));
    ASSERT_NO_FATAL_FAILURE(AwaitOffloaded(30, index));
  }

  FetchRequest FetchAt(int64_t offset, int index = 0) {
    FetchRequest request = FetchOf(kTopic, {index});
    request.topics[0].partitions[0].fetch_offset = offset;
    return request;
  }
  static Offsets OffsetsIn(const FetchResponse::Partition& partition) {
    Offsets offsets;
    records::BatchRun run(Join(partition.records.value_or(Pieces())));
    while (const auto batch = run.Next().value()) {
      offsets.push_back(batch->header.base_offset.value());
    }
    return offsets;
  }
  static Offsets Range(int64_t from, int64_t to) {
    Offsets offsets(static_cast<size_t>(to - from));
    std::iota(offsets.begin(), offsets.end(), from);
    return offsets;
  }
  // Repeats a request for one partition, and moves its offset on, up to the high watermark.
  Offsets Consume(const std::string& node, FetchRequest request) {
    Offsets offsets;
    int64_t& position = request.topics[0].partitions[0].fetch_offset;
    for (int attempt = 0; attempt < 200; ++attempt) {
      const auto fetched = Ask<FetchApi>(node, request);
      EXPECT_EQ(First(fetched).error_code, 0) << "at " << position;
      if (position >= First(fetched).high_watermark) break;
      for (const int64_t offset : OffsetsIn(First(fetched))) offsets.push_back(offset);
      if (!offsets.empty()) position = offsets.back() + 1;
    }
    return offsets;
  }

  void SetBucketLatency(Duration latency) {
    bucket_.faults().latency_min = bucket_.faults().latency_max = latency;
    bucket_.faults().timeout = 2 * latency + std::chrono::seconds(1);
  }
  void DenyBucket() { bucket_.faults().state = sim::BucketFaults::State::kForbidden; }

  sim::SimBucket& bucket_;
  const int node_count_;
  int64_t began_ = 0;
};

class ReplicatedReadingTest : public RemoteReadingTest {
 protected:
  ReplicatedReadingTest() : RemoteReadingTest(2) {}

  std::string Follower() { return Leader() == "node-1" ? "node-2" : "node-1"; }
  void ChangeLeader() {
    const std::string leader = Leader();
    ASSERT_TRUE(cluster_.Stop({leader}));
    cluster_.Restart(leader);
    cluster_.world().RunFor(std::chrono::seconds(1));
    ASSERT_TRUE(cluster_.RunUntilHealthy(std::chrono::seconds(30)));
  }
};

}  // namespace weir::kafka

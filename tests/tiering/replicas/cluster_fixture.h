// SPDX-License-Identifier: Apache-2.0
// A simulated cluster with a bucket and two disks on each node, and one partition, "events", that
// remembers which of its records were acknowledged.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/records/batch.h"
#include "common/records/record_reader.h"
#include "storage/kafka/schema/incremental_alter_configs.h"
#include "tests/kafka/reading_fixture.h"
#include "tests/planted/bug_from_environment.h"
#include "tests/sim/sim_bucket.h"

namespace weir::kafka {

class ReplicasTest : public ReadingTest {
 protected:
  using Settings = std::map<std::string, std::string>;

  ReplicasTest() : ReplicasTest(std::make_shared<sim::SimBucket>(1)) {}

  // Segments are small, and each is uploaded when it is closed.
  static Settings Tiered() {
    return {{"remote.storage.enable", "true"},
            {"internal.segment.bytes", "20000"},
            {"file.delete.delay.ms", "0"}};
  }

  void SetUp() override {
    PlantBugFromEnvironment();
    ASSERT_TRUE(cluster_.Boot());
  }
  void Create(int replicas, const Settings& settings) {
    ASSERT_TRUE(cluster_.CreateTopic("events", 1, replicas, settings));
    id_ = {TopicNamed("events"), PartitionIndex(0)};
    AwaitHealth();
  }
  void AwaitHealth() {
    ASSERT_TRUE(RunUntil([&] { return cluster_.Healthy() && Leader() != nullptr; }))
        << cluster_.Ailments();
  }
  bool RunUntil(const std::function<bool()>& holds) {
    for (int look = 0; look < 6000 && !holds(); ++look) {
      cluster_.world().RunFor(std::chrono::milliseconds(10));
    }
    return holds();
  }

  // A topic's setting, or a node's if `resource` is a number.
  void Set(const std::string& resource, std::string_view key, std::string_view value) {
    const int8_t type = resource == "events" ? 2 : 4;
    const auto answer = Ask<IncrementalAlterConfigsApi>(
        "node-1", {.resources = {{.resource_type = type,
                                  .resource_name = resource,
                                  .configs = {{.name = key, .value = value}}}}});
    const auto& result = answer.response.responses.at(0);
    ASSERT_EQ(result.error_code, 0) << result.error_message.value_or("");
  }

  const metadata::Partition& Record() { return *image().partitions.Find(id_); }
  Offset RemoteEnd() {
    const metadata::RemoteLog* remote = image().remote_logs.Find(id_);
    return remote == nullptr ? Offset(0) : remote->end;
  }
  static std::string NameOf(NodeId node) { return "node-" + std::to_string(node.value()); }
  // Null unless it is open.
  partition::Partition* ReplicaOn(const std::string& name) {
    const storage::StorageNode* node = cluster_.node(name);
    partition::Partition* replica = node == nullptr ? nullptr : node->Find(id_);
    return replica != nullptr && replica->is_open() ? replica : nullptr;
  }
  partition::Partition* Leader() {
    for (const std::string& name : cluster_.node_names()) {
      partition::Partition* replica = ReplicaOn(name);
      if (replica != nullptr && replica->leads()) return replica;
    }
    return nullptr;
  }

  // Does not wait for the answer. Without a leader, nothing is sent.
  void Send(size_t bytes, int16_t acks = -1) {
    partition::Partition* leader = Leader();
    if (leader == nullptr) return;
    const std::string value = std::to_string(sent_++) + std::string(bytes, '.');
    leader->Append(BatchOf({value}), acks, std::chrono::seconds(10),
                   [this, value](const partition::AppendAnswer& answer) {
                     if (!answer) return;
                     EXPECT_TRUE(acknowledged_.emplace(answer->first, value).second)
                         << "offset " << answer->first << " was acknowledged twice";
                   });
  }
  void Produce(size_t count, size_t bytes, int16_t acks = -1) {
    const size_t expected = acknowledged_.size() + count;
    for (size_t i = 0; i < count; ++i) Send(bytes, acks);
    ASSERT_TRUE(RunUntil([&] { return acknowledged_.size() == expected; }));
  }

  // As a consumer of the leader sees them, from `from` on.
  void ExpectAcknowledgedRecords(Offset from = Offset(0)) {
    const Offset end = acknowledged_.rbegin()->first + int64_t{1};
    ASSERT_TRUE(RunUntil([&] { return Leader() != nullptr && Leader()->high_watermark() >= end; }));
    std::map<Offset, std::string> read;
    Offset next = from;
    for (int fetches = 0; next < end && fetches < 1000; ++fetches) next = FetchInto(read, next);
    for (auto at = acknowledged_.lower_bound(from); at != acknowledged_.end(); ++at) {
      ASSERT_TRUE(read[at->first] == at->second) << "offset " << at->first << " is lost";
    }
  }

  const std::shared_ptr<sim::SimBucket> bucket_;
  PartitionId id_;
  std::map<Offset, std::string> acknowledged_;

 private:
  explicit ReplicasTest(std::shared_ptr<sim::SimBucket> bucket)
      : ReadingTest(ShapeWith(bucket)), bucket_(std::move(bucket)) {}

  static cluster::ClusterShape ShapeWith(std::shared_ptr<sim::SimBucket> bucket) {
    cluster::ClusterShape shape;
    shape.disks = 2;
    shape.bucket = std::move(bucket);
    return shape;
  }

  Offset FetchInto(std::map<Offset, std::string>& read, Offset from) {
    FetchRequest request = FetchOf("events", {0});
    request.max_wait_ms = 1000;
    request.topics[0].partitions[0].fetch_offset = from.value();
    const auto answer = Ask<FetchApi>(LeaderOf("events", 0), request);
    records::BatchRun run(Join(First(answer).records.value_or(Pieces())));
    while (const auto batch = run.Next().value_or(std::nullopt)) {
      records::RecordReader reader(batch->header, batch->bytes.view());
      read[batch->header.base_offset] = (*reader.Next())->value.value_or("");
      from = batch->header.end_offset();
    }
    return from;
  }

  int64_t sent_ = 0;
};

}  // namespace weir::kafka

// SPDX-License-Identifier: Apache-2.0
// More than one entry may hold: a sequence of them, each of which leaves a lawful image.
#include <gtest/gtest.h>

#include "common/metadata/apply.h"
#include "common/metadata/records.h"
#include "common/metadata/topic_config.h"
#include "controller/decide/draft.h"
#include "controller/decide/metadata_machine.h"

namespace weir::decide {
namespace {

using metadata::Image;
using metadata::Partition;

template <class Id>
Id Made(uint64_t number) {
  return Id(Uuid::FromRandom(number * 0x9e3779b97f4a7c15u, number));
}

class LargeWork : public testing::Test {
 protected:
  static constexpr int kTopicsOfThem = 3;
  static constexpr int32_t kEach = 5'000;

  LargeWork() {
    metadata::v1::Entry born;
    *born.add_records() = metadata::ToFeatureRecord("metadata", 1);
    Write(born);
    for (int32_t i = 1; i <= 3; ++i) {
      RegisterNode command{.node = NodeId(i), .incarnation = Made<Incarnation>(1)};
      command.directories = {Made<DirectoryId>(static_cast<uint64_t>(i))};
      command.features = {{"metadata", 1, 1}};
      EXPECT_EQ(Decide(command), 1);
      if (i < 3) Unfence(i);
    }
    for (uint64_t t = 0; t < kTopicsOfThem; ++t) {
      CreateTopic command{.name = "t" + std::to_string(t), .partition_count = kEach};
      command.replication_factor = 2;
      command.configs = {{"min.insync.replicas", "2"}};
      command.new_id = Made<TopicId>(100 + t);
      EXPECT_EQ(Decide(command), 1);
    }
  }

  void Unfence(int32_t node) {
    Decide(UnfenceNode{NodeId(node), image_.nodes.Find(NodeId(node))->epoch, image_.index});
  }

  // How many decisions it took.
  int Decide(const Command& command) {
    for (int parts = 1;; ++parts) {
      Decision decision = machine_.Decide(image_, command, {});
      EXPECT_TRUE(decision.answer) << decision.answer.error();
      if (!decision.answer) return parts;
      if (decision.entry) Write(*decision.entry);
      if (!std::holds_alternative<DecidedInPart>(*decision.answer)) return parts;
      EXPECT_TRUE(decision.entry && decision.entry->request_id().empty())
          << "a part writes something, and is not yet the answer";
    }
  }

  void Write(const metadata::v1::Entry& entry) {
    EXPECT_LE(entry.ByteSizeLong(), kEntryBytesMax);
    EXPECT_LE(entry.records_size(), kPartitionsMax + 100);
    image_ = machine_.Apply(image_, entry, {image_.index.value() + 1, 1});
    EXPECT_EQ(metadata::Violations(image_), std::vector<std::string>());
  }

  int Count(bool (*holds)(const Partition&)) const {
    int count = 0;
    for (const auto& [id, partition] : image_.partitions) count += holds(partition) ? 1 : 0;
    return count;
  }

  MetadataMachine machine_{ControllerId(1)};
  Image image_;
};

TEST_F(LargeWork, IsDecidedInParts) {
  constexpr int kAll = kTopicsOfThem * kEach;
  NodeEpoch epoch = image_.nodes.Find(NodeId(2))->epoch;
  EXPECT_GT(Decide(FenceNode{NodeId(2), epoch}), 1);
  auto is_alone = [](const Partition& p) { return p.isr == std::vector{NodeId(1)}; };
  auto has_eligible = [](const Partition& p) { return !p.eligible_leaders.empty(); };
  EXPECT_EQ(Count(is_alone), kAll);
  EXPECT_EQ(Count(has_eligible), kAll);
  UpdateConfigs configs{.scope = metadata::ConfigScope::kCluster};
  // Otherwise only the leader may have the latest records, and its cache must not be trusted.
  configs.set = {{"weir.acks.follower.wait.ms", "0"}};
  EXPECT_GE(Decide(configs), 1);
  configs.set = {{"weir.durability", "cache"}};
  EXPECT_EQ(Decide(configs), 1);
  configs.set = {{"weir.durability", "flush"}};
  configs.request_id = Made<RequestId>(1);
  EXPECT_GT(Decide(configs), 1);
  EXPECT_EQ(Count(has_eligible), 0);
  EXPECT_EQ(*image_.configs.Find({metadata::ConfigScope::kCluster, "", "weir.durability"}),
            "flush");
}

// The strand stands still meanwhile, and a leader whose heartbeats wait for long is replaced.
TEST_F(LargeWork, ReadsTheConfigOfATopicOnceForAllOfItsPartitions) {
  Draft fencing(image_);
  EXPECT_FALSE(Leave(fencing, {.node = NodeId(2)})) << "more than one decision holds";
  EXPECT_LE(fencing.configs().reads(), kTopicsOfThem);
  Draft registering(image_);
  EXPECT_FALSE(Leave(registering, {.node = NodeId(2), .loses_cache = true}));
  EXPECT_LE(registering.configs().reads(), kTopicsOfThem);
  // Where it is neither in sync nor eligible, nothing depends on them.
  Decide(FenceNode{NodeId(2), image_.nodes.Find(NodeId(2))->epoch});
  for (int t = 0; t < kTopicsOfThem; ++t) {
    Decide(
        UpdateConfigs{.resource = "t" + std::to_string(t), .set = {{"min.insync.replicas", "1"}}});
  }
  Draft again(image_);
  EXPECT_TRUE(Leave(again, {.node = NodeId(2), .loses_cache = true}));
  EXPECT_EQ(again.configs().reads(), 0);
}

TEST_F(LargeWork, OfADrainingNodeHandsOverAllThatItLeads) {
  Unfence(3);
  EXPECT_GE(Decide(DrainNode{.node = NodeId(1), .request_id = Made<RequestId>(1)}), 1);
  EXPECT_EQ(Count([](const Partition& p) { return p.leader == NodeId(1); }), 0);
  EXPECT_EQ(Decide(DrainStep{.moving_max = 100}), 1);
  EXPECT_EQ(Count([](const Partition& p) { return p.is_moving(); }), 100);
}

// Every controller and every node keeps what was answered.
TEST_F(LargeWork, OfSomebodysWordsLeavesAFewInTheLog) {
  const DeleteTopic command{.name = std::string(10 << 20, 'a'), .request_id = Made<RequestId>(1)};
  Decision refused = machine_.Decide(image_, command, {});
  ASSERT_FALSE(refused.answer);
  ASSERT_TRUE(refused.entry);
  EXPECT_LT(refused.entry->ByteSizeLong(), 2'000u);
  Write(*refused.entry);
  Decision repeated = machine_.Decide(image_, command, {});
  ASSERT_FALSE(repeated.answer);
  EXPECT_EQ(repeated.answer.error().code, refused.answer.error().code);
  EXPECT_TRUE(repeated.answer.error().message.starts_with("there is no topic 'aaa"));
}

TEST_F(LargeWork, IsRefusedWhereItIsTooLargeForACluster) {
  CreateTopic command{.name = "more", .partition_count = kPartitionsMax};
  command.replication_factor = 1;
  Answer<Outcome> answer = Decided{};
  for (uint64_t t = 0; t < 50 && answer; ++t) {
    command.name = "more" + std::to_string(t);
    command.new_id = Made<TopicId>(200 + t);
    Decision decision = machine_.Decide(image_, command, {});
    answer = decision.answer;
    if (decision.entry) {
      image_ = machine_.Apply(image_, *decision.entry, {image_.index.value() + 1, 1});
    }
  }
  ASSERT_FALSE(answer);
  EXPECT_EQ(answer.error().code, ErrorCode::kPolicyViolation) << answer.error();
  EXPECT_LE(image_.partitions.size(), kClusterPartitionsMax);
}

TEST_F(LargeWork, IsRefusedInADryRunIfItDoesNotFitInOneEntry) {
  constexpr int32_t kNodes = 12;
  for (int32_t i = 4; i <= kNodes; ++i) {
    RegisterNode command{.node = NodeId(i), .incarnation = Made<Incarnation>(1)};
    command.directories = {Made<DirectoryId>(static_cast<uint64_t>(i))};
    command.features = {{"metadata", 1, 1}};
    Decide(command);
  }
  for (int32_t i = 3; i <= kNodes; ++i) Unfence(i);
  const auto expect_refused = [&](Command command) {
    SetValidateOnly(command);
    const Decision dry_run = machine_.Decide(image_, command, {});
    ASSERT_FALSE(dry_run.answer);
    EXPECT_TRUE(dry_run.answer.error().message.contains("do not fit in one entry"))
        << dry_run.answer.error();
  };
  CreateTopic create{.name = "wide", .partition_count = kPartitionsMax};
  create.replication_factor = kNodes;
  create.new_id = Made<TopicId>(200);
  expect_refused(create);
  create.partition_count = 1;
  Decide(create);
  expect_refused(AddPartitions{.topic = "wide", .partition_count = kPartitionsMax});
}

// Each of them is within its bounds, and there may be very many topics.
TEST_F(LargeWork, IsRefusedWhereConfigsWouldBeTooLargeForACluster) {
  const std::string longest = "0:1," + std::string(metadata::kConfigListBytesMax - 7, ' ') + "0:2";
  CreateTopic create{.partition_count = 1, .replication_factor = 1};
  create.configs = {{"leader.replication.throttled.replicas", longest},
                    {"follower.replication.throttled.replicas", longest}};
  Answer<Outcome> answer = Decided{};
  for (uint64_t t = 0; t < 100 && answer; ++t) {
    create.name = "long" + std::to_string(t);
    create.new_id = Made<TopicId>(300 + t);
    Decision decision = machine_.Decide(image_, create, {});
    answer = decision.answer;
    if (decision.entry) {
      image_ = machine_.Apply(image_, *decision.entry, {image_.index.value() + 1, 1});
    }
  }
  ASSERT_FALSE(answer);
  EXPECT_EQ(answer.error().code, ErrorCode::kPolicyViolation) << answer.error();
  EXPECT_LE(image_.config_bytes, kClusterConfigBytesMax);

  UpdateConfigs more{.resource = "t0", .set = create.configs, .validate_only = true};
  EXPECT_FALSE(machine_.Decide(image_, more, {}).answer);
  more.validate_only = false;
  EXPECT_FALSE(machine_.Decide(image_, more, {}).answer);
  // There is room again for what others have given up.
  Decide(UpdateConfigs{.resource = "long0", .reset = {create.configs.front().first}});
  EXPECT_TRUE(machine_.Decide(image_, more, {}).answer);
}

// As where an older version allowed more.
TEST_F(LargeWork, MayGrowSmallerWhereConfigsAreTooLargeAlready) {
  const metadata::ConfigKey key{metadata::ConfigScope::kCluster, "", "retention.ms"};
  const std::string endless(kClusterConfigBytesMax + 100, '1');
  image_ = metadata::Apply(std::move(image_), metadata::ToRecord(key, &endless));
  UpdateConfigs command{.resource = "t0", .set = {{"retention.ms", "1"}}};
  EXPECT_FALSE(machine_.Decide(image_, command, {}).answer);
  command.set.clear();
  command.reset = {"min.insync.replicas"};
  EXPECT_EQ(Decide(command), 1);
}

}  // namespace
}  // namespace weir::decide

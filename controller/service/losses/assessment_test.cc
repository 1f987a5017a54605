// SPDX-License-Identifier: Apache-2.0
#include "controller/service/losses/assessment.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <utility>

#include "common/base/ids.h"
#include "common/metadata/image.h"
#include "common/metadata/mirror.h"
#include "common/metadata/node.h"
#include "common/metadata/records.h"
#include "common/metadata/topic.h"

namespace weir::service {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

// Node 1 leads, and cannot read the offsets 10 to 19. Nodes 2 and 3 cannot either.
class Assessing : public testing::Test {
 protected:
  Assessing() {
    metadata::Partition partition{.leader = NodeId(1)};
    for (const int id : {1, 2, 3}) {
      SetState(id, metadata::NodeState::kActive);
      partition.replicas.push_back({NodeId(id), DirectoryId()});
      Describe(id, 100, {{10, 20}});
    }
    image_.partitions.Set({}, partition);
  }

  void SetState(int id, metadata::NodeState state) {
    metadata::Node node;
    node.state = state;
    node.directories = {DirectoryId()};
    image_.nodes.Set(NodeId(id), node);
  }
  void Describe(int id, int64_t end, std::initializer_list<std::pair<int64_t, int64_t>> corrupt) {
    auto& replica = replicas_[NodeId(id)] = {};
    replica.mutable_offsets()->set_end_offset(end);
    for (const auto& [from, to] : corrupt) {
      auto& span = *replica.add_corrupt();
      span.set_start_offset(from);
      span.set_end_offset(to);
    }
  }
  [[nodiscard]] Assessment Assessed() const { return Assess(image_, {}, replicas_); }
  [[nodiscard]] std::string Lost() const { return OffsetsText(Assessed().lost); }

  metadata::Image image_;
  DescribedReplicas replicas_;
};

TEST_F(Assessing, GivesUpNothingThatAMirrorCanCopyAgain) {
  image_.mirrored_topics.Set({}, metadata::MirroredTopic());
  EXPECT_EQ(Lost(), "");
  EXPECT_THAT(Assessed().problem, HasSubstr("source"));
}

TEST_F(Assessing, LosesWhatIsCorruptEverywhere) {
  EXPECT_EQ(Lost(), "10 to 19");
  EXPECT_EQ(Assessed().problem, "");
}

TEST_F(Assessing, KeepsWhatAnyReplicaHasIntact) {
  Describe(2, 100, {{10, 14}, {16, 30}});
  Describe(3, 12, {});
  EXPECT_EQ(Lost(), "12 to 13, 16 to 19");
  EXPECT_THAT(Assessed().problem, HasSubstr("offsets 10 to 11, 14 to 15,"));
}

TEST_F(Assessing, KeepsWhatTheBucketHas) {
  image_.remote_logs.Set({}, {.is_active = true, .start = Offset(0), .end = Offset(19)});
  EXPECT_EQ(Lost(), "19");
}

TEST_F(Assessing, LosesNothingWhileARunningReplicaIsSilentOrInAnotherEpoch) {
  replicas_[NodeId(3)].set_leader_epoch(7);
  EXPECT_EQ(Lost(), "");
  replicas_.erase(NodeId(3));
  EXPECT_EQ(Lost(), "");
  EXPECT_THAT(Assessed().problem, HasSubstr("node 3 runs"));
}

TEST_F(Assessing, NamesAnOfflineReplica) {
  replicas_.erase(NodeId(3));
  SetState(3, metadata::NodeState::kFenced);
  EXPECT_EQ(Lost(), "10 to 19");
  EXPECT_THAT(Assessed().offline, ElementsAre(NodeId(3)));
}

TEST(SuspectedLosses, StayBoundedAndSurviveTheirRecord) {
  metadata::Partition partition;
  for (int64_t at = 0; at < 100; at += 10) partition.AddSuspectedLoss(Offset(at), Offset(at + 1));
  EXPECT_EQ(partition.suspected_losses.size(), 8U);
  EXPECT_THAT(OffsetsText(partition.suspected_losses),
              testing::EndsWith(", 60 and perhaps above, 70 to 90 and perhaps above"));
  partition.AddSuspectedLoss(Offset(65), std::nullopt);
  EXPECT_THAT(OffsetsText(partition.suspected_losses),
              testing::EndsWith("60 and perhaps above, 65 and above"));
  EXPECT_EQ(metadata::FromRecord(metadata::ToRecord({}, partition).partition()), partition);
}

}  // namespace
}  // namespace weir::service

// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/groups/core/offset_requests.h"
#include "common/metadata/mirror.h"

#include <gtest/gtest.h>

namespace weir::mirror {
namespace {

PartitionId Orders(int32_t index) {
  return {TopicId(Uuid::FromRandom(1, 2)), PartitionIndex(index)};
}

TEST(OffsetRequests, HaveOnlyPartitionsThatFollowTheSource) {
  metadata::Image image;
  for (int32_t i = 0; i < 4; ++i) image.partitions.Set(Orders(i), {});
  image.mirrored_partitions.Set(Orders(1), {.is_diverged = true});
  image.mirrored_partitions.Set(Orders(2), {.truncate_to = Offset(1)});
  const std::map<std::string, TopicId> topics = {{"orders", Orders(0).topic}};
  const ErrorCode unstable = ErrorCode::kUnstableOffsetCommit;
  const SourceOffsets offsets = {{"orders", 0, Offset(5), "note"},
                                 {"orders", 1, Offset(5)},
                                 {"orders", 2, Offset(5)},
                                 {"orders", 9, Offset(5)},
                                 {"other", 0, {}, "", unstable}};
  GroupCopy group{"g"};
  EXPECT_FALSE(SelectOffsets(image, topics, offsets, group));
  ASSERT_EQ(group.entries.size(), 1U);
  EXPECT_EQ(group.entries[0].partition, Orders(0));
  EXPECT_EQ(group.entries[0].metadata, "note");

  const auto error = SelectOffsets(image, topics, {{"orders", 3, {}, "", unstable}}, group);
  EXPECT_EQ(error.value().message,
            "an open transaction at the source may change its offset in orders-3");
  EXPECT_EQ(group.entries.size(), 1U);
}

TEST(OffsetRequests, NeverPassTheHighWatermark) {
  GroupCopy group{"g", false, {{Orders(0), Offset(5)}, {Orders(1), Offset(50)}, {Orders(2), {}}}};
  const std::map<PartitionId, Offset> ends = {{Orders(0), Offset(9)}, {Orders(1), Offset(9)}};
  EXPECT_FALSE(ClampOffsets(ends, group));
  ASSERT_EQ(group.entries.size(), 2U);
  EXPECT_EQ(group.entries[0].offset, Offset(5));
  EXPECT_EQ(group.entries[1].offset, Offset(9));
  EXPECT_TRUE(ClampOffsets(ends, group));
}

TEST(OffsetRequests, SplitALargeGroupIntoWhatItsCoordinatorTakes) {
  GroupCopy large{std::string(20'000, 'g'), true};
  for (int32_t i = 0; i < 300; ++i) large.entries.push_back({Orders(i), Offset(i), "note"});
  node::v1::CopyOffsetsRequest empty;
  empty.set_mirror("m");
  empty.set_read_at_ms(7);
  std::vector<node::v1::CopyOffsetsRequest> requests;
  PackOffsets(large, empty, requests);
  const size_t request_count = requests.size();
  EXPECT_GT(request_count, 5U);
  int32_t next = 0;
  for (const auto& request : requests) {
    EXPECT_TRUE(request.groups(0).is_share_group());
    const coordinator::MirroredOffsets copy = UnpackOffsets(request, request.groups(0));
    EXPECT_TRUE(coordinator::CheckCopySize(large.id, copy));
    EXPECT_EQ(copy.mirror, "m");
    EXPECT_EQ(copy.read_at, WallTime{7});
    for (const auto& entry : copy.entries) EXPECT_EQ(entry.partition, Orders(next++));
  }
  EXPECT_EQ(next, 300);
  PackOffsets({"small", false, {{Orders(0), Offset(1)}}}, empty, requests);
  EXPECT_EQ(requests.size(), request_count);
  EXPECT_EQ(requests.back().groups(1).group_id(), "small");
}

TEST(OffsetRequests, TellAGroupInUseFromAFailure) {
  using Codes = std::vector<ErrorCode>;
  const auto partly = CopyResultOf(Codes{ErrorCode::kNone, ErrorCode::kNonEmptyGroup});
  EXPECT_TRUE(partly.follows());
  EXPECT_TRUE(partly.is_active());
  EXPECT_EQ(partly.error(), "");
  EXPECT_TRUE(CopyResultOf(Refuse(ErrorCode::kNonEmptyGroup, "")).is_active());
  EXPECT_NE(CopyResultOf(Refuse(ErrorCode::kNotCoordinator, "")).error(), "");
  EXPECT_NE(CopyResultOf(Codes{ErrorCode::kFencedStateEpoch}).error(), "");
  EXPECT_NE(CopyResultOf(Codes{ErrorCode::kUnknownTopicId}).error(), "");
}

}  // namespace
}  // namespace weir::mirror

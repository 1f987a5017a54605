// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/uuid.h"
#include "common/codec/payload.h"
#include "proto/node/replication.pb.h"
#include "storage/partition/frames/ack_frame.h"
#include "storage/partition/frames/feed_frame.h"

namespace weir::partition {
namespace {

using node::v1::FromLeader;

PartitionId Id(int32_t index) { return {TopicId(Uuid::FromRandom(3, 4)), PartitionIndex(index)}; }

// Every field has a value of its own.
FeedEntry EntryFor(int32_t index) {
  const int64_t large = (int64_t{1} << 40) + index;
  return {.follow = {Id(index), LeaderEpoch(index + 10), -large},
          .offset = Offset(large),
          .news = {Offset(2 * large), Offset(3 * large), Offset(4 * large)}};
}

class FeedFrames : public testing::Test {
 protected:
  FeedFrames() {
    FeedFrame frame;
    frame.Add(EntryFor(0), {Bytes::FromString("ab"), Bytes::FromString("c")});
    frame.Add(EntryFor(1), {});
    frame.Add(EntryFor(2), {Bytes::FromString(std::string(1000, 'x'))});
    records_ = codec::SplitPayload(Join(frame.Take()), FromLeader::kRecordsFieldNumber, &header_)
                   .value_or(Bytes());
    EXPECT_EQ(frame.bytes(), 0U);
  }

  std::vector<ReceivedEntry> Decoded() const {
    return DecodeFeedFrame(header_, records_).value_or(std::vector<ReceivedEntry>());
  }

  FromLeader header_;
  Bytes records_;
};

TEST_F(FeedFrames, KeepTheirEntriesInOrder) {
  const std::vector<ReceivedEntry> entries = Decoded();
  ASSERT_EQ(entries.size(), 3U);
  for (int32_t i = 0; i < 3; ++i) EXPECT_EQ(entries[i].entry, EntryFor(i));
  EXPECT_EQ(entries[0].records.view(), "abc");
  EXPECT_EQ(entries[1].records.view(), "");
  EXPECT_EQ(entries[2].records.view(), std::string(1000, 'x'));
  EXPECT_EQ(header_.frame().size(), 3 * 68U);
}

TEST_F(FeedFrames, AreNotKeptInMemoryByASmallEntry) {
  const std::vector<ReceivedEntry> entries = Decoded();
  ASSERT_EQ(entries.size(), 3U);
  EXPECT_EQ(entries[0].records.pinned_bytes(), 3U);
  EXPECT_EQ(entries[2].records.data(), records_.data() + 3) << "a large one is not copied";
}

TEST_F(FeedFrames, AreRefusedUnlessTheTableDescribesTheRecords) {
  EXPECT_FALSE(DecodeFeedFrame(header_, records_.Slice(1)));
  EXPECT_FALSE(DecodeFeedFrame(header_, Bytes::FromString(records_.ToString() + "y")));
  header_.mutable_frame()->push_back('\0');
  EXPECT_FALSE(DecodeFeedFrame(header_, records_));
}

TEST(AckFrames, KeepTheirEntriesInOrderAndAreRefusedIfCutShort) {
  const std::vector<Ack> acks = {
      {Id(1), LeaderEpoch(2), Offset(int64_t{1} << 40), Offset(4), Offset(5), Offset(6), Offset(7)},
      {.partition = Id(0)}};
  AckFrame frame;
  for (const Ack& ack : acks) frame.Add(ack);
  node::v1::FromFollower message = frame.Take();
  EXPECT_TRUE(frame.empty());
  EXPECT_EQ(DecodeAckFrame(message), std::optional(acks));
  EXPECT_EQ(message.frame().size(), 2 * 64U);
  message.mutable_frame()->pop_back();
  EXPECT_FALSE(DecodeAckFrame(message));
}

}  // namespace
}  // namespace weir::partition

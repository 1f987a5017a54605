// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/codec/big_endian.h"
#include "common/codec/crc32c.h"
#include "storage/features/tiering/core/core_fixture.h"
#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/core/keys.h"
#include "storage/features/tiering/core/manifest.h"
#include "storage/features/tiering/core/root.h"

namespace weir::tier {
namespace {

const PartitionKeys kKeys{ClusterId(Uuid::FromRandom(1, 2)),
                          {TopicId(Uuid::FromRandom(3, 4)), PartitionIndex(12)}};
constexpr ObjectId kId{{LeaderEpoch(5), 34}, 0xabc};

TEST(Keys, NameThePartitionTheOffsetAndTheAttempt) {
  const std::string folder =
      kKeys.origin.ToString() + "/topics/" + kKeys.partition.topic.ToString() + "/12/";
  EXPECT_EQ(kKeys.DataKey(Offset(900), kId),
            folder + "data/00000000000000000900-5-34-0000000000000abc");
  EXPECT_EQ(kKeys.ManifestKey(kId), folder + "manifests/5-34-0000000000000abc");
  EXPECT_EQ(ParseKey(kKeys.DataKey(Offset::Max(), kId)), (ParsedKey{kKeys, kId, Offset::Max()}));
  EXPECT_EQ(ParseKey(kKeys.ManifestKey(kId)), (ParsedKey{kKeys, kId, std::nullopt}));
  EXPECT_EQ(TopicOfKey(folder), kKeys.partition.topic);
  EXPECT_EQ(TopicOfKey(TopicsFolder(kKeys.origin)), std::nullopt);
}

TEST(Keys, ThatWeirDidNotWriteAreNotParsed) {
  for (const char* name :
       {"", "data/", "data/900-5-34-0000000000000abc", "manifests/5-34-abc",
        "manifests/05-34-0000000000000abc", "manifests/5-34-0000000000000abc.bak",
        "manifests/5-34-0000000000000ABC", "other/5-34-0000000000000abc"}) {
    EXPECT_EQ(ParseKey(kKeys.Folder() + name), std::nullopt) << name;
  }
}

Root FullRoot() {
  return {.manifest = kId,
          .floor = {LeaderEpoch(5), 35},
          .object_count = 3,
          .oldest = {Offset(10), 200, {3000}},
          .largest_timestamp = {4000},
          .activated_at = {500},
          .complete_until = {6000},
          .dirty_bytes = 70,
          .dirty_since = {800},
          .tombstone_deadline = WallTime{0},
          .discard_count = 9};
}

TEST(Root, KeepsEveryField) {
  EXPECT_EQ(DecodeRoot(EncodeRoot(FullRoot())), FullRoot());
  EXPECT_EQ(DecodeRoot(EncodeRoot(Root())), Root());
  EXPECT_EQ(DecodeRoot(""), Root());
}

TEST(Root, OfALaterVersionAsksForAnUpgrade) {
  std::string bytes = EncodeRoot(FullRoot());
  bytes[5] = 2;
  codec::StoreBigEndian(codec::Crc32c(std::string_view(bytes).substr(4)), bytes.data());
  const auto root = DecodeRoot(bytes);
  ASSERT_FALSE(root);
  EXPECT_EQ(root.error().kind, Error::Kind::kInvalid);
  EXPECT_THAT(root.error().message, testing::HasSubstr("upgrade"));
}

ManifestEntry EntryOf(int64_t base, int64_t end) {
  return {.id = kId,
          .base = Offset(base),
          .end = Offset(end),
          .bytes = 100,
          .first_timestamp = {1},
          .largest_timestamp = {2},
          .tombstone_deadline = WallTime{3},
          .created_at = {4},
          .index_bytes = 5,
          .producers_bytes = 6};
}

TEST(Manifest, KeepsEveryFieldAndAllowsGapsButNoOverlap) {
  const Manifest manifest{{EntryOf(0, 10), EntryOf(15, 20)}};
  EXPECT_EQ(DecodeManifest(EncodeManifest(manifest)), manifest);
  EXPECT_FALSE(DecodeManifest(EncodeManifest({{EntryOf(0, 10), EntryOf(9, 20)}})));
  EXPECT_FALSE(DecodeManifest(EncodeManifest({{EntryOf(10, 10)}})));
  EXPECT_FALSE(DecodeManifest(EncodeRoot(FullRoot())));
}

TEST(Manifest, APageIsAsYoungAsItsYoungestObject) {
  Manifest page{{EntryOf(0, 10), EntryOf(10, 20)}};
  EXPECT_EQ(Summarize(kId, page.entries).retention_time(), WallTime{2});
  const ManifestEntry summary = Summarize(kId, page.entries);
  EXPECT_TRUE(CheckPage(summary, page));
  page.entries[0].largest_timestamp = kNoTime;
  EXPECT_EQ(Summarize(kId, page.entries).retention_time(), WallTime{4});
  EXPECT_FALSE(CheckPage(summary, page));
}

class DataObjectTest : public testing::Test {
 protected:
  // Blocks of two batches. The first batch begins below the base, and offsets 4 to 9 are missing.
  DataObjectTest() {
    ObjectBuilder builder(Offset(1), 2 * BatchAt(0).size());
    EXPECT_TRUE(builder.Add(Join({BatchAt(0, 30), BatchAt(2, 50), BatchAt(10, 20)}), &producers_));
    EXPECT_TRUE(builder.Add(BatchAt(12, 10, 3), &producers_));
    built_ = std::move(builder).Finish(Offset(16), aborted_, producers_, {99});
  }

  const std::vector<log::AbortedTransaction> aborted_{
      {ProducerId(3), Offset(0), Offset(20), Offset(21)}};
  log::Producers producers_;
  BuiltObject built_;
};

TEST_F(DataObjectTest, HasItsBatchesAnIndexAndTheProducerState) {
  EXPECT_EQ(built_.entry.first_timestamp, WallTime{30});
  EXPECT_EQ(built_.entry.largest_timestamp, WallTime{50});
  EXPECT_EQ(built_.last_epoch, LeaderEpoch(3));
  const auto object = DecodeObject(built_.entry, Join(built_.content));
  ASSERT_TRUE(object) << object.error();
  EXPECT_EQ(object->batches,
            Join({BatchAt(0, 30), BatchAt(2, 50), BatchAt(10, 20), BatchAt(12, 10, 3)}));
  EXPECT_EQ(object->producers, producers_);
  EXPECT_EQ(object->producers.by_id().at(kTestProducer).last, Offset(13));
  const ObjectIndex& index = object->index;
  EXPECT_EQ(index.aborted, aborted_);
  EXPECT_EQ(index.epochs.EpochAt(Offset(11)), LeaderEpoch(0));
  EXPECT_EQ(index.epochs.EpochAt(Offset(12)), LeaderEpoch(3));
  ASSERT_EQ(index.blocks.size(), 2);
  EXPECT_EQ(index.blocks[0].first, Offset(1));
  EXPECT_EQ(index.blocks[1].largest_timestamp, WallTime{20});
  EXPECT_EQ(index.BlockOf(Offset(9)), 0);
  EXPECT_EQ(index.BlockOf(Offset(10)), 1);
}

TEST_F(DataObjectTest, AnyChangedOrMissingByteIsNoticed) {
  const std::string content = Join(built_.content).ToString();
  for (size_t i = 0; i < content.size(); ++i) {
    std::string changed = content;
    changed[i] ^= 1;
    EXPECT_FALSE(DecodeObject(built_.entry, Bytes::FromString(changed))) << i;
    EXPECT_FALSE(DecodeObject(built_.entry, Bytes::FromString(content.substr(0, i)))) << i;
  }
}

TEST_F(DataObjectTest, IsNotTakenForAnother) {
  ManifestEntry other = built_.entry;
  other.base = Offset(0);
  EXPECT_FALSE(DecodeObject(other, Join(built_.content)));
}

TEST(ObjectBuilder, RefusesBatchesThatAreCutShortOrOutOfOrder) {
  EXPECT_FALSE(ObjectBuilder(Offset(0)).Add(BatchAt(0).Slice(0, BatchAt(0).size() - 1)));
  EXPECT_FALSE(ObjectBuilder(Offset(2)).Add(BatchAt(0)));
  EXPECT_FALSE(ObjectBuilder(Offset(0)).Add(Join({BatchAt(0), BatchAt(1)})));
}

TEST(ObjectBuilder, CopiesNoBatchAndMayHaveNone) {
  const Bytes batch = BatchAt(0);
  ObjectBuilder builder(Offset(0));
  ASSERT_TRUE(builder.Add(batch));
  EXPECT_TRUE(std::move(builder).Finish(Offset(2), {}, {}, {1}).content[0].data() == batch.data());

  const BuiltObject empty = ObjectBuilder(Offset(5)).Finish(Offset(9), {}, {}, {1});
  EXPECT_TRUE(DecodeObject(empty.entry, Join(empty.content)));
}

}  // namespace
}  // namespace weir::tier

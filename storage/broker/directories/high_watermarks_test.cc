// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/directories/high_watermarks.h"

#include <gtest/gtest.h>

#include <deque>
#include <memory>
#include <vector>

#include "common/identity/data_folder.h"
#include "tests/sim/world.h"

namespace weir::broker {
namespace {

using std::chrono::seconds;

const PartitionId kOne{TopicId(Uuid::FromRandom(3, 4)), PartitionIndex(0)};
const PartitionId kTwo{TopicId(Uuid::FromRandom(3, 4)), PartitionIndex(1)};

class OfADirectory : public testing::Test {
 protected:
  // A new life of the node, which has read what there is.
  void Start() {
    process_.Start([&](host::Host host) {
      auto made = std::make_shared<HighWatermarks>(host);
      marks_ = made.get();
      marks_->Read([this] { has_read_ = true; });
      return made;
    });
    has_read_ = false;
    ASSERT_TRUE(world_.RunUntil([&] { return has_read_; }));
  }
  void Watch() {
    marks_->Watch([this] { return now_; });
  }

  sim::World world_{1};
  sim::Process& process_ = world_.AddProcess("node");
  HighWatermarks* marks_ = nullptr;
  OffsetCheckpoint now_;
  bool has_read_ = false;
};

TEST_F(OfADirectory, KnowsNothingAtFirst) {
  Start();
  EXPECT_EQ(marks_->Of(kOne), Offset(0));
}

TEST_F(OfADirectory, AreThereAfterAPowerLoss) {
  Start();
  Watch();
  now_ = {{kOne, Offset(5)}, {kTwo, Offset(7)}};
  world_.RunFor(seconds(6));
  process_.PowerLoss();
  Start();
  EXPECT_EQ(marks_->Of(kOne), Offset(5));
  EXPECT_EQ(marks_->Of(kTwo), Offset(7));
}

TEST_F(OfADirectory, AreWrittenOnlyWhereTheyHaveMoved) {
  Start();
  Watch();
  now_ = {{kOne, Offset(5)}};
  world_.RunFor(seconds(6));
  const uint64_t before = process_.disk().operations();
  world_.RunFor(seconds(20));
  EXPECT_EQ(process_.disk().operations(), before);
  now_[kOne] = Offset(6);
  world_.RunFor(seconds(6));
  EXPECT_GT(process_.disk().operations(), before);
}

TEST_F(OfADirectory, CompactionWaitsUntilAllReplicasAreOpen) {
  Start();
  now_ = {{kOne, Offset(5)}};
  bool is_written = false;
  marks_->WriteOwn([&] { is_written = true; });
  world_.RunFor(seconds(20));
  EXPECT_FALSE(is_written);
  Watch();
  ASSERT_TRUE(world_.RunUntil([&] { return is_written; }, seconds(1)));
  process_.PowerLoss();
  Start();
  EXPECT_EQ(marks_->Of(kOne), Offset(5));
}

TEST_F(OfADirectory, AStopWritesThemAtOnce) {
  Start();
  Watch();
  now_ = {{kOne, Offset(5)}};
  bool done = false;
  marks_->Write([&] { done = true; });
  ASSERT_TRUE(world_.RunUntil([&] { return done; }, seconds(1)));
  process_.Kill();
  Start();
  EXPECT_EQ(marks_->Of(kOne), Offset(5));
}

TEST_F(OfADirectory, AWriteOnAFullDiskIsDoneOnlyWhenThereIsSpaceAgain) {
  Start();
  Watch();
  now_ = {{kOne, Offset(5)}};
  process_.disk().faults().capacity = 0;
  bool done = false;
  marks_->Write([&] { done = true; });
  world_.RunFor(seconds(20));
  EXPECT_FALSE(done);
  process_.disk().faults().capacity.reset();
  ASSERT_TRUE(world_.RunUntil([&] { return done; }, seconds(2)));
  process_.PowerLoss();
  Start();
  EXPECT_EQ(marks_->Of(kOne), Offset(5));
}

TEST_F(OfADirectory, WhatWasNotOpenedYetIsNotForgotten) {
  Start();
  Watch();
  now_ = {{kOne, Offset(5)}};
  world_.RunFor(seconds(6));
  process_.Kill();
  Start();
  bool done = false;
  marks_->Write([&] { done = true; });
  ASSERT_TRUE(world_.RunUntil([&] { return done; }, seconds(1)));
  process_.Kill();
  Start();
  EXPECT_EQ(marks_->Of(kOne), Offset(5));
}

TEST_F(OfADirectory, AreLearntAnewWhereTheFileIsSpoilt) {
  Start();
  Watch();
  now_ = {{kOne, Offset(5)}};
  world_.RunFor(seconds(6));
  process_.Kill();
  process_.disk().CorruptByte(kHighWatermarksFile, 0);
  Start();
  EXPECT_EQ(marks_->Of(kOne), Offset(0));
}

TEST_F(OfADirectory, AreNotRaisedByAFlippedDigit) {
  Start();
  Watch();
  now_ = {{kOne, Offset(5)}};
  world_.RunFor(seconds(6));
  std::string text = process_.disk().Contents(kHighWatermarksFile);
  text[text.size() - 2] = '7';
  host::Spawn<Result<void>>(identity::ReplaceFile(process_.host_disk(0), kHighWatermarksFile, text),
                            [](const Result<void>& put) { EXPECT_TRUE(put); });
  world_.RunFor(seconds(1));
  process_.Kill();
  Start();
  EXPECT_EQ(marks_->Of(kOne), Offset(0));
}

// Two shards, of which the first writes the file. kOne and kTwo belong to different ones.
class OfTwoShards : public OfADirectory {
 protected:
  void SetUp() override {
    Start();
    Watch();
    now_ = {{kOne, Offset(5)}, {kTwo, Offset(7)}};
    world_.RunFor(seconds(6));
    process_.Kill();
    process_.Start([this](host::Host host) {
      auto both = std::make_shared<std::deque<HighWatermarks>>();
      for (const PartitionId& id : {kOne, kTwo}) {
        const sharding::ShardSlot shard{sharding::ShardOf(id, 2), 2};
        shards_[shard.index] = &both->emplace_back(id == kOne ? host : process_.AddStrand(), shard);
        both->back().Read([] {});
      }
      writer_ = &both->front();
      other_ = &both->back();
      return both;
    });
    world_.RunFor(seconds(1));
    for (HighWatermarks* shard : shards_) shard->Join(shards_, writer_);
  }
  void RestartWithOneShard() {
    process_.PowerLoss();
    Start();
  }

  std::vector<HighWatermarks*> shards_{2, nullptr};
  HighWatermarks* writer_ = nullptr;
  HighWatermarks* other_ = nullptr;
};

TEST_F(OfTwoShards, AShardThatIsStillOpeningKeepsItsEntries) {
  EXPECT_EQ(other_->Of(kTwo), Offset(7));
  writer_->Watch([] { return OffsetCheckpoint{{kOne, Offset(6)}}; });
  world_.RunFor(seconds(6));
  RestartWithOneShard();
  EXPECT_EQ(marks_->Of(kOne), Offset(6));
  EXPECT_EQ(marks_->Of(kTwo), Offset(7));
}

TEST_F(OfTwoShards, AnyShardCanLowerAnEntryAtOnce) {
  other_->Watch([] { return OffsetCheckpoint{{kTwo, Offset(2)}}; });
  bool done = false;
  other_->Write([&] { done = true; });
  ASSERT_TRUE(world_.RunUntil([&] { return done; }, seconds(1)));
  RestartWithOneShard();
  EXPECT_EQ(marks_->Of(kOne), Offset(5));
  EXPECT_EQ(marks_->Of(kTwo), Offset(2));
}

}  // namespace
}  // namespace weir::broker

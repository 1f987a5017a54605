// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/memory/read_room.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/sim/world.h"

namespace weir::broker {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr int64_t kMiB = 1 << 20;

PartitionId Of(int index) { return {TopicId(Uuid::FromRandom(1, 2)), PartitionIndex(index)}; }

class ReadRoomTest : public testing::Test {
 protected:
  // A client's fetch, of which the test says how it goes on.
  struct Fetch {
    std::shared_ptr<ReadRoom::Part> part;
    std::optional<int64_t> granted;
    Pieces records;
    int let_go = 0;
  };

  void Make(int64_t bytes) { room_ = std::make_shared<ReadRoom>(process_.host(), bytes); }

  Fetch& Ask(int partition, int64_t wanted = kMiB, int64_t least = 0) {
    fetches_.push_back(std::make_unique<Fetch>());
    Fetch& fetch = *fetches_.back();
    fetch.part = room_->Enter(Of(partition), static_cast<size_t>(wanted), [&fetch] {
      ++fetch.let_go;
      fetch.records = {};
    });
    auto now = fetch.part->Ask(static_cast<size_t>(least), [&fetch](size_t bytes) {
      fetch.granted = static_cast<int64_t>(bytes);
    });
    if (now) fetch.granted = static_cast<int64_t>(*now);
    return fetch;
  }
  // It has read so many bytes, and its client takes none of them.
  void Read(Fetch& fetch, int64_t bytes) {
    std::string records(static_cast<size_t>(bytes), 'x');
    fetch.records = room_->Keep(std::move(fetch.part), {Bytes::FromString(std::move(records))});
  }
  // As many clients of the partition as there is room for, stuck.
  int Fill(int partition) {
    for (int stuck = 0;; ++stuck) {
      Fetch& fetch = Ask(partition);
      if (!fetch.granted) {
        fetch.part.reset();
        return stuck;
      }
      Read(fetch, *fetch.granted);
    }
  }
  void Turn() { world_.RunFor(milliseconds(1)); }

  sim::World world_{1};
  sim::Process& process_ = world_.AddProcess("node");
  std::shared_ptr<ReadRoom> room_;
  std::vector<std::unique_ptr<Fetch>> fetches_;
};

TEST_F(ReadRoomTest, GrantsWhatIsWantedWhileMuchIsFreeAndLessAsItFills) {
  Make(64 * kMiB);
  EXPECT_EQ(Ask(1).granted, kMiB);
  EXPECT_EQ(Ask(1, 64 * kMiB).granted, (63 * kMiB / 2 - kMiB) / 8);
  Fill(1);
  const auto last = Ask(2, 64 * kMiB).granted;
  ASSERT_TRUE(last) << "another partition has its own part";
  EXPECT_LT(*last, 3 * kMiB);
}

TEST_F(ReadRoomTest, ClientsThatTakeNothingHoldNoMoreThanThereIs) {
  Make(8 * kMiB);
  EXPECT_GT(Fill(1), 8) << "they got less and less";
  EXPECT_LT(room_->taken(), 3 * kMiB);
  for (int partition = 2; partition < 100; ++partition) Fill(partition);
  EXPECT_LE(room_->taken(), 8 * kMiB);
  EXPECT_GT(room_->taken(), 7 * kMiB);
}

TEST_F(ReadRoomTest, WhoFindsNoRoomHasItWhenSomebodyIsReady) {
  Make(kMiB);
  Fetch& first = Ask(1);
  Fetch& large = Ask(1, kMiB, /*least=*/kMiB);
  EXPECT_TRUE(first.granted);
  EXPECT_FALSE(large.granted);
  Fetch& gone = Ask(1);
  gone.part.reset();
  Read(first, 100);
  EXPECT_EQ(room_->taken(), 100);
  Turn();
  EXPECT_FALSE(large.granted);
  first.records = {};
  Turn();
  EXPECT_EQ(large.granted, kMiB);
  EXPECT_FALSE(gone.granted);
  large.part.reset();
  EXPECT_EQ(room_->taken(), 0);
}

TEST_F(ReadRoomTest, WhatWasReadCountsUntilItsLastBytesAreGone) {
  Make(kMiB);
  Fetch& fetch = Ask(1);
  Read(fetch, 1000);
  Bytes front = fetch.records.front().Slice(0, 10);
  fetch.records = {};
  Turn();
  EXPECT_EQ(room_->taken(), 1000);
  front = {};
  Turn();
  EXPECT_EQ(room_->taken(), 0);
}

TEST_F(ReadRoomTest, WhoTakesNothingIsLetGoWhereOthersWait) {
  Make(kMiB);
  const int stuck = Fill(1);
  world_.RunFor(2 * ReadRoom::kTakenWithin);
  for (const auto& fetch : fetches_) EXPECT_EQ(fetch->let_go, 0) << "nobody needs it";

  Fetch& waiting = Ask(1);
  ASSERT_FALSE(waiting.granted);
  Turn();
  EXPECT_TRUE(waiting.granted);
  int let_go = 0;
  for (const auto& fetch : fetches_) let_go += fetch->let_go;
  EXPECT_GE(let_go, 1);
  EXPECT_LT(let_go, stuck) << "no more than was needed";
}

TEST_F(ReadRoomTest, AnswersAreLeftTheirTime) {
  Make(kMiB);
  Fill(1);
  Fetch& waiting = Ask(1);
  world_.RunFor(ReadRoom::kTakenWithin - seconds(1));
  EXPECT_FALSE(waiting.granted);
  for (const auto& fetch : fetches_) EXPECT_EQ(fetch->let_go, 0);
  world_.RunFor(seconds(2));
  EXPECT_TRUE(waiting.granted);
}

TEST_F(ReadRoomTest, MayGoBeforeWhatWasRead) {
  Make(kMiB);
  Fetch& fetch = Ask(1);
  Fetch& other = Ask(1);
  Read(fetch, 1000);
  room_.reset();
  Turn();
  EXPECT_EQ(other.part->Ask(5, nullptr), static_cast<size_t>(kMiB));
}

}  // namespace
}  // namespace weir::broker

// SPDX-License-Identifier: Apache-2.0
// Records, frames, the ring and the fold, each alone.
#include <gtest/gtest.h>

#include "storage/journal/frame.h"
#include "storage/journal/record.h"
#include "storage/journal/ring.h"
#include "storage/journal/tail.h"
#include "storage/journal/unsynced.h"

namespace weir::journal {
namespace {

const PartitionId kFirst{TopicId(Uuid::FromRandom(1, 2)), PartitionIndex(3)};
const PartitionId kSecond{TopicId(Uuid::FromRandom(1, 2)), PartitionIndex(4)};
const Uuid kFile = Uuid::FromRandom(7, 8);

std::string Encoded(const RecordHead& head) {
  std::string bytes;
  head.Encode(&bytes);
  return bytes;
}

TEST(Record, ReadsBackWhatItWrote) {
  for (RecordHead head :
       {RecordHead{kFirst, RecordKind::kAppend, Offset(10), Offset(12), LeaderEpoch(5), 4},
        RecordHead{kFirst, RecordKind::kIdentifier, Offset(10), Offset(12), LeaderEpoch(5), 4},
        RecordHead{.partition = kSecond, .kind = RecordKind::kForget}}) {
    EXPECT_EQ(Encoded(head).size(), RecordHead::kBytes);
    EXPECT_EQ(RecordHead::Decode(Encoded(head)), head);
  }
}

TEST(Record, RefusesWhatIsNone) {
  RecordHead append{kFirst, RecordKind::kAppend, Offset(10), Offset(12), LeaderEpoch(5), 4};
  EXPECT_FALSE(RecordHead::Decode(Encoded(append).substr(0, RecordHead::kBytes - 1)));
  EXPECT_FALSE(RecordHead::Decode(std::string(RecordHead::kBytes, '\x09')));
  append.end = append.offset;
  EXPECT_FALSE(RecordHead::Decode(Encoded(append)));
}

TEST(Frame, ReadsBackItsHeadForItsOwnFileAlone) {
  FrameHead head{7, 6, 3, 2, 15, 1, 200, 80, 4096};
  std::string bytes = head.Encode(kFile);
  EXPECT_EQ(FrameHead::Decode(bytes, kFile), head);
  EXPECT_FALSE(FrameHead::Decode(bytes, Uuid::FromRandom(9, 9)));
  for (size_t i = 0; i < bytes.size(); ++i) {
    std::string flipped = bytes;
    flipped[i] = static_cast<char>(flipped[i] ^ 1);
    EXPECT_FALSE(FrameHead::Decode(flipped, kFile)) << i;
  }
  EXPECT_EQ(head.blocks(), 1u);
  ++head.bytes;
  EXPECT_EQ(head.blocks(), 2u);
}

Ring RingOf(uint64_t blocks, const std::vector<std::pair<uint64_t, uint64_t>>& places) {
  Ring ring(blocks);
  uint64_t sequence = 0;
  for (const auto& [position, length] : places) {
    ++sequence;
    ring.Add({sequence, position, length, Ticket(sequence * 10), false});
  }
  return ring;
}

TEST(Ring, WritesBehindTheNewestAndThenAtTheFrontAgain) {
  Ring ring = RingOf(16, {{0, 4}, {4, 4}, {8, 4}});
  EXPECT_EQ(ring.Place(2, 1), 12u);
  EXPECT_FALSE(ring.Place(5, 1)) << "block 0 is needed";
  ring.Free(2);
  EXPECT_EQ(ring.Place(4, 1), 12u);
  EXPECT_FALSE(ring.Place(5, 1));
  ring.Free(3);
  EXPECT_EQ(ring.Place(5, 1), 0u);
}

TEST(Ring, AlwaysLeavesABlockForAFrameThatMakesRoom) {
  Ring ring = RingOf(16, {{0, 4}, {4, 4}, {8, 4}});
  EXPECT_EQ(ring.Place(3, 1), 12u);
  EXPECT_FALSE(ring.Place(4, 1));
  EXPECT_EQ(ring.Place(4, 0), 12u);
  Ring wrapped = RingOf(16, {{4, 4}, {8, 8}, {0, 3}});
  EXPECT_FALSE(wrapped.Place(1, 1));
  EXPECT_EQ(wrapped.Place(1, 0), 3u);
  Ring full = RingOf(16, {{4, 4}, {8, 8}, {0, 4}});
  EXPECT_FALSE(full.Place(1, 0)) << "where front and head meet, all is taken";
}

TEST(Ring, NeverGivesWhatIsHeld) {
  for (uint64_t seed = 1; seed <= 50; ++seed) {
    Ring ring(24);
    ring.Add({1, 0, 1, Ticket(1), true});
    uint64_t state = seed;
    for (uint64_t sequence = 2; sequence < 400; ++sequence) {
      state = state * 6364136223846793005u + 1442695040888963407u;
      uint64_t blocks = 1 + (state >> 33) % 6;
      if ((state >> 40) % 3 == 0) ring.Free(ring.frames().back().sequence - (state >> 50) % 3);
      auto at = ring.Place(blocks, 1);
      if (!at) {
        ASSERT_TRUE(ring.Place(1, 0));
        ring.Free(ring.frames().back().sequence);
        continue;
      }
      for (const Ring::Frame& held : ring.frames()) {
        ASSERT_TRUE(*at + blocks <= held.position || held.position + held.blocks <= *at);
      }
      ring.Add({sequence, *at, blocks, Ticket(sequence), false});
    }
  }
}

TEST(Ring, KnowsWhichFrameHoldsARecord) {
  Ring ring = RingOf(16, {{0, 4}, {4, 4}, {8, 4}});
  EXPECT_EQ(ring.NeededFrom(Ticket(1), 4), 1u);
  EXPECT_EQ(ring.NeededFrom(Ticket(10), 4), 1u);
  EXPECT_EQ(ring.NeededFrom(Ticket(11), 4), 2u);
  EXPECT_EQ(ring.NeededFrom(Ticket(31), 4), 4u);
  EXPECT_EQ(ring.NeededFrom(std::nullopt, 4), 4u);
  EXPECT_EQ(ring.LastBefore(4), Ticket(20));
  EXPECT_EQ(ring.LastBefore(5), Ticket(10));
  EXPECT_EQ(ring.LastBefore(12), Ticket(0));
  EXPECT_EQ(ring.held_blocks(), 12u);
  EXPECT_EQ(ring.frame_blocks(), 12u);
}

TEST(Ring, TakesNothingForFramesThatItGrewWhileWrapped) {
  Ring ring = RingOf(16, {{0, 4}, {4, 4}, {8, 6}});
  ring.Free(3);
  ring.Add({4, 0, 2, Ticket(40), false});
  EXPECT_EQ(ring.held_blocks(), 10u);
  ring.Grow(64);
  EXPECT_EQ(ring.held_blocks(), 58u);
  EXPECT_EQ(ring.frame_blocks(), 8u);
}

TEST(Unsynced, NeedsTheOldestOfAllPartitions) {
  Unsynced unsynced;
  EXPECT_FALSE(unsynced.oldest());
  unsynced.Told(kFirst, Ticket(1));
  unsynced.Told(kSecond, Ticket(2));
  unsynced.Told(kFirst, Ticket(3));
  EXPECT_EQ(unsynced.oldest(), Ticket(1));
  EXPECT_EQ(unsynced.OldestUpTo(Ticket(1), 9), std::vector{kFirst});
  EXPECT_EQ(unsynced.OldestUpTo(Ticket(2), 9), (std::vector{kFirst, kSecond}));
  unsynced.Synced(kFirst, Ticket(2));
  EXPECT_EQ(unsynced.oldest(), Ticket(2));
  unsynced.Synced(kSecond, Ticket(2));
  EXPECT_EQ(unsynced.oldest(), Ticket(3));
  unsynced.Synced(kFirst, Ticket(3));
  EXPECT_FALSE(unsynced.oldest());
  unsynced.Synced(kFirst, Ticket(9));
}

class Fold {
 public:
  void Append(int64_t base, int64_t end) {
    Apply({kFirst, RecordKind::kAppend, Offset(base), Offset(end), LeaderEpoch(1), 1});
  }
  void Forget() { Apply({.partition = kFirst}); }
  Tail TailOf() {
    auto found = fold_.Take();
    return found.empty() ? Tail() : found.begin()->second.tail;
  }

 private:
  void Apply(const RecordHead& head) {
    ++ticket_;
    fold_.Apply(head, ticket_.value(), ticket_);
  }
  TailFold fold_;
  Ticket ticket_;
};

Extent ExtentOf(uint64_t position, int64_t base, int64_t end) {
  return {position, 1, Offset(base), Offset(end), LeaderEpoch(1)};
}

TEST(Tail, HoldsWhatWasAppended) {
  Fold fold;
  fold.Append(5, 7);
  fold.Append(7, 9);
  EXPECT_EQ(fold.TailOf(), (Tail{ExtentOf(1, 5, 7), ExtentOf(2, 7, 9)}));
}

TEST(Tail, KeepsWhatPrecedesAGap) {
  Fold fold;
  fold.Append(5, 7);
  fold.Append(8, 9);
  EXPECT_EQ(fold.TailOf(), (Tail{ExtentOf(1, 5, 7), ExtentOf(2, 8, 9)}));
}

TEST(Tail, GivesOffsetsAnewOnceAllIsForgotten) {
  Fold fold;
  fold.Append(5, 7);
  fold.Forget();
  fold.Append(2, 3);
  EXPECT_EQ(fold.TailOf(), Tail{ExtentOf(3, 2, 3)});
  fold.Append(2, 3);
  fold.Forget();
  EXPECT_TRUE(fold.TailOf().empty());
}

TEST(Tail, TakesAnOverlapForALostForget) {
  Fold fold;
  fold.Append(3, 5);
  fold.Append(5, 7);
  fold.Append(6, 8);
  EXPECT_EQ(fold.TailOf(), Tail{ExtentOf(3, 6, 8)});
}

}  // namespace
}  // namespace weir::journal

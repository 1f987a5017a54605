// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/memory/waiting_room.h"

#include <gtest/gtest.h>

#include <string>

#include "tests/sim/world.h"

namespace weir::broker {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

PartitionId Of(int index) { return {TopicId(Uuid::FromRandom(1, 2)), PartitionIndex(index)}; }

// A room of a hundred bytes, all of them taken by partition 0.
class Waiting : public testing::Test {
 protected:
  Waiting() { EXPECT_TRUE(room_.Take(Of(0), 100)); }

  // `name` is written down when it is called; in capitals where there is room for it.
  WaitingRoom::Ticket Wait(int partition, char name, Instant until = Instant::Never()) {
    return room_.Wait(Of(partition), 10, until, [this, name](bool has_room) {
      calls_ += has_room ? static_cast<char>(name - 'a' + 'A') : name;
    });
  }
  Instant In(Duration time) { return host_.clock.Now() + time; }
  void Turn() { world_.RunFor(milliseconds(1)); }

  sim::World world_{1};
  host::Host host_ = world_.AddProcess("node").host();
  std::string calls_;
  int served_ = 0;
  WaitingRoom room_{host_.strand, 100, 2, [this] { ++served_; }};
};

TEST_F(Waiting, TheyAreCalledSoonAfterThereIsRoom) {
  Wait(1, 'a');
  Wait(2, 'b');
  Turn();
  EXPECT_EQ(calls_, "");
  room_.GiveBack(Of(0), 50);
  room_.GiveBack(Of(0), 50);
  EXPECT_EQ(calls_, "") << "not within the call";
  Turn();
  EXPECT_EQ(calls_, "AB");
  EXPECT_EQ(served_, 1);
  EXPECT_EQ(room_.taken(), 20);
  EXPECT_FALSE(room_.has_line());
}

TEST_F(Waiting, WhoseTimeIsOverHearsThatOnce) {
  Wait(1, 'a', In(seconds(1)));
  Wait(2, 'b', In(seconds(3)));
  world_.RunFor(seconds(2));
  EXPECT_EQ(calls_, "a");
  room_.GiveBack(Of(0), 100);
  world_.RunFor(seconds(2));
  EXPECT_EQ(calls_, "aB");
  EXPECT_EQ(room_.taken(), 10);
}

TEST_F(Waiting, WhoLeavesHearsNothingAndHoldsUpNobody) {
  const auto large = room_.Wait(Of(1), 60, In(seconds(1)), [this](bool) { calls_ += '!'; });
  Wait(2, 'b');
  room_.GiveBack(Of(0), 20);
  Turn();
  EXPECT_EQ(calls_, "") << "nobody passes who needs much";
  room_.Leave(large);
  room_.Leave(large);
  world_.RunFor(seconds(2));
  EXPECT_EQ(calls_, "B");
}

}  // namespace
}  // namespace weir::broker

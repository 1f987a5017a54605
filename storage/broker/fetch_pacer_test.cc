// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/fetch_pacer.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <utility>

#include "tests/sim/world.h"

namespace weir::broker {
namespace {

using enum FetchPacer::Cause;

class FetchPacerTest : public testing::Test {
 protected:
  void Run(FetchPacer::Cause cause, char name, size_t partitions = FetchPacer::kPartitionsMax) {
    pacer_.Run(cause, partitions, [this, name](const FetchPacer::Slot&) { started_ += name; });
  }
  void RunTurns() { world_.RunFor(std::chrono::milliseconds(10)); }

  sim::World world_{1};
  FetchPacer pacer_{world_.AddProcess("node").host().strand};
  std::string started_;
};

TEST_F(FetchPacerTest, StartsSmallFetchesTogetherAndLargeOnesInTurns) {
  Run(kTimeout, 'a', 1);
  Run(kTimeout, 'b');
  Run(kTimeout, 'c');
  EXPECT_EQ(started_, "ab");
  RunTurns();
  EXPECT_EQ(started_, "abc");
}

TEST_F(FetchPacerTest, AlternatesBetweenTimeoutsAndRecords) {
  for (char name : {'a', 'b', 'c', 'd'}) Run(kTimeout, name);
  for (char name : {'X', 'Y'}) Run(kRecords, name);
  RunTurns();
  EXPECT_EQ(started_, "aXbYcd");
}

TEST_F(FetchPacerTest, WaitsForWorkOnOtherShards) {
  FetchPacer::Slot held;
  pacer_.Run(kTimeout, FetchPacer::kPartitionsMax,
             [&](FetchPacer::Slot slot) { held = std::move(slot); });
  Run(kTimeout, 'a');
  RunTurns();
  EXPECT_EQ(started_, "");
  held = nullptr;
  RunTurns();
  EXPECT_EQ(started_, "a");
}

}  // namespace
}  // namespace weir::broker

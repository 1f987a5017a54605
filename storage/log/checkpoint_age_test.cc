// SPDX-License-Identifier: Apache-2.0
// When a log with little traffic advances its recovery point.
#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "storage/log/log_fixture.h"
#include "storage/log/recovery_turns.h"

namespace weir::log {
namespace {

class CheckpointAge : public testing::Test {
 protected:
  using Turn = std::shared_ptr<const void>;

  CheckpointAge() {
    t_.log = t_.Wait<Result<std::unique_ptr<Log>>>([this](auto done) {
                 OpenLog(t_.world.host(), kFolder, t_.options, &t_.events, {.recoveries = &turns_},
                         std::move(done));
               }).value();
  }

  void Write() {
    ASSERT_TRUE(t_.Append(BatchOf("a")));
    t_.world.RunAll();
  }
  void Age() {
    t_.world.Pass(t_.options.recovery_age);
    t_.Upkeep(0);
  }
  void BecomeDueBehindAnotherLog() {
    host::Spawn<Turn>(turns_.Take(), [this](Turn turn) { other_turn_ = std::move(turn); });
    Write();
    Age();
  }
  bool HasCheckpoint() {
    return t_.world.Find(std::string(kFolder) + "/weir-checkpoint") != nullptr;
  }

  LogFixture t_;
  RecoveryTurns turns_{t_.world, 1};
  Turn other_turn_;
};

TEST_F(CheckpointAge, DoesNotCountTheTimeInWhichNothingWasWritten) {
  Age();
  Write();
  t_.Upkeep(0);
  EXPECT_FALSE(HasCheckpoint());
  Age();
  EXPECT_TRUE(HasCheckpoint());
}

TEST_F(CheckpointAge, WaitsForOneTurnAndHoldsItUntilTheCheckpointIsWritten) {
  BecomeDueBehindAnotherLog();
  Age();
  EXPECT_FALSE(HasCheckpoint());
  EXPECT_EQ(turns_.waiting(), 1U);
  other_turn_.reset();
  while (turns_.under_way() > 0) ASSERT_TRUE(t_.world.RunOne());
  EXPECT_TRUE(HasCheckpoint());
}

TEST_F(CheckpointAge, LetsALogBeTruncatedAndClosedWhileItWaits) {
  BecomeDueBehindAnotherLog();
  EXPECT_TRUE(t_.Truncate(0));
  t_.Close();
  other_turn_.reset();
  t_.world.RunAll();
  EXPECT_EQ(turns_.under_way(), 0U);
}

}  // namespace
}  // namespace weir::log

// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/batching/write_batcher.h"

#include <gtest/gtest.h>

#include <future>
#include <mutex>
#include <string>

#include "common/host/posix/event_loop.h"

namespace weir::host {
namespace {

class WriteBatcherTest : public testing::Test {
 protected:
  ~WriteBatcherTest() override { threads_.End(); }

  // It logs its name when it runs, and the name in brackets when it is reported.
  WriteBatcher::Write Named(const std::string& name, const std::shared_future<void>& gate = {},
                            const Result<void>& result = {}) {
    return {[=, this] {
              if (gate.valid()) gate.wait();
              Log(name);
              return result;
            },
            [=, this](const Result<void>& reported) {
              Log((reported ? "(" : "(failed ") + name + ")");
              if (name == last_) loop_.Stop();
            }};
  }
  void Log(const std::string& text) {
    const std::lock_guard lock(mutex_);
    log_ += text;
  }
  std::string RunUntilReported(const std::string& last) {
    last_ = last;
    loop_.Run();
    const std::lock_guard lock(mutex_);
    return std::exchange(log_, {});
  }

  EventLoop loop_;
  IoThreads threads_{loop_, 2};
  WriteBatcher batcher_{loop_, threads_};
  std::string last_;
  std::mutex mutex_;
  std::string log_;
};

TEST_F(WriteBatcherTest, RunsJournaledWritesWithTheSyncedWriteOfTheNextTurn) {
  batcher_.AddJournaled(Named("a"));
  loop_.Post([this] { batcher_.AddSynced(Named("S")); });
  batcher_.AddJournaled(Named("b"));
  EXPECT_EQ(RunUntilReported("S"), "abS(a)(b)(S)");
}

TEST_F(WriteBatcherTest, RunsJournaledWritesThatNoSyncedWriteFollows) {
  batcher_.AddJournaled(Named("a"));
  EXPECT_EQ(RunUntilReported("a"), "a(a)");
}

TEST_F(WriteBatcherTest, HoldsJournaledWritesUntilTheBatchUnderWayHasEnded) {
  std::promise<void> disk;
  batcher_.AddSynced(Named("S", disk.get_future().share()));
  batcher_.AddJournaled(Named("a"));
  batcher_.AddJournaled(Named("b"));
  loop_.RunAt(SystemClock().Now() + std::chrono::milliseconds(20), [&] { disk.set_value(); });
  EXPECT_EQ(RunUntilReported("b"), "S(S)ab(a)(b)");
}

TEST_F(WriteBatcherTest, DoesNotHoldASyncedWriteBehindAnother) {
  std::promise<void> disk;
  batcher_.AddSynced(Named("S", disk.get_future().share()));
  batcher_.AddSynced(Named("T"));
  EXPECT_EQ(RunUntilReported("T"), "T(T)");
  disk.set_value();
  EXPECT_EQ(RunUntilReported("S"), "S(S)");
}

TEST_F(WriteBatcherTest, ReportsAFailureOnlyForTheWriteThatFailed) {
  batcher_.AddJournaled(Named("a", {}, Fail(Error::Kind::kFull, "full")));
  batcher_.AddJournaled(Named("b"));
  batcher_.AddSynced(Named("S"));
  EXPECT_EQ(RunUntilReported("S"), "abS(failed a)(b)(S)");
}

}  // namespace
}  // namespace weir::host

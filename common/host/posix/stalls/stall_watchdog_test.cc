// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/stalls/stall_watchdog.h"

#include <fcntl.h>
#include <glog/logging.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <string>
#include <vector>

#include "common/host/posix/event_loop.h"
#include "common/host/posix/file.h"
#include "common/host/posix/io_threads.h"

namespace weir::host {
namespace {

using std::chrono::milliseconds;
using testing::HasSubstr;

class StallWatchdogTest : public testing::Test, private google::LogSink {
 protected:
  StallWatchdogTest() { google::AddLogSink(this); }
  ~StallWatchdogTest() override { google::RemoveLogSink(this); }

  // Blocks until a message with this text is logged, and returns it. Empty if none is.
  std::string AwaitMessage(const std::string& text) {
    std::unique_lock lock(mutex_);
    auto find = [&] {
      return std::ranges::find_if(messages_, [&](const auto& each) { return each.contains(text); });
    };
    const bool is_found =
        logged_.wait_for(lock, std::chrono::seconds(30), [&] { return find() != messages_.end(); });
    return is_found ? *find() : "";
  }
  size_t messages() {
    const std::lock_guard lock(mutex_);
    return messages_.size();
  }

 private:
  void send(google::LogSeverity /*severity*/, const char* /*path*/, const char* /*file*/,
            int /*line*/, const google::LogMessageTime& /*time*/, const char* message,
            size_t size) override {
    const std::lock_guard lock(mutex_);
    messages_.emplace_back(message, size);
    logged_.notify_all();
  }

  std::mutex mutex_;
  std::condition_variable logged_;
  std::vector<std::string> messages_;
};

TEST_F(StallWatchdogTest, LogsAFileOperationWhileItHangsAndWhenItEnds) {
  const StallWatchdog watchdog(milliseconds(10));
  // Opening a pipe for reading blocks until it has a writer.
  const std::string path = testing::TempDir() + "/pipe." + std::to_string(getpid());
  ASSERT_EQ(mkfifo(path.c_str(), 0600), 0);
  std::thread opener([&] { EXPECT_TRUE(OpenedFile::Open(path, OpenMode::kRead)); });
  EXPECT_THAT(AwaitMessage("open " + path + " has not finished after"),
              HasSubstr("; its thread is "));
  const int writer = open(path.c_str(), O_RDWR);
  opener.join();
  close(writer);
  EXPECT_THAT(AwaitMessage("open " + path + " took"), HasSubstr("; its thread was "));
}

TEST_F(StallWatchdogTest, LogsALongTurnOfAnEventLoop) {
  const StallWatchdog watchdog(milliseconds(10));
  EventLoop loop;
  loop.Post([&] {
    EXPECT_NE(AwaitMessage("a turn of the event loop has not finished"), "");
    loop.Stop();
  });
  loop.Run();
  EXPECT_NE(AwaitMessage("a turn of the event loop took"), "");
}

TEST_F(StallWatchdogTest, LogsAJobThatWaitedForAThread) {
  const StallWatchdog watchdog(milliseconds(10));
  EventLoop loop;
  IoThreads threads(loop, 1, "weir-test");
  std::mutex both_are_queued;
  std::unique_lock queueing(both_are_queued);
  threads.Enqueue([&] {
    const std::lock_guard lock(both_are_queued);
    const WatchedOperation watched("the first job");
    AwaitMessage("the first job has not finished");
  });
  threads.Enqueue([] {});
  queueing.unlock();
  EXPECT_THAT(AwaitMessage("waiting for a weir-test thread took"), HasSubstr("all 1 were busy"));
  threads.End();
}

TEST_F(StallWatchdogTest, IsSilentBelowTheThreshold) {
  const StallWatchdog watchdog(std::chrono::hours(1));
  {
    const WatchedOperation watched("sync", "file");
  }
  EXPECT_EQ(messages(), 0U);
}

}  // namespace
}  // namespace weir::host

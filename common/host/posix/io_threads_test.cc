// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/io_threads.h"

#include <gtest/gtest.h>

#include <future>
#include <latch>
#include <semaphore>

#include "common/host/posix/event_loop.h"

namespace weir::host {
namespace {

using std::chrono::milliseconds;

TEST(IoThreads, ShrinkUnderALightLoadAndGrowAgain) {
  constexpr int kThreads = 4;
  std::counting_semaphore<> ended(0);
  std::latch first(kThreads + 1);
  std::latch second(kThreads + 1);
  EventLoop loop;
  IoThreads threads(loop, kThreads, "weir-test", milliseconds(50));
  const auto occupy_all = [&](std::latch& busy) {
    for (int i = 0; i < kThreads; ++i) {
      threads.Enqueue([&] {
        thread_local const std::shared_ptr<void> at_exit(nullptr,
                                                         [&ended](void*) { ended.release(); });
        busy.arrive_and_wait();
      });
    }
    busy.arrive_and_wait();
  };
  occupy_all(first);
  int ended_count = 0;
  for (int i = 0; i < 5000 && ended_count < kThreads - 1; ++i) {
    threads.Enqueue([] {});
    if (ended.try_acquire_for(milliseconds(5))) ++ended_count;
  }
  EXPECT_EQ(ended_count, kThreads - 1);
  occupy_all(second);
  threads.End();
}

TEST(IoThreads, LoseNoJobToAThreadThatIsEnding) {
  EventLoop loop;
  IoThreads threads(loop, 2, "weir-test", std::chrono::microseconds(1));
  for (int i = 0; i < 2000 && !HasFailure(); ++i) {
    const auto ran = std::make_shared<std::promise<void>>();
    const std::future<void> done = ran->get_future();
    threads.Enqueue([ran] { ran->set_value(); });
    EXPECT_EQ(done.wait_for(std::chrono::seconds(30)), std::future_status::ready);
  }
  threads.End();
}

}  // namespace
}  // namespace weir::host

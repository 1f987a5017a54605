// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/event_loop.h"

#include <glog/logging.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <thread>
#include <vector>

#include "common/host/posix/kernel_random.h"
#include "common/host/posix/mailbox.h"

namespace weir::host {
namespace {

using std::chrono::milliseconds;

TEST(EventLoop, RunsWhatWasPostedInOrderAndNeverWithinTheCall) {
  EventLoop loop;
  std::vector<int> ran;
  loop.Post([&] {
    loop.Post([&] {
      ran.push_back(3);
      loop.Stop();
    });
    ran.push_back(1);
  });
  loop.Post([&] { ran.push_back(2); });
  EXPECT_TRUE(ran.empty());
  loop.Run();
  EXPECT_EQ(ran, (std::vector<int>{1, 2, 3}));
}

TEST(EventLoop, RunsTimersInTheOrderOfTheirTimesNotOfTheirSetting) {
  EventLoop loop;
  Instant now = SystemClock().Now();
  std::vector<int> ran;
  loop.RunAt(now + milliseconds(4), [&] { ran.push_back(2); });
  loop.RunAt(now + milliseconds(4), [&] { ran.push_back(3); });
  loop.RunAt(now + milliseconds(2), [&] { ran.push_back(1); });
  loop.RunAt(now + milliseconds(6), [&] { loop.Stop(); });
  loop.Run();
  EXPECT_EQ(ran, (std::vector<int>{1, 2, 3}));
  EXPECT_GE(SystemClock().Now(), now + milliseconds(6));
}

TEST(EventLoop, HearsWhatWasPostedMeanwhileBeforeATimerThatIsLate) {
  EventLoop loop;
  std::vector<int> ran;
  loop.Post([&] {
    const Instant due = SystemClock().Now() + milliseconds(1);
    loop.RunAt(due, [&] {
      ran.push_back(2);
      loop.Stop();
    });
    while (SystemClock().Now() < due + milliseconds(20)) {
    }
    loop.Post([&] { ran.push_back(1); });
  });
  loop.Run();
  EXPECT_EQ(ran, (std::vector<int>{1, 2}));
}

TEST(EventLoop, ForgetsACancelledTimer) {
  EventLoop loop;
  Instant now = SystemClock().Now();
  bool ran = false;
  auto held = std::make_shared<int>(0);
  auto timer = loop.RunAt(now, [&ran, held] { ran = true; });
  EXPECT_EQ(held.use_count(), 2);
  loop.Cancel(timer);
  EXPECT_EQ(held.use_count(), 1);
  loop.Cancel(timer);
  loop.Cancel(0);
  loop.RunAt(now + milliseconds(1), [&] { loop.Stop(); });
  loop.Run();
  EXPECT_FALSE(ran);
}

TEST(EventLoop, KeepsFewAlarmsOfManyCancelledTimers) {
  EventLoop loop;
  Instant later = SystemClock().Now() + std::chrono::hours(1);
  loop.RunAt(later, [] {});
  for (int i = 0; i < 100'000; ++i) loop.Cancel(loop.RunAt(later + milliseconds(i), [] {}));
  EXPECT_LT(loop.alarm_count(), 100u);
  loop.Post([&] { loop.Stop(); });
  loop.Run();
}

TEST(EventLoop, HearsEveryTaskOfManyThreads) {
  EventLoop loop;
  constexpr int kThreads = 4;
  constexpr int kTasks = 5'000;
  int ran = 0;
  std::vector<std::thread> threads;
  for (int i = 0; i < kThreads; ++i) {
    threads.emplace_back([&] {
      for (int j = 0; j < kTasks; ++j) {
        loop.Post([&] {
          if (++ran == kThreads * kTasks) loop.Stop();
        });
      }
    });
  }
  loop.Run();
  for (auto& thread : threads) thread.join();
  EXPECT_EQ(ran, kThreads * kTasks);
}

TEST(EventLoop, WakesForAPostFromAnotherThreadWhileItSleeps) {
  EventLoop loop;
  std::thread other;
  loop.Post([&] { other = std::thread([&] { loop.Post([&] { loop.Stop(); }); }); });
  loop.Run();
  other.join();
}

TEST(EventLoop, CostsNothingWhileItWaits) {
  EventLoop loop;
  auto voluntary_switches = [] {
    rusage usage{};
    getrusage(RUSAGE_THREAD, &usage);
    return usage.ru_nvcsw;
  };
  loop.RunAt(SystemClock().Now() + milliseconds(200), [&] { loop.Stop(); });
  auto before = voluntary_switches();
  loop.Run();
  EXPECT_LE(voluntary_switches() - before, 3);
}

// A pipe that can be read for ever.
struct Fountain : Poller::Watcher {
  Fountain(EventLoop& on, std::function<void()> f) : loop(on), event(std::move(f)) {
    PCHECK(pipe(ends) == 0);
    PCHECK(write(ends[1], "x", 1) == 1);
    loop.poller().Watch(ends[0], EPOLLIN, this);
  }
  ~Fountain() override {
    loop.poller().Forget(ends[0], this);
    close(ends[0]);
    close(ends[1]);
  }
  void OnReady(uint32_t) override { event(); }

  EventLoop& loop;
  std::function<void()> event;
  int ends[2];
};

TEST(EventLoop, HearsItsDescriptorsEvenWhenItIsBusy) {
  EventLoop loop;
  Fountain fountain(loop, [&] { loop.Stop(); });
  std::function<void()> spin = [&] { loop.Post([&] { spin(); }); };
  spin();
  loop.Run();
}

TEST(EventLoop, RunsWhatIsPostedAndDueEvenWhenItsDescriptorsAreBusy) {
  EventLoop loop;
  Fountain fountain(loop, [] {});
  loop.RunAt(SystemClock().Now() + milliseconds(1), [&] { loop.Post([&] { loop.Stop(); }); });
  loop.Run();
}

TEST(EventLoop, StopsAfterTheEventThatIsDelivered) {
  EventLoop loop;
  int events = 0;
  auto stop = [&] {
    ++events;
    loop.Stop();
  };
  Fountain one(loop, stop);
  Fountain other(loop, stop);
  loop.Run();
  EXPECT_EQ(events, 1);
}

TEST(EventLoop, DeliversNothingToWhoHasForgottenItsDescriptor) {
  EventLoop loop;
  std::unique_ptr<Fountain> one, other;
  // Both are ready at once: whoever is first ends the other.
  one = std::make_unique<Fountain>(loop, [&] { other.reset(); });
  other = std::make_unique<Fountain>(loop, [&] { one.reset(); });
  loop.RunAt(SystemClock().Now() + milliseconds(5), [&] { loop.Stop(); });
  loop.Run();
  EXPECT_NE(one == nullptr, other == nullptr);
}

TEST(EventLoop, HearsItsDescriptorsBeforeATimerThatIsLate) {
  EventLoop loop;
  bool heard = false;
  Fountain fountain(loop, [&] { heard = true; });
  loop.RunAt(SystemClock().Now() - milliseconds(100), [&] {
    EXPECT_TRUE(heard);
    loop.Stop();
  });
  loop.Run();
}

// Hears one thing, once it is asked.
struct SlowEar : Ear {
  explicit SlowEar(EventLoop& on) : loop(on) { loop.Trust(this); }
  ~SlowEar() override { loop.Distrust(this); }
  void CatchUp(Instant until) override {
    EXPECT_GT(until, SystemClock().Now());
    loop.Post([this] { heard = true; });
  }
  EventLoop& loop;
  bool heard = false;
};

TEST(EventLoop, HearsWhatAnotherThreadHasHeardBeforeATimerThatIsLate) {
  EventLoop loop;
  SlowEar ear(loop);
  loop.RunAt(SystemClock().Now() - milliseconds(100), [&] {
    EXPECT_TRUE(ear.heard);
    loop.Stop();
  });
  loop.Run();
}

TEST(EventLoop, KeepsForTheNextRunWhatStopLeft) {
  EventLoop loop;
  bool ran = false;
  loop.Post([&] { loop.Stop(); });
  loop.Post([&] {
    ran = true;
    loop.Stop();
  });
  loop.Run();
  EXPECT_FALSE(ran);
  loop.Run();
  EXPECT_TRUE(ran);
}

TEST(EventLoop, DropsWhatNeverRan) {
  auto held = std::make_shared<int>(0);
  {
    EventLoop loop;
    loop.Post([held] {});
    loop.RunAt(SystemClock().Now(), [held] {});
    EXPECT_EQ(held.use_count(), 3);
  }
  EXPECT_EQ(held.use_count(), 1);
}

TEST(Mailbox, DeliversByHandOnceItIsClosed) {
  EventLoop loop;
  auto mailbox = std::make_shared<Mailbox>(loop);
  int delivered = 0;
  mailbox->Push([&] { ++delivered; });
  mailbox->Close();
  std::thread other([&] { mailbox->Push([&] { ++delivered; }); });
  mailbox->DeliverUntil([&] { return delivered == 2; });
  other.join();
  // The loop's own turn finds nothing left.
  loop.Post([&] { loop.Stop(); });
  loop.Run();
  EXPECT_EQ(delivered, 2);
}

TEST(KernelRandom, DoesNotRepeatItself) {
  KernelRandom random;
  std::vector<uint64_t> drawn;
  for (int i = 0; i < 100; ++i) drawn.push_back(random.Next());
  std::ranges::sort(drawn);
  EXPECT_EQ(std::ranges::adjacent_find(drawn), drawn.end());
}

}  // namespace
}  // namespace weir::host

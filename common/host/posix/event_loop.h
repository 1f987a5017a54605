// SPDX-License-Identifier: Apache-2.0
// A strand that is one thread: a queue of tasks, a heap of timers, and a poller in which it sleeps,
// so that what comes by its own sockets is heard without another thread's waking this one. Idle, it
// sleeps in the kernel until it is posted to; nothing ticks.
//
// Made, run and destroyed by one thread. Post and Stop come from any.
#pragma once

#include <deque>
#include <functional>
#include <mutex>
#include <queue>
#include <thread>
#include <unordered_map>
#include <vector>

#include "common/host/posix/poller.h"
#include "common/host/posix/system_clock.h"
#include "common/host/strand.h"

namespace weir::host {

// Hears the world on a thread of its own, and posts to a loop what it hears.
class Ear {
 public:
  virtual ~Ear() = default;
  // Returns when all that had come before the call is posted, or at `until`.
  virtual void CatchUp(Instant until) = 0;
};

class EventLoop : public Strand {
 public:
  EventLoop();
  ~EventLoop() override;
  EventLoop(const EventLoop&) = delete;
  EventLoop& operator=(const EventLoop&) = delete;

  void Post(Task task) override;
  TimerId RunAt(Instant when, Task task) override;
  void Cancel(TimerId timer) override;

  // Runs tasks on the calling thread until Stop. May be called again afterwards: what was posted
  // and has not run is still there.
  void Run();
  // Run returns after the task that is running now.
  void Stop();

  // Destroys what waits to be run, and says whether there was something: that may have posted here
  // again, or to another loop.
  bool DropTasks();

  // For what has descriptors of its own. On the loop's thread.
  Poller& poller() { return poller_; }

  // Lets a timer that is late wait until `ear` has caught up.
  void Trust(Ear* ear) { ears_.push_back(ear); }
  void Distrust(Ear* ear) { std::erase(ears_, ear); }

  // With those of cancelled timers that are not yet dropped.
  size_t alarm_count() const { return alarms_.size(); }

 private:
  struct Alarm {
    Instant when;
    TimerId id;
    auto operator<=>(const Alarm&) const = default;
  };
  using AlarmHeap = std::priority_queue<Alarm, std::vector<Alarm>, std::greater<>>;

  void CheckThread() const;
  bool TakePosted();
  bool IsStopped();
  void RunBatch();
  // By how much the first timer is late.
  Duration Lateness() const;
  bool HearWhatWaits(Duration patience);
  void RunTimers();
  void DropCancelledAlarms();
  // Sleeps until posted to, until a descriptor is ready, or until the next timer.
  void Sleep();

  SystemClock clock_;
  Poller poller_;
  std::thread::id runner_;

  // Only the loop's thread touches these.
  std::deque<Task> batch_;
  AlarmHeap alarms_;
  std::unordered_map<TimerId, Task> timers_;
  TimerId last_timer_ = 0;
  std::vector<Ear*> ears_;
  Instant polled_at_;

  std::mutex mutex_;
  // Guarded by mutex_.
  std::deque<Task> posted_;
  bool asleep_ = false;
  bool stopped_ = false;
};

}  // namespace weir::host

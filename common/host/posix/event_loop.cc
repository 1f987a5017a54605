// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/event_loop.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "common/host/posix/stalls/stall_watchdog.h"

namespace weir::host {

namespace {

// A timer that comes so much after its time is late.
constexpr Duration kLate = std::chrono::milliseconds(5);
// However late a timer is, others are not waited for longer.
constexpr Duration kCatchUpMax = std::chrono::milliseconds(100);
// What came while the process stood still is heard in so many turns.
constexpr int kTurnsWhenLate = 4;
// While tasks are waiting, the descriptors are polled only this often.
constexpr Duration kBusyPollInterval = std::chrono::microseconds(100);
constexpr std::string_view kTurn = "a turn of the event loop";

}  // namespace

EventLoop::EventLoop() = default;

EventLoop::~EventLoop() {
  while (DropTasks()) continue;
}

bool EventLoop::DropTasks() {
  auto timers = std::exchange(timers_, {});
  auto batch = std::exchange(batch_, {});
  std::deque<Task> posted;
  {
    std::lock_guard lock(mutex_);
    posted.swap(posted_);
  }
  return !timers.empty() || !batch.empty() || !posted.empty();
}

void EventLoop::CheckThread() const {
  // Before Run, whoever sets the loop up is its thread.
  DCHECK(runner_ == std::thread::id() || runner_ == std::this_thread::get_id())
      << "called from another thread than the loop's";
}

void EventLoop::Post(Task task) {
  {
    std::lock_guard lock(mutex_);
    posted_.push_back(std::move(task));
    if (!std::exchange(asleep_, false)) return;
  }
  poller_.Wake();
}

Strand::TimerId EventLoop::RunAt(Instant when, Task task) {
  CheckThread();
  TimerId id = ++last_timer_;
  timers_.emplace(id, std::move(task));
  alarms_.push({when, id});
  return id;
}

void EventLoop::Cancel(TimerId timer) {
  CheckThread();
  // The task goes last: its destructor may come back here.
  auto dropped = timers_.extract(timer);
  DropCancelledAlarms();
}

void EventLoop::DropCancelledAlarms() {
  // Alarms of cancelled timers stay in the heap until they are its top, or too many.
  while (!alarms_.empty() && !timers_.contains(alarms_.top().id)) alarms_.pop();
  if (alarms_.size() <= 2 * timers_.size() + 64) return;
  AlarmHeap kept;
  for (; !alarms_.empty(); alarms_.pop()) {
    if (timers_.contains(alarms_.top().id)) kept.push(alarms_.top());
  }
  alarms_ = std::move(kept);
}

void EventLoop::Run() {
  runner_ = std::this_thread::get_id();
  std::optional<WatchedOperation> turn(kTurn);
  while (TakePosted()) {
    RunBatch();
    // What was posted while the loop was busy, or the process stood still, goes before a timer that
    // is late for the same reason: whoever waits for silence must have listened.
    const Duration late = Lateness();
    if (late > kLate && !HearWhatWaits(std::min(late, kCatchUpMax))) break;
    RunTimers();
    turn.reset();
    Sleep();
    turn.emplace(kTurn);
    while (!IsStopped() && poller_.DeliverOne()) continue;
  }
  runner_ = {};
}

// False: it was stopped.
bool EventLoop::HearWhatWaits(Duration patience) {
  const Instant until = clock_.Now() + patience;
  for (Ear* ear : ears_) ear->CatchUp(until);
  for (int i = 0; i < kTurnsWhenLate; ++i) {
    bool heard = false;
    poller_.Wait({});
    while (!IsStopped() && poller_.DeliverOne()) heard = true;
    if (!TakePosted()) return false;
    if (!heard && batch_.empty()) break;
    RunBatch();
  }
  return true;
}

void EventLoop::Stop() {
  {
    std::lock_guard lock(mutex_);
    stopped_ = true;
    if (!std::exchange(asleep_, false)) return;
  }
  poller_.Wake();
}

bool EventLoop::TakePosted() {
  std::lock_guard lock(mutex_);
  if (std::exchange(stopped_, false)) return false;
  if (batch_.empty()) batch_.swap(posted_);
  return true;
}

void EventLoop::RunBatch() {
  while (!batch_.empty()) {
    Task task = std::move(batch_.front());
    batch_.pop_front();
    task();
    task = nullptr;
    if (IsStopped()) return;
  }
}

Duration EventLoop::Lateness() const {
  return alarms_.empty() ? Duration(0) : clock_.Now() - alarms_.top().when;
}

void EventLoop::RunTimers() {
  if (alarms_.empty()) return;
  // Only what is due now: a timer that sets a timer for now yields to what was posted.
  Instant now = clock_.Now();
  TimerId last = last_timer_;
  while (!alarms_.empty() && alarms_.top().when <= now && alarms_.top().id <= last) {
    auto due = timers_.extract(alarms_.top().id);
    alarms_.pop();
    if (due) due.mapped()();
    if (IsStopped()) return;
  }
}

// With something to do it only looks.
void EventLoop::Sleep() {
  DropCancelledAlarms();
  Instant until = alarms_.empty() ? Instant::Never() : alarms_.top().when;
  const Instant now = clock_.Now();
  {
    std::lock_guard lock(mutex_);
    if (stopped_) return;
    asleep_ = batch_.empty() && posted_.empty() && until > now;
    if (!asleep_ && now - polled_at_ < kBusyPollInterval) return;
    if (!asleep_) until = Instant{};
  }
  poller_.Wait(until);
  polled_at_ = clock_.Now();
  std::lock_guard lock(mutex_);
  asleep_ = false;
}

bool EventLoop::IsStopped() {
  std::lock_guard lock(mutex_);
  return stopped_;
}

}  // namespace weir::host

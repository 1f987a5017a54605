// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/stalls/stall_watchdog.h"

#include <glog/logging.h>
#include <pthread.h>
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <cstdint>
#include <fstream>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace weir::host {
namespace {

using SteadyClock = std::chrono::steady_clock;

// With four samples per threshold, every operation that is logged has at least two.
constexpr int kSamplesPerThreshold = 4;
// An operation may never end, so it is also logged after this many thresholds.
constexpr int kThresholdsUntilHung = 10;

// Zero while there is no watchdog.
std::atomic<Duration> active_threshold{};

struct Operation {
  std::string_view name;
  std::string_view object;
  SteadyClock::time_point began;
  // The thread's state in the latest sample.
  std::string state = {};
  bool is_logged_as_hung = false;

  std::string Describe() const {
    return std::string(name) + (object.empty() ? "" : " ") + std::string(object);
  }
};

class WatchedThread;

struct ThreadRegistry {
  std::mutex mutex;
  std::set<WatchedThread*> threads;
};

// Never destroyed, because threads may end after main has returned.
ThreadRegistry& Registry() {
  static auto* const registry = new ThreadRegistry;
  return *registry;
}

class WatchedThread {
 public:
  WatchedThread() {
    const std::lock_guard lock(Registry().mutex);
    Registry().threads.insert(this);
  }
  ~WatchedThread() {
    const std::lock_guard lock(Registry().mutex);
    Registry().threads.erase(this);
  }
  WatchedThread(const WatchedThread&) = delete;
  WatchedThread& operator=(const WatchedThread&) = delete;

  const pid_t id = gettid();
  // Contended only while the watchdog takes a sample.
  std::mutex mutex;
  std::optional<Operation> operation;
};

WatchedThread& ThisThread() {
  static thread_local WatchedThread thread;
  return thread;
}

std::string ReadThreadFile(pid_t thread, const char* name) {
  std::string line;
  std::getline(std::ifstream("/proc/self/task/" + std::to_string(thread) + "/" + name), line);
  return line;
}

std::string StateOf(pid_t thread) {
  // The state is the letter after the thread's name, which is in parentheses.
  const std::string stat = ReadThreadFile(thread, "stat");
  const size_t name_end = stat.rfind(") ");
  if (name_end == std::string::npos) return "in a state that /proc does not show";
  const char state = stat[name_end + 2];
  if (state == 'R') return "computing, or waiting for a CPU";
  const std::string function = ReadThreadFile(thread, "wchan");
  const bool is_known = !function.empty() && function != "0";
  return std::string(state == 'D' ? "waiting for I/O" : "blocked") +
         (is_known ? " in the kernel's " + function : "");
}

int64_t MillisecondsIn(Duration duration) { return duration / std::chrono::milliseconds(1); }

// Returns the warnings about hung operations, to be logged without a lock.
std::vector<std::string> SampleThreads(Duration threshold) {
  std::vector<std::string> warnings;
  const std::lock_guard registry_lock(Registry().mutex);
  for (WatchedThread* thread : Registry().threads) {
    const std::lock_guard lock(thread->mutex);
    if (!thread->operation) continue;
    Operation& operation = *thread->operation;
    const Duration age = SteadyClock::now() - operation.began;
    if (age < threshold / kSamplesPerThreshold) continue;
    operation.state = StateOf(thread->id);
    if (age < threshold * kThresholdsUntilHung) continue;
    if (std::exchange(operation.is_logged_as_hung, true)) continue;
    warnings.push_back(operation.Describe() + " has not finished after " +
                       std::to_string(MillisecondsIn(age)) + " ms; its thread is " +
                       operation.state);
  }
  return warnings;
}

}  // namespace

StallWatchdog::StallWatchdog(Duration threshold) {
  CHECK(threshold > Duration::zero());
  CHECK(active_threshold.exchange(threshold) == Duration::zero()) << "a second watchdog";
  // The thread inherits the mask, and so never takes a signal that another one waits for.
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, &before);
  thread_ = std::thread([this, threshold] { Run(threshold); });
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  pthread_setname_np(thread_.native_handle(), "weir-watchdog");
}

StallWatchdog::~StallWatchdog() {
  active_threshold = Duration::zero();
  {
    const std::lock_guard lock(mutex_);
    is_ending_ = true;
  }
  ending_.notify_one();
  thread_.join();
}

std::optional<Duration> StallWatchdog::threshold() {
  const Duration threshold = active_threshold.load(std::memory_order_relaxed);
  return threshold == Duration::zero() ? std::nullopt : std::optional(threshold);
}

void StallWatchdog::Run(Duration threshold) {
  std::unique_lock lock(mutex_);
  while (!ending_.wait_for(lock, threshold / kSamplesPerThreshold, [this] { return is_ending_; })) {
    for (const std::string& warning : SampleThreads(threshold)) LOG(WARNING) << warning;
  }
}

WatchedOperation::WatchedOperation(std::string_view operation, std::string_view object) {
  if (!StallWatchdog::threshold()) return;
  WatchedThread& thread = ThisThread();
  const std::lock_guard lock(thread.mutex);
  is_watched_ = !thread.operation;
  if (is_watched_) thread.operation = Operation{operation, object, SteadyClock::now()};
}

WatchedOperation::~WatchedOperation() {
  if (!is_watched_) return;
  WatchedThread& thread = ThisThread();
  std::unique_lock lock(thread.mutex);
  const std::optional<Operation> ended = std::exchange(thread.operation, std::nullopt);
  lock.unlock();
  const std::optional<Duration> threshold = StallWatchdog::threshold();
  if (!ended || !threshold) return;
  const Duration took = SteadyClock::now() - ended->began;
  if (took < *threshold) return;
  LOG(WARNING) << ended->Describe() << " took " << MillisecondsIn(took) << " ms; "
               << (ended->state.empty() ? "the whole process was paused, or got no CPU"
                                        : "its thread was " + ended->state);
}

}  // namespace weir::host

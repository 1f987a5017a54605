// SPDX-License-Identifier: Apache-2.0
// A value that a thread of its own loads: at once, then periodically, and on request at a bounded
// rate. A load that fails keeps the last value, and is retried. Safe from any thread.
#pragma once

#include <pthread.h>

#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>
#include <utility>

#include "common/base/error.h"
#include "common/base/time.h"

namespace weir::host {

struct RefreshSchedule {
  Duration after_success{};
  Duration after_failure{};
  // From the end of one load to the start of the next, whoever asks.
  Duration pause_min{};
};

template <class T>
class Refreshed {
 public:
  using Load = std::function<Result<std::shared_ptr<const T>>(const std::stop_token& stop)>;

  struct Snapshot {
    // Null until a load has succeeded.
    std::shared_ptr<const T> value;
    // The number of loads that have ended.
    uint64_t loads = 0;
    // Of the last one; empty if it succeeded.
    std::string error;
  };

  Refreshed(RefreshSchedule schedule, Load load) : schedule_(schedule), load_(std::move(load)) {
    // The thread inherits the mask. It must not receive the signals that the process waits for.
    sigset_t all;
    sigset_t before;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, &before);
    thread_ = std::jthread([this](const std::stop_token& stop) { Run(stop); });
    pthread_sigmask(SIG_SETMASK, &before, nullptr);
    pthread_setname_np(thread_.native_handle(), "weir-refresh");
  }

  Snapshot snapshot() const {
    const std::lock_guard lock(mutex_);
    return snapshot_;
  }

  // Returns the value of Snapshot::loads at which a load that began after this call has ended.
  uint64_t Request() {
    const std::lock_guard lock(mutex_);
    is_requested_ = true;
    requested_.notify_one();
    return begun_ + 1;
  }

 private:
  void Run(const std::stop_token& stop) {
    std::unique_lock lock(mutex_);
    while (!stop.stop_requested()) {
      is_requested_ = false;
      ++begun_;
      lock.unlock();
      auto loaded = load_(stop);
      lock.lock();
      ++snapshot_.loads;
      snapshot_.error = loaded ? "" : loaded.error().message;
      if (loaded) snapshot_.value = *loaded;
      const Duration period = loaded ? schedule_.after_success : schedule_.after_failure;
      requested_.wait_for(lock, stop, schedule_.pause_min, [] { return false; });
      requested_.wait_for(lock, stop, period - schedule_.pause_min,
                          [this] { return is_requested_; });
    }
  }

  const RefreshSchedule schedule_;
  const Load load_;
  mutable std::mutex mutex_;
  std::condition_variable_any requested_;
  // Guarded by mutex_.
  Snapshot snapshot_;
  uint64_t begun_ = 0;
  bool is_requested_ = false;
  // Last, so that it is stopped and joined first.
  std::jthread thread_;
};

}  // namespace weir::host

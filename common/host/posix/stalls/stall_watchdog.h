// SPDX-License-Identifier: Apache-2.0
// Logs disk operations and event loop turns that take too long, with what their thread was waiting
// for. A thread cannot see that itself, so another one samples its state in /proc.
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <string_view>
#include <thread>

#include "common/base/time.h"

namespace weir::host {

// At most one in a process. Without one, nothing is logged.
class StallWatchdog {
 public:
  explicit StallWatchdog(Duration threshold = std::chrono::seconds(1));
  ~StallWatchdog();
  StallWatchdog(const StallWatchdog&) = delete;
  StallWatchdog& operator=(const StallWatchdog&) = delete;

  // Of the watchdog that exists. From any thread.
  static std::optional<Duration> threshold();

 private:
  void Run(Duration threshold);

  std::mutex mutex_;
  std::condition_variable ending_;
  // Guarded by mutex_.
  bool is_ending_ = false;
  std::thread thread_;
};

// Marks what the calling thread does for as long as it exists, as in ("sync", path). Both texts
// outlive it. One inside another is part of the outer one.
class WatchedOperation {
 public:
  explicit WatchedOperation(std::string_view operation, std::string_view object = {});
  ~WatchedOperation();
  WatchedOperation(const WatchedOperation&) = delete;
  WatchedOperation& operator=(const WatchedOperation&) = delete;

 private:
  bool is_watched_ = false;
};

}  // namespace weir::host

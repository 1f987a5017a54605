// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/io_threads.h"

#include <glog/logging.h>
#include <pthread.h>

#include "common/host/posix/stalls/stall_watchdog.h"
#include "common/host/posix/system_clock.h"

namespace weir::host {

IoThreads::IoThreads(Strand& strand, size_t threads_max, const char* name)
    : mailbox_(std::make_shared<Mailbox>(strand)), threads_max_(threads_max), name_(name) {}

IoThreads::~IoThreads() { CHECK(threads_.empty()) << "not ended"; }

void IoThreads::End() {
  mailbox_->Close();
  {
    std::lock_guard lock(mutex_);
    ending_ = true;
  }
  changed_.notify_all();
  for (std::thread& thread : threads_) thread.join();
  threads_.clear();
  mailbox_->Discard();
}

void IoThreads::Enqueue(Callback<void()> job) {
  bool start = false;
  {
    std::lock_guard lock(mutex_);
    if (ending_) return;
    jobs_.push_back({std::move(job), SystemClock().Now()});
    start = jobs_.size() > idle_ && threads_.size() < threads_max_;
  }
  changed_.notify_one();
  if (!start) return;
  threads_.emplace_back([this] { RunJobs(); });
  pthread_setname_np(threads_.back().native_handle(), name_);
}

void IoThreads::RunJobs() {
  std::unique_lock lock(mutex_);
  while (true) {
    ++idle_;
    changed_.wait(lock, [this] { return ending_ || !jobs_.empty(); });
    --idle_;
    if (jobs_.empty()) return;
    Callback<void()> job = std::move(jobs_.front().run);
    const std::optional<Duration> wait = LongWaitSince(jobs_.front().queued);
    jobs_.pop_front();
    const size_t waiting = jobs_.size();
    lock.unlock();
    if (wait) {
      LOG(WARNING) << "waiting for a " << name_ << " thread took "
                   << *wait / std::chrono::milliseconds(1) << " ms; all " << threads_max_
                   << " were busy, and " << waiting << " more jobs are queued";
    }
    job();
    job = nullptr;
    lock.lock();
  }
}

std::optional<Duration> IoThreads::LongWaitSince(Instant queued) {
  const std::optional<Duration> threshold = StallWatchdog::threshold();
  const Instant now = SystemClock().Now();
  // All jobs of a backlog are late, and one warning stands for them.
  if (!threshold || now - std::max(queued, wait_logged_at_) < *threshold) return std::nullopt;
  wait_logged_at_ = now;
  return now - queued;
}

}  // namespace weir::host

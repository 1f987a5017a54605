// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/io_threads.h"

#include <glog/logging.h>
#include <pthread.h>

#include "common/host/posix/stalls/stall_watchdog.h"
#include "common/host/posix/system_clock.h"

namespace weir::host {

IoThreads::IoThreads(Strand& strand, size_t threads_max, const char* name, Duration keep_alive)
    : mailbox_(std::make_shared<Mailbox>(strand)),
      threads_max_(threads_max),
      name_(name),
      keep_alive_(keep_alive) {}

IoThreads::~IoThreads() { CHECK(workers_.empty()) << "not ended"; }

void IoThreads::End() {
  mailbox_->Close();
  {
    std::lock_guard lock(mutex_);
    ending_ = true;
  }
  // From here on no worker is added or retires.
  for (const auto& worker : workers_) worker->wake_up.notify_one();
  for (const auto& worker : workers_) worker->thread.join();
  if (retired_.joinable()) retired_.join();
  workers_.clear();
  mailbox_->Discard();
}

void IoThreads::Enqueue(Callback<void()> job) {
  std::unique_lock lock(mutex_);
  if (ending_) return;
  jobs_.push_back({std::move(job), SystemClock().Now()});
  if (!idle_.empty()) {
    const std::shared_ptr<Worker> worker = std::move(idle_.back());
    idle_.pop_back();
    worker->is_idle = false;
    lock.unlock();
    worker->wake_up.notify_one();
  } else if (workers_.size() < threads_max_) {
    const auto worker = workers_.emplace_back(std::make_shared<Worker>());
    worker->thread = std::thread([this, worker] { RunJobs(worker); });
  }
}

bool IoThreads::AwaitJob(const std::shared_ptr<Worker>& self, std::unique_lock<std::mutex>& lock) {
  while (jobs_.empty() && !ending_) {
    self->is_idle = true;
    idle_.push_back(self);
    if (!self->wake_up.wait_for(lock, keep_alive_, [&] { return ending_ || !self->is_idle; }))
      return false;
  }
  return !jobs_.empty();
}

void IoThreads::RunJobs(const std::shared_ptr<Worker>& self) {
  pthread_setname_np(pthread_self(), name_);
  std::unique_lock lock(mutex_);
  while (AwaitJob(self, lock)) {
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
  if (ending_) return;
  std::erase(idle_, self);
  std::erase(workers_, self);
  std::thread previous = std::exchange(retired_, std::move(self->thread));
  lock.unlock();
  if (previous.joinable()) previous.join();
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

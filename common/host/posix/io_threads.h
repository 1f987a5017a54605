// SPDX-License-Identifier: Apache-2.0
// A few threads that do what would hold the strand up, such as to wait for the disk. They start
// when there is something to do, one for each job that finds all others busy, and end when idle.
//
// Submit comes from the strand; `done` runs there.
#pragma once

#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>
#include <type_traits>
#include <utility>
#include <vector>

#include "common/host/posix/mailbox.h"

namespace weir::host {

class IoThreads {
 public:
  // `name` is a literal: the threads are called so.
  IoThreads(Strand& strand, size_t threads_max, const char* name = "weir-disk",
            Duration keep_alive = std::chrono::seconds(60));
  ~IoThreads();

  // Finishes the jobs that were submitted, drops what nobody has been told yet, and from now on
  // drops all that is submitted.
  void End();

  // Runs `work` on one of the threads, then `done` with what it returned on the strand.
  template <class Work, class Done>
  void Submit(Work work, Done done) {
    Enqueue([mailbox = mailbox_, work = std::move(work), done = std::move(done)]() mutable {
      mailbox->Push(
          [done = std::move(done), result = work()]() mutable { done(std::move(result)); });
    });
  }
  // The same where nobody waits for the end.
  void Enqueue(Callback<void()> job);

 private:
  struct Job {
    Callback<void()> run;
    Instant queued;
  };

  struct Worker {
    std::thread thread;
    std::condition_variable wake_up;
    bool is_idle = false;
  };

  void RunJobs(const std::shared_ptr<Worker>& self);
  // False if the thread is to end.
  bool AwaitJob(const std::shared_ptr<Worker>& self, std::unique_lock<std::mutex>& lock);
  // The wait of a job that starts, if it is to be logged. With mutex_ held.
  std::optional<Duration> LongWaitSince(Instant queued);

  std::shared_ptr<Mailbox> mailbox_;
  const size_t threads_max_;
  const char* const name_;
  const Duration keep_alive_;

  std::mutex mutex_;
  // Guarded by mutex_.
  std::deque<Job> jobs_;
  Instant wait_logged_at_;
  std::vector<std::shared_ptr<Worker>> workers_;
  // The last one gets the next job, so that a light load does not keep all threads alive.
  std::vector<std::shared_ptr<Worker>> idle_;
  // The thread that ended last. The next one that ends joins it, or End does.
  std::thread retired_;
  bool ending_ = false;
};

}  // namespace weir::host

// SPDX-License-Identifier: Apache-2.0
// Bounds the memory of uploads in flight, and their number. Requests are granted in the order of
// their arrival, so no partition starves. One strand.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>

#include "common/base/callback.h"
#include "common/base/time.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"

namespace weir::tier {

class UploadBudget {
 public:
  // Each grant counts as at least this fraction of the budget.
  static constexpr int64_t kGrantsMax = 16;

  // Returns its bytes when it is destroyed. It may outlive the budget.
  class Grant {
   public:
    Grant(UploadBudget& budget, int64_t bytes);
    ~Grant() { add_(-bytes_); }
    Grant(const Grant&) = delete;
    Grant& operator=(const Grant&) = delete;

    int64_t bytes() const { return bytes_; }
    // For a batch that turned out to be larger. It can overdraw the budget.
    void GrowTo(int64_t bytes);

   private:
    Callback<void(int64_t)> add_;
    int64_t bytes_ = 0;
  };
  using Granted = std::unique_ptr<Grant>;

  // `gauge`, if there is one, outlives this and follows the bytes in use.
  UploadBudget(host::Host host, int64_t capacity, int64_t* gauge = nullptr);

  int64_t capacity() const { return capacity_; }

  // Never calls back within the call.
  void Acquire(int64_t bytes, Callback<void(Granted)> done);
  // Grants nothing before `until`, which replaces an earlier pause.
  void PauseUntil(Instant until);

 private:
  struct Request {
    int64_t bytes = 0;
    Callback<void(Granted)> done;
  };

  void Add(int64_t bytes);
  void GrantSoon();
  void GrantWaiting();

  const host::Clock& clock_;
  const int64_t capacity_;
  int64_t* const gauge_;
  int64_t used_ = 0;
  Instant paused_until_;
  std::deque<Request> waiting_;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::tier

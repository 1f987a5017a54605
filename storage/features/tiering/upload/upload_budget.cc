// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/upload/upload_budget.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

namespace weir::tier {

UploadBudget::Grant::Grant(UploadBudget& budget, int64_t bytes)
    : add_(budget.lifetime_.Bind([&budget](int64_t added) { budget.Add(added); })) {
  GrowTo(bytes);
}

void UploadBudget::Grant::GrowTo(int64_t bytes) {
  if (bytes > bytes_) add_(bytes - std::exchange(bytes_, bytes));
}

UploadBudget::UploadBudget(host::Host host, int64_t capacity, int64_t* gauge)
    : clock_(host.clock),
      capacity_(capacity),
      gauge_(gauge),
      timer_(host.strand, [this] { GrantWaiting(); }) {
  CHECK_GE(capacity, kGrantsMax);
}

void UploadBudget::Acquire(int64_t bytes, Callback<void(Granted)> done) {
  waiting_.push_back({std::clamp(bytes, capacity_ / kGrantsMax, capacity_), std::move(done)});
  GrantSoon();
}

void UploadBudget::PauseUntil(Instant until) {
  paused_until_ = until;
  GrantSoon();
}

void UploadBudget::Add(int64_t bytes) {
  used_ += bytes;
  CHECK_GE(used_, 0);
  if (gauge_ != nullptr) *gauge_ = used_;
  if (bytes < 0) GrantSoon();
}

// An instant in the past is the same one each time, so the timer is not set again.
void UploadBudget::GrantSoon() {
  if (!waiting_.empty()) timer_.Set(paused_until_);
}

void UploadBudget::GrantWaiting() {
  while (!waiting_.empty() && used_ + waiting_.front().bytes <= capacity_) {
    if (clock_.Now() < paused_until_) return GrantSoon();
    Request request = std::move(waiting_.front());
    waiting_.pop_front();
    request.done(std::make_unique<Grant>(*this, request.bytes));
  }
}

}  // namespace weir::tier

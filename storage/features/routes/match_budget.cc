// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/match_budget.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

namespace weir::route {
namespace {

constexpr size_t kJobsMax = 2;

}  // namespace

MatchBudget::MatchBudget(host::Host host, size_t bytes)
    : host_(host), bytes_max_(bytes), grant_soon_(host.strand, [this] { Grant(); }) {
  CHECK_GT(bytes, 0U);
}

void MatchBudget::Reserve(LogIndex route, size_t bytes, Callback<void(Reservation)> granted) {
  waiting_[route].push_back({.bytes = bytes, .granted = std::move(granted)});
  grant_soon_.Ask();
}

MatchBudget::Reservation MatchBudget::Charge(LogIndex route, size_t bytes) {
  CHECK_GT(bytes, 0U);
  bytes_ += bytes;
  bytes_of_[route] += bytes;
  auto release = [this, route, bytes](const void* /*budget*/) {
    bytes_ -= bytes;
    bytes_of_.at(route) -= bytes;
    if (bytes_of_.at(route) == 0) bytes_of_.erase(route);
    if (!waiting_.empty()) grant_soon_.Ask();
  };
  return {this, lifetime_.Bind(std::move(release))};
}

bool MatchBudget::HasMemoryFor(LogIndex route) const {
  const auto own = bytes_of_.find(route);
  return bytes_ + (own == bytes_of_.end() ? 0 : own->second) < bytes_max_;
}

void MatchBudget::Grant() {
  const auto has_memory = [this](const auto& entry) { return HasMemoryFor(entry.first); };
  while (bytes_ < bytes_max_) {
    auto next = std::find_if(waiting_.upper_bound(last_granted_), waiting_.end(), has_memory);
    if (next == waiting_.end()) next = std::ranges::find_if(waiting_, has_memory);
    if (next == waiting_.end()) return;
    last_granted_ = next->first;
    Waiter waiter = std::move(next->second.front());
    next->second.pop_front();
    if (next->second.empty()) waiting_.erase(next);
    waiter.granted(Charge(last_granted_, waiter.bytes));
  }
}

void MatchBudget::Run(Callback<void()> job, Callback<void()> done) {
  jobs_.push_back({.run = std::move(job), .done = std::move(done)});
  StartJobs();
}

void MatchBudget::StartJobs() {
  for (; running_ < kJobsMax && !jobs_.empty(); jobs_.pop_front()) {
    ++running_;
    host_.work.Run(std::move(jobs_.front().run),
                   lifetime_.Bind([this, done = std::move(jobs_.front().done)]() mutable {
                     --running_;
                     StartJobs();
                     done();
                   }));
  }
}

}  // namespace weir::route

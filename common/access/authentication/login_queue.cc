// SPDX-License-Identifier: Apache-2.0
#include "common/access/authentication/login_queue.h"

#include <algorithm>

namespace weir::access {

void LoginQueue::Enqueue(const std::string& address, Job job) {
  by_address_[address].push_back(std::move(job));
  if (++waiting_ > kWaitingMax) ShedOne();
  if (!std::exchange(is_running_, true)) RunNext();
}

void LoginQueue::ShedOne() {
  const auto longest =
      std::ranges::max_element(by_address_, {}, [](auto& each) { return each.second.size(); });
  Job shed = std::move(longest->second.back());
  longest->second.pop_back();
  if (longest->second.empty()) by_address_.erase(longest);
  --waiting_;
  shed.done();
}

LoginQueue::Job LoginQueue::TakeNext() {
  auto next = by_address_.upper_bound(last_address_);
  if (next == by_address_.end()) next = by_address_.begin();
  last_address_ = next->first;
  Job job = std::move(next->second.front());
  next->second.pop_front();
  if (next->second.empty()) by_address_.erase(next);
  --waiting_;
  return job;
}

void LoginQueue::RunNext() {
  while (waiting_ > 0) {
    Job job = TakeNext();
    if (job.is_known()) {
      job.done();
      continue;
    }
    work_.Run(std::move(job.compute), lifetime_.Bind([this, done = std::move(job.done)]() mutable {
      done();
      RunNext();
    }));
    return;
  }
  is_running_ = false;
}

}  // namespace weir::access

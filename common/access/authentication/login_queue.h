// SPDX-License-Identifier: Apache-2.0
// Runs the expensive part of logins on a work thread. One job runs at a time, so that a flood of
// logins leaves the other work threads to record validation. Addresses take turns, and the one with
// the most waiting jobs loses one when the queue is full. One strand.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "common/base/callback.h"
#include "common/base/error_code.h"
#include "common/host/work.h"

namespace weir::access {

class LoginQueue {
 public:
  static constexpr size_t kWaitingMax = 256;

  explicit LoginQueue(host::Work& work) : work_(work) {}

  // `done` gets what `compute` returns, or BROKER_NOT_AVAILABLE, possibly within the call. When the
  // job's turn comes, `recall` may supply the result in its place.
  template <class T>
  void Run(const std::string& address, Callback<Answer<T>()> compute,
           Callback<void(Answer<T>)> done, Callback<std::optional<T>()> recall = nullptr) {
    auto result = std::make_shared<Answer<T>>(
        Refuse(ErrorCode::kBrokerNotAvailable, "too many logins are waiting to be checked"));
    auto is_known = [result, recall = std::move(recall)]() mutable {
      std::optional<T> known = recall ? recall() : std::nullopt;
      if (known) *result = *known;
      return known.has_value();
    };
    Enqueue(address,
            {.is_known = std::move(is_known),
             .compute = [result, compute = std::move(compute)]() mutable { *result = compute(); },
             .done = [result, done = std::move(done)]() mutable { done(std::move(*result)); }});
  }

 private:
  struct Job {
    Callback<bool()> is_known;
    Callback<void()> compute;
    Callback<void()> done;
  };

  void Enqueue(const std::string& address, Job job);
  void ShedOne();
  Job TakeNext();
  void RunNext();

  host::Work& work_;
  // Invariant: no queue is empty.
  std::map<std::string, std::deque<Job>> by_address_;
  size_t waiting_ = 0;
  std::string last_address_;
  bool is_running_ = false;
  Lifetime lifetime_;
};

}  // namespace weir::access

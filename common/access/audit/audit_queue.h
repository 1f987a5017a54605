// SPDX-License-Identifier: Apache-2.0
// The audit lines that wait for one destination. They are delivered in order and at least once,
// with retries. Lines that find the queue full are counted, and one line says how many. One strand.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"

namespace weir::access {

class AuditQueue {
 public:
  // `done` never comes within the call.
  using Deliver = std::function<void(std::vector<std::string> lines, Callback<void(Result<void>)>)>;

  static constexpr size_t kBytesMax = 8 << 20;

  // `destination` is for messages, such as "the audit topic audit".
  AuditQueue(host::Host host, std::string process, std::string destination, Deliver deliver);

  void Add(const std::vector<std::string>& lines);
  // For a stop: the lines whose delivery has not begun, or has failed.
  std::vector<std::string> TakeWaiting();

  int64_t dropped() const { return dropped_; }
  // Why deliveries have been failing for a while; empty if they are not.
  const std::string& failure() const { return failure_; }

 private:
  void Push(std::string line);
  void DeliverNext();
  void Delivered(const Result<void>& how);

  host::Host host_;
  const std::string process_;
  const std::string destination_;
  const Deliver deliver_;
  std::deque<std::string> lines_;
  size_t bytes_ = 0;
  // Of the first lines.
  size_t in_flight_ = 0;
  int failed_attempts_ = 0;
  std::string failure_;
  int64_t dropped_ = 0;
  // Of those, the ones that no line tells of yet.
  int64_t unreported_ = 0;
  host::DeadlineTimer retry_;
  Lifetime lifetime_;
};

}  // namespace weir::access

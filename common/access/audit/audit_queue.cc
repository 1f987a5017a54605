// SPDX-License-Identifier: Apache-2.0
#include "common/access/audit/audit_queue.h"

#include <glog/logging.h>

#include <chrono>
#include <utility>

#include "common/access/audit/audit_entry.h"

namespace weir::access {
namespace {

// Well below a topic's default max.message.bytes.
constexpr size_t kDeliveryBytesMax = 256 << 10;
constexpr Duration kRetryInterval = std::chrono::seconds(1);
// A start or a change of leader causes fewer.
constexpr int kAttemptsBeforeFailure = 5;

}  // namespace

AuditQueue::AuditQueue(host::Host host, std::string process, std::string destination,
                       Deliver deliver)
    : host_(host),
      process_(std::move(process)),
      destination_(std::move(destination)),
      deliver_(std::move(deliver)),
      retry_(host.strand, [this] { DeliverNext(); }) {}

void AuditQueue::Add(const std::vector<std::string>& lines) {
  for (const std::string& line : lines) {
    if (bytes_ + line.size() <= kBytesMax) {
      Push(line);
    } else {
      ++dropped_;
      ++unreported_;
    }
  }
  if (in_flight_ == 0 && failed_attempts_ == 0) DeliverNext();
}

std::vector<std::string> AuditQueue::TakeWaiting() {
  const auto first = lines_.begin() + static_cast<std::ptrdiff_t>(in_flight_);
  std::vector<std::string> waiting(first, lines_.end());
  lines_.erase(first, lines_.end());
  for (const std::string& line : waiting) bytes_ -= line.size();
  return waiting;
}

void AuditQueue::Push(std::string line) {
  bytes_ += line.size();
  lines_.push_back(std::move(line));
}

void AuditQueue::DeliverNext() {
  std::vector<std::string> next;
  size_t bytes = 0;
  for (auto line = lines_.begin(); line != lines_.end() && bytes < kDeliveryBytesMax; ++line) {
    next.push_back(*line);
    bytes += line->size();
  }
  in_flight_ = next.size();
  if (next.empty()) return;
  deliver_(std::move(next), lifetime_.Bind([this](const Result<void>& how) { Delivered(how); }));
}

void AuditQueue::Delivered(const Result<void>& how) {
  if (!how) {
    in_flight_ = 0;
    if (++failed_attempts_ >= kAttemptsBeforeFailure) {
      const bool is_news = failure_.empty();
      failure_ = "cannot write to " + destination_ + ": " + how.error().message;
      LOG_IF(ERROR, is_news) << failure_;
    }
    return retry_.Set(host_.clock.Now() + kRetryInterval);
  }
  LOG_IF(INFO, !failure_.empty()) << destination_ << " is written again";
  failure_.clear();
  failed_attempts_ = 0;
  for (; in_flight_ > 0; --in_flight_) {
    bytes_ -= lines_.front().size();
    lines_.pop_front();
  }
  if (unreported_ > 0) {
    Push(JsonLineOf(DroppedEntry("the buffer for " + destination_ + " was full"), process_,
                    host_.clock.WallNow(), std::exchange(unreported_, 0)));
  }
  DeliverNext();
}

}  // namespace weir::access

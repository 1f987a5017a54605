// SPDX-License-Identifier: Apache-2.0
#include "storage/session/departure.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

namespace weir::session {
namespace {

constexpr Duration kAskedEvery = std::chrono::milliseconds(500);
constexpr Duration kToldEvery = std::chrono::seconds(10);
// Kafka's clients learn of another leader from the old one's refusal. Where they find it gone
// instead, they dial it with a growing backoff, for seconds if its address has gone with it.
constexpr Duration kLingers = std::chrono::seconds(2);

}  // namespace

Departure::Departure(host::Host host, Config config)
    : clock_(host.clock),
      config_(std::move(config)),
      waits_until_(clock_.Now() + config_.wait),
      ask_timer_(host.strand, [this] { Ask(); }),
      silence_timer_(host.strand, [this] { config_.unanswered(); }),
      patience_timer_(host.strand, [this] {
        LOG_IF(WARNING, !is_relieved_)
            << "the controller has not relieved this node in time: it stops all the same";
        Go();
      }) {
  AwaitResponse();
}

void Departure::AwaitResponse() {
  silence_timer_.Set(clock_.Now() + config_.patience / 4);
  patience_timer_.Set(clock_.Now() + config_.patience);
}

void Departure::Ask() {
  if (is_relieved_) return;
  const bool can_wait = clock_.Now() < waits_until_;
  if (!can_wait && !told_.empty()) {
    LOG(WARNING) << "--stop_wait_s is over: this node stops, though " << std::exchange(told_, {});
  }
  config_.ask(can_wait);
}

void Departure::Held(const std::string& why) {
  if (is_relieved_) return;
  const Instant now = clock_.Now();
  if (std::exchange(told_, why) != why || now >= told_at_ + kToldEvery) {
    told_at_ = now;
    LOG(WARNING) << "this node waits to stop, for up to "
                 << (waits_until_ - now) / std::chrono::seconds(1) << " s: " << why;
  }
  ask_timer_.Set(now + kAskedEvery);
  AwaitResponse();
}

void Departure::Relieved() {
  if (std::exchange(is_relieved_, true)) return;
  silence_timer_.Set(Instant::Never());
  LOG(INFO) << "leaderships have moved";
  if (clock_.Now() >= waits_until_) return Go();
  patience_timer_.Set(std::min(clock_.Now() + kLingers, waits_until_));
}

void Departure::Go() {
  ask_timer_.Set(Instant::Never());
  patience_timer_.Set(Instant::Never());
  config_.go();
}

}  // namespace weir::session

// SPDX-License-Identifier: Apache-2.0
#include "controller/service/clock_watch.h"

#include <glog/logging.h>

#include <cstdlib>
#include <utility>

namespace weir::service {
namespace {

constexpr Duration kCompareEvery = std::chrono::milliseconds(100);

}  // namespace

void ClockWatch::Begin() {
  clocks_.Activate(host_.clock.Now(), host_.clock.WallNow());
  known_.reset();
  told_.clear();
}

void ClockWatch::Answer(NodeId node, const node::v1::Heartbeat& heartbeat,
                        node::v1::CommittedEntries* sent) {
  if (!heartbeat.has_clock()) return;
  const node::v1::ClockQuestion& question = heartbeat.clock();
  clocks_.Heard(node, question.has_ahead_ms() ? std::optional(question.ahead_ms()) : std::nullopt);
  const decide::Clocks::Comparison& known = Known();
  node::v1::ClockAnswer* answer = sent->mutable_clock();
  answer->set_time_ms(clocks_.Count(host_.clock.Now()).ms);
  if (known.agreed_ahead_ms) answer->set_agreed_ahead_ms(*known.agreed_ahead_ms);
  answer->set_bound_ms(
      std::chrono::duration_cast<std::chrono::milliseconds>(decide::Clocks::kBound).count());
}

decide::Clocks::Comparison ClockWatch::Compare() const {
  return clocks_.Compare(machine_->committed(), host_.clock.Now(), host_.clock.WallNow());
}

const decide::Clocks::Comparison& ClockWatch::Known() {
  const Instant now = host_.clock.Now();
  if (!known_ || now >= next_) {
    known_ = Compare();
    next_ = now + kCompareEvery;
    Tell();
  }
  return *known_;
}

void ClockWatch::Tell() {
  if (!known_->is_known) return;
  std::set<std::string> wrong;
  auto judge = [&](const std::string& whose, int64_t ahead_ms) {
    if (!decide::Clocks::IsOff(ahead_ms)) return;
    wrong.insert(whose);
    if (told_.contains(whose)) return;
    LOG(ERROR) << "the clock of " << whose << " is " << known_->Apart(ahead_ms)
               << ": set the machine's time right (NTP)";
  };
  for (const auto& [node, ahead] : known_->nodes_ahead_ms) {
    judge("node " + std::to_string(node.value()), ahead);
  }
  judge("this controller", known_->own_ahead_ms);
  told_ = std::move(wrong);
}

}  // namespace weir::service

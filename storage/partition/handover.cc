// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/handover.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace weir::partition {
namespace {

// It gives up when the successor gets nothing for this long. The partition takes no writes
// meanwhile.
constexpr Duration kHandoverPatience = std::chrono::seconds(5);

}  // namespace

Instant Handover::WaitsUntil() {
  if (!replica_.stands() || successor_ == kNoNode) return {};
  const Offset reached = replica_.rules->HandedOverTo(successor_);
  if (std::exchange(handed_over_, reached) < reached) {
    gives_up_at_ = replica_.Now() + kHandoverPatience;
  }
  return std::min(gives_up_at_, replica_.rules->HandsOverUntil(successor_));
}

bool Handover::Delays(NodeId successor, Callback<void()> done) {
  const Instant now = replica_.Now();
  if (!replica_.is_handing_over) gives_up_at_ = now + kHandoverPatience;
  successor_ = successor;
  replica_.is_handing_over = now < WaitsUntil();
  done_ = replica_.is_handing_over ? std::move(done) : nullptr;
  LOG_IF(WARNING, now >= gives_up_at_)
      << replica_.id << " changes its leader although node " << successor
      << " has stopped catching up; records acknowledged with acks=1 may be lost";
  Review();
  return replica_.is_handing_over;
}

void Handover::Review() {
  if (!done_) return;
  const Instant until = WaitsUntil();
  if (replica_.Now() < until) return replica_.look_at(until);
  replica_.host.strand.Post(lifetime_.Bind([this] {
    if (done_) std::exchange(done_, nullptr)();
  }));
}

}  // namespace weir::partition

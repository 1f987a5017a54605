// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/handover.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace weir::partition {
namespace {

// The partition takes no writes meanwhile.
constexpr Duration kHandoverMax = std::chrono::seconds(5);

}  // namespace

Instant Handover::WaitsUntil() const {
  if (!replica_.stands() || successor_ == kNoNode) return {};
  return std::min(gives_up_at_, replica_.rules->HandsOverUntil(successor_));
}

bool Handover::Delays(NodeId successor, Callback<void()> done) {
  const Instant now = replica_.Now();
  if (!replica_.is_handing_over) gives_up_at_ = now + kHandoverMax;
  successor_ = successor;
  replica_.is_handing_over = now < WaitsUntil();
  done_ = replica_.is_handing_over ? std::move(done) : nullptr;
  LOG_IF(WARNING, now >= gives_up_at_)
      << replica_.id << " changes its leader although node " << successor
      << " has not caught up in time; records acknowledged with acks=1 may be lost";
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

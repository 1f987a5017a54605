// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/handover.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace weir::partition {
namespace {

// It gives up when no follower gets anything for this long. The partition takes no writes
// meanwhile.
constexpr Duration kHandoverPatience = std::chrono::seconds(5);
// A follower that is not to lead goes on to the next leader after this time, so that it follows
// that one if a second change elects it. The leader waits longer, in case it hears of that change
// later.
constexpr Duration kBystanderStays = std::chrono::seconds(1);
constexpr Duration kBystandersAwaited = 2 * kBystanderStays;
constexpr Duration kSlowHandover = std::chrono::seconds(3);

}  // namespace

// Partitions share a stream, so one of them may get nothing for long while its follower is busy.
// Only the leader knows whose turn it is, and a follower waits for its word as long as the stream
// lives.
int64_t Handover::Progress() const {
  if (!replica_.rules->leads()) return following_.ReceivedCount();
  return replica_.rules->HandoverProgress(target_.successors) +
         feeds_.QueueProgress(target_.successors);
}

Instant Handover::WaitsUntil() {
  if (target_.isr.empty() || replica_.failure || replica_.is_closing) return {};
  // A follower that reopens its log goes on following afterwards.
  if (replica_.is_opening) return gives_up_at_;
  if (!replica_.rules || !replica_.stands()) return {};
  const Instant now = replica_.Now();
  const int64_t progress = Progress();
  if (std::exchange(progress_, progress) < progress) {
    gives_up_at_ = now + kHandoverPatience;
    if (replica_.is_handing_over && now >= next_reminder_at_) {
      // It tells the followers that have everything that the others are still catching up.
      next_reminder_at_ = now + replica::kAcksWantedEvery;
      feeds_.AskForAcks();
    }
  }
  Instant until = replica_.rules->HandsOverUntil(target_.isr);
  if (replica_.rules->leads()) {
    until = std::max(std::min(until, began_at_ + kBystandersAwaited),
                     replica_.rules->HandsOverUntil(target_.successors));
  } else if (!target_.successors.contains(replica_.self)) {
    until = std::min(until, began_at_ + kBystanderStays);
  }
  return std::min(gives_up_at_, until);
}

bool Handover::is_slow() const {
  return is_under_way() && replica_.Now() - began_at_ >= kSlowHandover;
}

bool Handover::Delays(Target target, Callback<void()> done) {
  const Instant now = replica_.Now();
  const bool was_under_way = replica_.is_handing_over;
  if (!was_under_way) began_at_ = now;
  if (!std::ranges::includes(target_.successors, target.successors)) {
    gives_up_at_ = now + kHandoverPatience;
  }
  target_ = std::move(target);
  replica_.is_handing_over = now < WaitsUntil();
  done_ = replica_.is_handing_over ? std::move(done) : nullptr;
  if (!replica_.is_handing_over) target_ = Target();
  LOG_IF(WARNING, was_under_way && now >= gives_up_at_)
      << replica_.id << " changes its leader although the next one has stopped catching up, so "
      << "records acknowledged with acks=1 may be lost";
  Review();
  return replica_.is_handing_over;
}

void Handover::Review() {
  if (!done_) return;
  const Instant until = WaitsUntil();
  const Instant now = replica_.Now();
  // The progress of other partitions causes no call.
  if (now < until) return replica_.look_at(std::min(until, now + replica::kAcksWantedEvery));
  replica_.host.strand.Post(lifetime_.Bind([this] {
    if (done_) std::exchange(done_, nullptr)();
  }));
}

}  // namespace weir::partition

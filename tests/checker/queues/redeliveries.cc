// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/queues/redeliveries.h"

#include <algorithm>
#include <cmath>
#include <optional>

namespace weir::checker {
namespace {

using share::AckType;

// The fastest clock of tests/sim/faults.cc measures 100 ms in a little over 95.
constexpr int kShortestLockPercent = 95;

bool IsConfirmed(const Acknowledgement& ack) {
  return ack.outcome == Acknowledgement::Outcome::kConfirmed;
}

bool ShareOneEpoch(const ShareExchange& a, const ShareExchange& b) {
  return std::min(a.epoch_min, b.epoch_min) == std::max(a.epoch_max, b.epoch_max);
}

Duration BackoffAfter(int16_t count, const metadata::RetryBackoff& backoff) {
  const auto grown = backoff.first * std::pow(backoff.factor, count - 1);
  return grown < backoff.max ? std::chrono::duration_cast<Duration>(grown) : backoff.max;
}

// The acknowledgement of `first` that the leader of `second` had to know of, if any. A renewal is
// not stored, so even a deposed leader confirms it.
const Acknowledgement* BindingAck(const ShareDelivery& first, const ShareDelivery& second) {
  if (first.acknowledgements.empty()) return nullptr;
  const Acknowledgement& last = first.acknowledgements.back();
  if (!IsConfirmed(last) || last.type == AckType::kRenew) return nullptr;
  const bool binds = second.fetch.sent >= last.exchange.received ||
                     second.fetch.epoch_min >= last.exchange.epoch_max;
  return binds ? &last : nullptr;
}

// The earliest time at which a leader that stayed in office can have ended the lock.
Instant LockedUntil(const QueueHistory& history, const ShareDelivery& delivery) {
  Instant locked_at = delivery.fetch.sent;
  Instant given_up_at = history.sessions_alive_at.at(delivery.session);
  for (const Acknowledgement& ack : delivery.acknowledgements) {
    if (ack.type != AckType::kRenew) {
      given_up_at = std::min(given_up_at, ack.exchange.sent);
    } else if (IsConfirmed(ack)) {
      locked_at = ack.exchange.sent;
    }
  }
  const Duration lock = history.config.lock_duration * kShortestLockPercent / 100;
  return std::min(given_up_at, locked_at + lock);
}

// `second` was requested after `first` was received.
void CheckPair(const QueueHistory& history, const ShareDelivery& first, const ShareDelivery& second,
               Findings& findings) {
  const Acknowledgement* ack = BindingAck(first, second);
  if (ack == nullptr && !ShareOneEpoch(first.fetch, second.fetch)) return;
  const Instant held_until = ack != nullptr ? ack->exchange.sent : LockedUntil(history, first);
  const Duration backoff = BackoffAfter(first.count, history.config.backoff);
  const Instant received = second.fetch.received;
  auto report = [&](Checker by, const auto&... what) {
    findings.Add(by, NameOfRecord(history, first.partition, first.offset), " is delivered at ",
                 first.fetch.received, " and again at ", received, ", ", what...);
  };
  if (received < held_until) {
    report(Checker::kLocks, "while the first member holds it until ", held_until);
  } else if (ack != nullptr && Finishes(*ack, first, history.config)) {
    report(Checker::kDeliveries, "after its end was confirmed at ", ack->exchange.received);
  } else if (second.count <= first.count) {
    report(Checker::kDeliveries, "with the delivery counts ", first.count, " and ", second.count);
  } else if (received + second.clock_skew + kDueTimeRounding < held_until + backoff) {
    report(Checker::kDelays, "during its backoff until ", held_until + backoff);
  }
}

}  // namespace

bool Follows(const ShareExchange& later, const ShareExchange& earlier) {
  return later.sent >= earlier.received && later.epoch_min >= earlier.epoch_max;
}

bool Finishes(const Acknowledgement& ack, const ShareDelivery& delivery,
              const metadata::ShareGroupConfig& config) {
  if (ack.type == AckType::kRelease) return delivery.count >= config.delivery_limit;
  return ack.type != AckType::kRenew;
}

std::string NameOfRecord(const QueueHistory& history, const PartitionId& partition, Offset offset) {
  return history.topic + '/' + std::to_string(partition.index.value()) + '@' +
         std::to_string(offset.value());
}

void CheckRedeliveries(const QueueHistory& history, const RecordDeliveries& deliveries,
                       Findings& findings) {
  int confirmed_ends = 0;
  for (const ShareDelivery* first : deliveries) {
    for (const ShareDelivery* second : deliveries) {
      if (second->fetch.sent < first->fetch.received) continue;
      CheckPair(history, *first, *second, findings);
    }
    for (const Acknowledgement& ack : first->acknowledgements) {
      if (!IsConfirmed(ack) || !Finishes(ack, *first, history.config)) continue;
      if (++confirmed_ends != 2) continue;
      findings.Add(Checker::kLocks, NameOfRecord(history, first->partition, first->offset),
                   " is finished by two members, and both have a confirmation");
    }
  }
}

}  // namespace weir::checker

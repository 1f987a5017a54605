// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/memory/waiting_room.h"

#include <glog/logging.h>

#include <utility>

namespace weir::broker {

WaitingRoom::WaitingRoom(host::Strand& strand, int64_t bytes, int64_t part_of_free,
                         std::function<void()> served)
    : strand_(strand),
      room_(bytes, part_of_free),
      served_(std::move(served)),
      serve_soon_(strand, [this] { ServeLine(); }) {}

WaitingRoom::~WaitingRoom() {
  for (auto& [ticket, waiter] : waiting_) strand_.Cancel(waiter.timer);
}

void WaitingRoom::GiveBack(const PartitionId& partition, int64_t bytes) {
  room_.GiveBack(partition, bytes);
  ServeLineSoon();
}

WaitingRoom::Ticket WaitingRoom::Wait(const PartitionId& partition, int64_t bytes, Instant until,
                                      Called called) {
  const Ticket ticket = room_.Wait(partition, bytes);
  Waiter& waiter = waiting_.emplace(ticket, Waiter{std::move(called)}).first->second;
  if (until != Instant::Never()) {
    waiter.timer = strand_.RunAt(until, lifetime_.Bind([this, ticket] { Expire(ticket); }));
  }
  return ticket;
}

void WaitingRoom::Leave(Ticket ticket) {
  auto waiter = waiting_.extract(ticket);
  if (waiter.empty()) return;
  strand_.Cancel(waiter.mapped().timer);
  room_.Leave(ticket);
  ServeLineSoon();
}

void WaitingRoom::ExpireStalled(Instant now, Duration patience) {
  for (Ticket ticket : room_.Stalled(now, patience)) {
    // One that is called may make others leave.
    auto waiter = waiting_.find(ticket);
    if (waiter == waiting_.end()) continue;
    strand_.Cancel(waiter->second.timer);
    Expire(ticket);
  }
}

void WaitingRoom::Expire(Ticket ticket) {
  auto waiter = waiting_.extract(ticket);
  CHECK(!waiter.empty()) << "its timer is cancelled when it waits no more";
  room_.Leave(ticket);
  ServeLineSoon();
  waiter.mapped().called(false);
}

void WaitingRoom::ServeLineSoon() {
  if (!waiting_.empty()) serve_soon_.Ask();
}

void WaitingRoom::ServeLine() {
  while (auto ticket = room_.Next()) {
    auto next = waiting_.extract(*ticket);
    strand_.Cancel(next.mapped().timer);
    next.mapped().called(true);
  }
  served_();
}

}  // namespace weir::broker

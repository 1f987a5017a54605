// SPDX-License-Identifier: Apache-2.0
#include "storage/journal/remote/ticket_map.h"

#include <glog/logging.h>

#include <algorithm>
#include <iterator>

namespace weir::journal {

void TicketMap::Add(Ticket ticket) {
  Run& last = runs_.back();
  CHECK_GE(ticket, last.journal + last.length);
  if (ticket == last.journal + last.length) {
    ++last.length;
  } else {
    runs_.push_back({last.remote + last.length, ticket, 1});
  }
}

void TicketMap::Release(Ticket released) {
  while (runs_.size() > 1 && runs_[1].journal <= released) runs_.pop_front();
}

Ticket TicketMap::Translate(Ticket ticket, Ticket Run::* from, Ticket Run::* to) const {
  const auto after = std::ranges::upper_bound(runs_, ticket, {}, from);
  if (after == runs_.begin()) return Ticket(0);
  const Run& run = *std::prev(after);
  return run.*to + std::min(ticket - run.*from, run.length - 1);
}

}  // namespace weir::journal

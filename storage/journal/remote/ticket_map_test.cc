// SPDX-License-Identifier: Apache-2.0
#include "storage/journal/remote/ticket_map.h"

#include <gtest/gtest.h>

#include <cstdint>

namespace weir::journal {
namespace {

// The remote tickets 11 to 15.
TicketMap WithFiveRecords() {
  TicketMap map(Ticket(10));
  for (const uint64_t ticket : {14, 15, 20, 21, 30}) map.Add(Ticket(ticket));
  return map;
}

TEST(TicketMap, TranslatesInBothDirections) {
  const TicketMap map = WithFiveRecords();
  Ticket remote(10);
  for (const uint64_t ticket : {10, 14, 15, 20, 21, 30}) {
    EXPECT_EQ(map.ToJournal(remote), Ticket(ticket));
    EXPECT_EQ(map.ToRemote(Ticket(ticket)), remote);
    ++remote;
  }
}

TEST(TicketMap, RoundsAnotherShardsTicketDown) {
  const TicketMap map = WithFiveRecords();
  EXPECT_EQ(map.ToRemote(Ticket(19)), Ticket(12));
  EXPECT_EQ(map.ToRemote(Ticket(99)), Ticket(15));
}

TEST(TicketMap, DropsOnlyReleasedRecords) {
  TicketMap map = WithFiveRecords();
  map.Release(Ticket(20));
  EXPECT_EQ(map.runs(), 2U);
  EXPECT_EQ(map.ToJournal(Ticket(12)), Ticket(0));
  EXPECT_EQ(map.ToJournal(Ticket(14)), Ticket(21));
  map.Release(Ticket(99));
  map.Add(Ticket(100));
  EXPECT_EQ(map.ToRemote(Ticket(100)), Ticket(16));
}

}  // namespace
}  // namespace weir::journal

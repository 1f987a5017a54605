// SPDX-License-Identifier: Apache-2.0
// When a share group may deliver a record again. Pure.
//
// A failover forgets locks, but nothing that was confirmed. So a lock binds the deliveries of its
// own leader epoch. A confirmed acknowledgement binds those of its own and later epochs, and every
// fetch that is sent after the confirmation, even to a deposed leader.
#pragma once

#include <vector>

#include "tests/checker/findings.h"
#include "tests/checker/queues/queue_history.h"

namespace weir::checker {

// Of one record, between two offset resets.
using RecordDeliveries = std::vector<const ShareDelivery*>;

// `later` was sent after `earlier` was answered, and not to a leader that `earlier`'s has replaced.
bool Follows(const ShareExchange& later, const ShareExchange& earlier);

// Whether `ack` ends the record's deliveries, if it takes effect.
bool Finishes(const Acknowledgement& ack, const ShareDelivery& delivery,
              const metadata::ShareGroupConfig& config);

// "jobs/2@17".
std::string NameOfRecord(const QueueHistory& history, const PartitionId& partition, Offset offset);

// Due times are whole milliseconds, on both sides.
inline constexpr Duration kDueTimeRounding = std::chrono::milliseconds(2);

void CheckRedeliveries(const QueueHistory& history, const RecordDeliveries& deliveries,
                       Findings& findings);

}  // namespace weir::checker

// SPDX-License-Identifier: Apache-2.0
// How many of a queue's dead letters no redrive has sent back. That is the lag of the group that
// stores the redrive's position. On the strand of the peers.
#pragma once

#include <string>
#include <string_view>

#include "common/host/task.h"
#include "proto/admin/queues.pb.h"
#include "storage/coordinator/peers.h"

namespace weir::queues {

// `peers` and `queue` outlive the task.
host::Task<void> AddWaitingDeadLetters(coordinator::Peers* peers, std::string group,
                                       std::string dead_letter_topic, admin::v1::Queue* queue);

void MarkDeadLettersUnknown(std::string_view reason, admin::v1::Queue& queue);

}  // namespace weir::queues

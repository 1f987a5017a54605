// SPDX-License-Identifier: Apache-2.0
// The applications on both sides of a queue. They write all that they send and receive into the
// history of their stage, which outlives them.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "tests/workload/queues/queue_stage.h"

namespace weir::workload {

// Consumers release a record whose value ends like this every time.
inline constexpr std::string_view kPoisonSuffix = "-poison";

// Writes batches in any compression, with keys and headers, and delays some records. With a
// transactional id it commits and aborts transactions.
std::unique_ptr<Actor> MakeQueueProducer(QueueStage& stage, coordinated::Topic topic,
                                         std::optional<std::string> transactional_id);

// A share consumer that accepts, releases, rejects, renews, and outlasts its locks.
std::unique_ptr<Actor> MakeQueueConsumer(QueueStage& stage);

}  // namespace weir::workload

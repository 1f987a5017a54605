// SPDX-License-Identifier: Apache-2.0
// A mirror copies records at once, and their schemas in rounds. One strand.
#pragma once

#include "common/host/task.h"
#include "storage/coordinator/peers.h"

namespace weir::route {

// False if the topic's mirror may yet copy a schema that its source had `age` ago.
host::Task<bool> HasSchemasAsOf(coordinator::Peers* peers, TopicId topic, Duration age);

}  // namespace weir::route

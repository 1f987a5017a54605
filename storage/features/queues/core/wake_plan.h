// SPDX-License-Identifier: Apache-2.0
// Finds the share partitions that have work to do although no consumer may ask for them. Pure.
#pragma once

#include <map>

#include "common/metadata/image.h"
#include "proto/node/node_queues.pb.h"
#include "storage/coordinator/group/state.h"

namespace weir::queues {

using WakePlan = std::map<NodeId, node::v1::WakeSharePartitionsRequest>;

// Adds to the request for each leader, up to a bound:
// - the partitions that a group has not begun, in a topic that it reads. It would skip what is
//   produced to them before their first fetch, and a backup would have no offset for them.
// - those that may have dead letters to write, and that their current leader has not loaded.
// A load changes the stored state so that the partition is not found again.
void PlanWakes(const metadata::Image& image, const coordinator::share::State& groups,
               WakePlan& plan);

}  // namespace weir::queues

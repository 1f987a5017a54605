// SPDX-License-Identifier: Apache-2.0
// Takes copies of what a node's shards have counted, each on its own strand, at any time of the
// node's life. The shards outlive what is under way.
#pragma once

#include <vector>

#include "common/host/task.h"
#include "common/telemetry/sheet.h"
#include "storage/metrics/tally.h"
#include "storage/shard/shard.h"

namespace weir::storage {

// On the strand of `host`, which is the first shard's.
host::Task<telemetry::Reading> Scrape(host::Host host, std::vector<Shard*> shards,
                                      metrics::Standing standing);

// weir.node.v1.Load, on the strand of `host`.
host::Methods LoadMethods(host::Host host, NodeId self, std::vector<Shard*> shards);

}  // namespace weir::storage

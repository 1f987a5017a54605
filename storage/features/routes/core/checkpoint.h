// SPDX-License-Identifier: Apache-2.0
// What the leaders of one source partition must agree on, so that all of them send a record to the
// same target partition under the same producer id (docs/design/routes.md). Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/metadata/image.h"
#include "common/metadata/route.h"
#include "proto/node/routing.pb.h"

namespace weir::route {

using Checkpoint = node::v1::RouteCheckpoint;
using Counts = node::v1::RouteCounts;

// A target topic as the metadata has it.
struct Target {
  TopicId id;
  int32_t partition_count = 0;
  bool operator==(const Target&) const = default;
};

// Empty while one of them does not exist.
std::vector<Target> FindTargets(const metadata::Image& image,
                                const std::vector<std::string>& names);

void AddCounts(const Counts& more, Counts& sum);

// How the route begins in this partition.
Checkpoint FirstCheckpoint(const metadata::Route& route, const PartitionId& source);

// Whether a new route that starts at its position would choose the same target partitions.
bool CanBeInherited(Checkpoint checkpoint, const metadata::Route& route,
                    std::span<const Target> targets);

// For a source that has lost routed records. Targets would take the new records at those offsets
// for duplicates, so they come from another producer.
void StartGeneration(Checkpoint& checkpoint, Offset position);

ProducerId ProducerOf(LogIndex route_created_in, const PartitionId& source,
                      const Checkpoint& checkpoint);

// Records how the targets have changed. New partitions are used from `log_end` on, which no earlier
// leader has reached. Returns whether the checkpoint must be stored before anything more is sent.
bool UpdateLayouts(Checkpoint& checkpoint, std::span<const Target> targets, Offset log_end);

// Lets a route with patterns of the first version read all JSON from `log_end` on, which no earlier
// leader has reached. Returns whether the checkpoint must be stored before anything more is sent.
bool AcceptAllJson(Checkpoint& checkpoint, Offset log_end);

// The route is held at a record that may mean several schemas, so the first context that the source
// names begins there. Call FollowSchemaContext next. Returns whether the checkpoint has changed.
bool NameSchemaContext(Checkpoint& checkpoint, const std::string& context, Offset held);

// Lets the route decode in `context` from `log_end` on, once `position` has come that far. Returns
// whether the checkpoint must be stored before anything more is sent.
bool FollowSchemaContext(Checkpoint& checkpoint, const std::string& context, Offset position,
                         Offset log_end);

// Also drops the partition counts that hold only below `position`.
void SetPosition(Checkpoint& checkpoint, Offset position, const Counts& counts);

int32_t PartitionCountAt(const Checkpoint::Layout& layout, Offset offset);

}  // namespace weir::route

// SPDX-License-Identifier: Apache-2.0
// The checkpoints of routes, as records of `__consumer_offsets` that belong to no group. The
// coordinator does not read a checkpoint: it only replaces one version with the next. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/collections/persistent_map.h"
#include "common/metadata/image.h"
#include "storage/coordinator/core/record.h"

namespace weir::coordinator::routing {

struct Checkpoint {
  // From 1. 0: none is stored.
  int64_t version = 0;
  // Of an image that has the route and its source. An older image cannot say that they are deleted.
  LogIndex metadata_index;
  std::string progress;
  bool operator==(const Checkpoint&) const = default;
};

// By the keys of their records.
using State = PersistentMap<std::string, Checkpoint>;

// Stores `proposed` if its version is the next one. The outcome is what is stored afterwards, so a
// proposal of version 0 only reads.
struct SwapCheckpoint {
  using Outcome = Checkpoint;
  std::string route;
  LogIndex route_created_in;
  PartitionId source;
  Checkpoint proposed;
};

// Records of other types change nothing.
void ApplyRecord(State& state, std::string_view key, std::optional<std::string_view> value);

struct Swapped {
  Checkpoint stored;
  std::optional<Record> record;
};
Swapped Swap(const State& state, const SwapCheckpoint& command);

// For the checkpoints whose route or source topic is deleted, up to a batch of them.
std::vector<Record> Tombstones(const State& state, const metadata::Image& image);

}  // namespace weir::coordinator::routing

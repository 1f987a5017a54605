// SPDX-License-Identifier: Apache-2.0
// A route: rules that copy matching records of one topic to others. Only `is_paused`, `skips` and
// `owner` ever change, so every leader of a source partition selects the same records.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"

namespace weir::metadata {

struct RouteRule {
  // An event pattern, as JSON.
  std::string pattern;
  std::string target;
  bool operator==(const RouteRule&) const = default;
};

// The identity with whose rights a route reads and writes.
struct RouteOwner {
  std::string principal;
  std::vector<std::string> groups;
  std::string host;
  // Tells a password user from a later one of the same name. 0 for other kinds of login.
  LogIndex user_created_at;
  bool operator==(const RouteOwner&) const = default;
};

// An operator's permission to leave out the records of a source partition that cannot be copied.
struct RouteSkip {
  PartitionId source;
  // It covers the records below this offset that were written in this leader epoch or before. An
  // unclean election can put other records at the same offsets.
  Offset end;
  LeaderEpoch leader_epoch;
  bool operator==(const RouteSkip&) const = default;
};

struct Route {
  std::string name;
  // The entry that created it, which tells it from an earlier route of the same name.
  LogIndex created_in;
  WallTime created_at;
  std::string source;
  // Where it begins in each partition of the source that had this id. It reads any other partition
  // from its start.
  TopicId source_id;
  std::vector<Offset> start_offsets;
  // The leader epochs in which the source had reached them. Empty: unknown.
  std::vector<LeaderEpoch> start_epochs = {};
  std::vector<RouteRule> rules;
  // For records whose value is not JSON. Empty: they are only counted.
  std::string invalid_target;
  RouteOwner owner;
  bool is_paused = false;
  // What its patterns mean, as a pattern::Version.
  int32_t pattern_version = 1;
  // Invariant: at most one for each partition, ascending.
  std::vector<RouteSkip> skips = {};
  // Of a restored route, by source partition: the producer under which the targets know how far its
  // predecessor had come, or kNoProducer. They hold while the targets have this many partitions.
  std::vector<ProducerId> inherited_producers = {};
  int32_t inherited_target_partitions = 0;
  bool operator==(const Route&) const = default;
};

}  // namespace weir::metadata

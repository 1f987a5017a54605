// SPDX-License-Identifier: Apache-2.0
// A route: rules that copy matching records of one topic to others. Only `is_paused` ever changes,
// so every leader of a source partition derives the same output from the same records.
#pragma once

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
  std::vector<RouteRule> rules;
  // For records whose value is not JSON. Empty: they are only counted.
  std::string invalid_target;
  RouteOwner owner;
  bool is_paused = false;
  bool operator==(const Route&) const = default;
};

}  // namespace weir::metadata

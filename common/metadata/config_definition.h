// SPDX-License-Identifier: Apache-2.0
// What a config is: its name, default, range and meaning; and its values, as text and read. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/security/host_pattern.h"

namespace weir::metadata {

// Of a key or a value, and of a list of replicas; more of them than that are "*".
inline constexpr size_t kConfigWordBytesMax = 255;
inline constexpr size_t kConfigListBytesMax = size_t{256} << 10;

struct ConfigDefinition {
  enum class Kind {
    kNumber,
    kRatio,
    kBool,
    kOneOf,
    kListOf,
    kReplicas,
    kText,
    kOffsetReset,
    kRacks,
    kNetworkRacks
  };

  std::string_view key;
  std::string_view default_value;
  Kind kind = Kind::kNumber;
  // Of a number or a ratio, both included.
  int64_t min = 0;
  int64_t max = 0;
  // Of a choice or a list.
  std::vector<std::string_view> choices;
  // What it means, its unit and range.
  std::string_view description;
  // It holds for every node, and is set for the cluster alone.
  bool is_of_cluster = false;
  // It is taken and kept for Kafka's tools, which set it, and changes nothing.
  bool is_ignored = false;
  // A node may have a value of its own, which then holds there.
  bool is_of_node = false;
  // It is shown, and never set.
  bool is_fixed = false;

  bool is_list() const {
    return kind == Kind::kListOf || kind == Kind::kReplicas || kind == Kind::kRacks ||
           kind == Kind::kNetworkRacks;
  }
};

// Replicas whose copying is throttled while they are not in sync.
struct ThrottledReplicas {
  bool all = false;
  std::set<std::pair<PartitionIndex, NodeId>> named;

  bool Has(PartitionIndex partition, NodeId node) const {
    return all || named.contains({partition, node});
  }
  bool operator==(const ThrottledReplicas&) const = default;
};

struct NetworkRack {
  security::HostPattern network;
  std::string rack;
};

// INVALID_CONFIG, in words about `what`, for a value that is too long or out of range.
Answer<void> ValidateValue(const ConfigDefinition& definition, const std::string& what,
                           std::string_view value);

// Blanks around a value mean nothing; nothing is returned for what is no such value.
std::optional<int64_t> ParseNumber(std::string_view value);
std::optional<double> ParseRatio(std::string_view value);
std::optional<bool> ParseBool(std::string_view value);
// The age in "by_duration:PT1H", which is an ISO 8601 duration of days at most.
std::optional<Duration> ParseByDuration(std::string_view value);
std::optional<ThrottledReplicas> ParseReplicas(std::string_view value);
// The longest prefix comes first.
std::optional<std::vector<NetworkRack>> ParseNetworkRacks(std::string_view value);
// Nothing between the commas is an item too, and known to nobody; an empty text is an empty list.
std::vector<std::string_view> ParseList(std::string_view value);

// A list with more items, each of them once, and one without some.
std::string WithItems(std::string_view list, std::string_view items);
std::string WithoutItems(std::string_view list, std::string_view items);

}  // namespace weir::metadata

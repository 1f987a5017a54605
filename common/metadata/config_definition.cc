// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/config_definition.h"

#include <glog/logging.h>

#include <algorithm>
#include <charconv>
#include <limits>

#include <functional>
#include <map>
#include "common/base/excerpt.h"
#include "common/base/strings.h"

namespace weir::metadata {
namespace {

using Definition = ConfigDefinition;
using Kind = Definition::Kind;

constexpr int64_t kMaxInt = std::numeric_limits<int32_t>::max();
constexpr int64_t kMaxLong = std::numeric_limits<int64_t>::max();
// What a refusal quotes of a value.
constexpr size_t kQuotedMax = 100;

// What would have been right.
std::string RangeOf(const Definition& definition) {
  switch (definition.kind) {
    case Kind::kNumber:
      if (definition.max == kMaxLong) {
        return "a whole number of at least " + std::to_string(definition.min);
      }
      return "a whole number from " + std::to_string(definition.min) + " to " +
             std::to_string(definition.max);
    case Kind::kRatio:
      return "a number from " + std::to_string(definition.min) + " to " +
             std::to_string(definition.max);
    case Kind::kBool:
      return "true or false";
    case Kind::kOneOf:
      return "one of " + Joined(definition.choices, ", ") +
             (definition.choices.back().empty() ? "or empty" : "");
    case Kind::kListOf:
      return "a list, with commas and each at most once, of " + Joined(definition.choices, ", ") +
             "; or empty";
    case Kind::kReplicas:
      return "\"*\", or a list of partition:node, as in 0:1,0:2; or empty";
    case Kind::kRacks:
      return "a list of racks, with commas, as in zone-a,zone-b; or empty";
    case Kind::kNetworkRacks:
      return "a list of network=rack, with each network once, as in "
             "10.0.0.0/20=zone-a,10.0.16.0/20=zone-b; or empty";
    case Kind::kText:
      return "any text";
    case Kind::kOffsetReset:
      return "latest, earliest, or by_duration: with an ISO 8601 duration, as in by_duration:PT1H";
  }
  CHECK(false) << "a kind of config without a range";
  std::unreachable();
}

bool IsInRange(const Definition& definition, std::string_view value) {
  auto is_choice = [&](std::string_view text) {
    return std::ranges::count(definition.choices, text) > 0;
  };
  switch (definition.kind) {
    case Kind::kNumber: {
      auto number = ParseNumber(value);
      return number && *number >= definition.min && *number <= definition.max;
    }
    case Kind::kRatio: {
      // Also false for what is no number at all, which nothing is less than.
      auto ratio = ParseRatio(value);
      return ratio && *ratio >= static_cast<double>(definition.min) &&
             *ratio <= static_cast<double>(definition.max);
    }
    case Kind::kBool:
      return ParseBool(value).has_value();
    case Kind::kOneOf:
      return is_choice(Trimmed(value));
    case Kind::kListOf: {
      auto items = ParseList(value);
      if (!std::ranges::all_of(items, is_choice)) return false;
      std::ranges::sort(items);
      return std::ranges::adjacent_find(items) == items.end();
    }
    case Kind::kReplicas:
      return ParseReplicas(value).has_value();
    case Kind::kRacks:
      return std::ranges::count(ParseList(value), "") == 0;
    case Kind::kNetworkRacks:
      return ParseNetworkRacks(value).has_value();
    case Kind::kText:
      return true;
    case Kind::kOffsetReset:
      return Trimmed(value) == "latest" || Trimmed(value) == "earliest" || ParseByDuration(value);
  }
  CHECK(false) << "a kind of config that is not checked";
  std::unreachable();
}

}  // namespace

Answer<void> ValidateValue(const Definition& definition, const std::string& what,
                           std::string_view value) {
  const size_t bytes_max =
      definition.kind == Kind::kReplicas || definition.kind == Kind::kNetworkRacks
          ? kConfigListBytesMax
          : kConfigWordBytesMax;
  if (value.size() > bytes_max) {
    return Refuse(ErrorCode::kInvalidConfig, "a value of " + what + " has at most " +
                                                 std::to_string(bytes_max) + " bytes, not " +
                                                 std::to_string(value.size()) + ": it is " +
                                                 RangeOf(definition));
  }
  if (!IsInRange(definition, value)) {
    return Refuse(ErrorCode::kInvalidConfig, what + " cannot be \"" + Excerpt(value, kQuotedMax) +
                                                 "\": it is " + RangeOf(definition));
  }
  return {};
}

std::optional<int64_t> ParseNumber(std::string_view value) {
  std::string_view text = Trimmed(value);
  int64_t number = 0;
  auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

std::optional<double> ParseRatio(std::string_view value) {
  std::string_view text = Trimmed(value);
  double ratio = 0;
  auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), ratio);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return ratio;
}

std::optional<Duration> ParseByDuration(std::string_view value) {
  constexpr std::string_view kPrefix = "by_duration:";
  std::string text(Trimmed(value));
  if (!text.starts_with(kPrefix)) return std::nullopt;
  text.erase(0, kPrefix.size());
  text = UpperCase(text);
  std::string_view rest = text;
  double seconds = 0;
  // Each of these takes its part from the front, if that is next.
  const auto take = [&](char letter) {
    if (!rest.starts_with(letter)) return false;
    rest.remove_prefix(1);
    return true;
  };
  const auto take_amount = [&](char unit, double unit_seconds) {
    const size_t end = rest.find_first_not_of("0123456789.");
    if (end == std::string_view::npos || rest[end] != unit) return;
    if (const auto amount = ParseRatio(rest.substr(0, end))) {
      seconds += *amount * unit_seconds;
      rest.remove_prefix(end + 1);
    }
  };
  if (!take('P') || text.ends_with('P') || text.ends_with('T')) return std::nullopt;
  take_amount('D', 24 * 3600);
  if (take('T')) {
    take_amount('H', 3600);
    take_amount('M', 60);
    take_amount('S', 1);
  }
  constexpr double kCenturySeconds = 100.0 * 365 * 24 * 3600;
  if (!rest.empty() || seconds > kCenturySeconds) return std::nullopt;
  return std::chrono::duration_cast<Duration>(std::chrono::duration<double>(seconds));
}

// In any case, as Kafka reads them.
std::optional<bool> ParseBool(std::string_view value) {
  const std::string lower = LowerCase(Trimmed(value));
  if (lower == "true") return true;
  if (lower == "false") return false;
  return std::nullopt;
}

std::vector<std::string_view> ParseList(std::string_view value) {
  std::vector<std::string_view> items = SplitAt(Trimmed(value), ',');
  for (std::string_view& item : items) item = Trimmed(item);
  return items;
}

std::optional<ThrottledReplicas> ParseReplicas(std::string_view value) {
  ThrottledReplicas replicas;
  if (Trimmed(value) == "*") {
    replicas.all = true;
    return replicas;
  }
  for (std::string_view item : ParseList(value)) {
    const size_t colon = item.find(':');
    if (colon == std::string_view::npos) return std::nullopt;
    auto partition = ParseNumber(item.substr(0, colon));
    auto node = ParseNumber(item.substr(colon + 1));
    auto fits = [](std::optional<int64_t> number) {
      return number && *number >= 0 && *number <= kMaxInt;
    };
    if (!fits(partition) || !fits(node)) return std::nullopt;
    replicas.named.emplace(PartitionIndex(static_cast<int32_t>(*partition)),
                           NodeId(static_cast<int32_t>(*node)));
  }
  return replicas;
}

std::optional<std::vector<NetworkRack>> ParseNetworkRacks(std::string_view value) {
  using security::HostPattern;
  std::map<HostPattern, std::string_view, std::greater<>> racks;
  for (const std::string_view item : ParseList(value)) {
    const size_t equals = item.find('=');
    if (equals == std::string_view::npos) return std::nullopt;
    const auto network = HostPattern::Parse(Trimmed(item.substr(0, equals)));
    const std::string_view rack = Trimmed(item.substr(equals + 1));
    if (!network || network->kind < HostPattern::Kind::kIpv4 || rack.empty() || rack.contains('='))
      return std::nullopt;
    if (!racks.emplace(*network, rack).second) return std::nullopt;
  }
  std::vector<NetworkRack> sorted;
  for (const auto& [network, rack] : racks) sorted.push_back({network, std::string(rack)});
  return sorted;
}

std::string WithItems(std::string_view list, std::string_view items) {
  std::vector<std::string_view> all = ParseList(list);
  for (std::string_view item : ParseList(items)) {
    if (std::ranges::count(all, item) == 0) all.push_back(item);
  }
  return std::string(TrimmedLeft(Joined(all, ","), ","));
}

std::string WithoutItems(std::string_view list, std::string_view items) {
  std::vector<std::string_view> left = ParseList(list);
  const std::vector<std::string_view> gone = ParseList(items);
  std::erase_if(left, [&](std::string_view item) { return std::ranges::count(gone, item) > 0; });
  return std::string(TrimmedLeft(Joined(left, ","), ","));
}

}  // namespace weir::metadata

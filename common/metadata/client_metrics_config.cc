// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/client_metrics_config.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "common/base/excerpt.h"
#include "common/base/strings.h"

namespace weir::metadata {
namespace {

constexpr std::string_view kInterval = "interval.ms";
constexpr std::string_view kMatch = "match";
constexpr std::string_view kMetrics = "metrics";

// Every telemetry request is matched against each.
constexpr size_t kSubscriptionsMax = 100;
constexpr size_t kListBytesMax = 4096;
constexpr int64_t kPatternMemoryMax = 256 << 10;

using Trait = std::string ClientTraits::*;
constexpr std::array<std::pair<std::string_view, Trait>, 6> kSelectors = {{
    {"client_id", &ClientTraits::client_id},
    {"client_instance_id", &ClientTraits::instance_id},
    {"client_software_name", &ClientTraits::software_name},
    {"client_software_version", &ClientTraits::software_version},
    {"client_source_address", &ClientTraits::source_address},
    {"client_source_port", &ClientTraits::source_port},
}};
using Selection = std::vector<std::pair<Trait, std::shared_ptr<const RE2>>>;

std::unexpected<Refusal> RefuseMatch(std::string_view item, const std::string& why) {
  return Refuse(ErrorCode::kInvalidConfig,
                "match cannot have \"" + Excerpt(item, kConfigWordBytesMax) + "\": " + why);
}

Answer<Selection> ParseMatch(std::string_view value) {
  RE2::Options options(RE2::Quiet);
  options.set_max_mem(kPatternMemoryMax);
  Selection selection;
  for (const std::string_view item : ParseList(value)) {
    const size_t equals = item.find('=');
    const auto selector = std::ranges::find(kSelectors, Trimmed(item.substr(0, equals)),
                                            [](const auto& each) { return each.first; });
    if (equals == std::string_view::npos || selector == kSelectors.end()) {
      std::string names;
      for (const auto& [name, trait] : kSelectors) names += " " + std::string(name);
      return RefuseMatch(item, "write SELECTOR=REGEX, with one of the selectors" + names);
    }
    if (std::ranges::count(selection, selector->second, &Selection::value_type::first) > 0) {
      return RefuseMatch(item, "name each selector once, and write alternatives as a|b");
    }
    auto pattern =
        std::make_shared<const RE2>(std::string(Trimmed(item.substr(equals + 1))), options);
    if (!pattern->ok()) {
      return RefuseMatch(item, "it is not a regular expression in RE2's syntax: " +
                                   Excerpt(pattern->error(), kConfigWordBytesMax));
    }
    selection.emplace_back(selector->second, std::move(pattern));
  }
  return selection;
}

}  // namespace

std::span<const ConfigDefinition> ClientMetricsConfigDefinitions() {
  using Kind = ConfigDefinition::Kind;
  static const std::array<ConfigDefinition, 3> kDefinitions = {{
      {.key = kInterval,
       .default_value = "300000",
       .min = 100,
       .max = 3'600'000,
       .description = "How often a client pushes its metrics, from 100 to 3600000 ms."},
      {.key = kMatch,
       .kind = Kind::kListOf,
       .description = "Which clients push: a list of SELECTOR=REGEX, all of which must match. "
                      "Empty: all clients."},
      {.key = kMetrics,
       .kind = Kind::kListOf,
       .description = "Which metrics they push: a list of prefixes of their names, or * for all."},
  }};
  return kDefinitions;
}

const ConfigDefinition* FindClientMetricsConfig(std::string_view key) {
  const auto all = ClientMetricsConfigDefinitions();
  const auto found = std::ranges::find(all, key, &ConfigDefinition::key);
  return found == all.end() ? nullptr : &*found;
}

EffectiveConfig EffectiveClientMetricsConfig(const Image& image, const std::string& subscription,
                                             std::string_view key) {
  const std::string* own =
      image.configs.Find({ConfigScope::kClientMetrics, subscription, std::string(key)});
  if (own != nullptr) return {*own, false};
  return {std::string(FindClientMetricsConfig(key)->default_value), true};
}

SubscriptionConfigs SubscriptionConfigsOf(const Image& image) {
  SubscriptionConfigs configs;
  auto at = image.configs.LowerBound({ConfigScope::kClientMetrics, "", ""});
  for (; at != image.configs.end() && at->first.scope == ConfigScope::kClientMetrics; ++at) {
    configs[at->first.resource][at->first.key] = at->second;
  }
  return configs;
}

std::vector<MetricsSubscription> CompileSubscriptions(const SubscriptionConfigs& configs) {
  std::vector<MetricsSubscription> subscriptions;
  for (const auto& [name, values] : configs) {
    const auto value_of = [&](std::string_view key) -> std::string_view {
      const auto found = values.find(std::string(key));
      return found == values.end() ? std::string_view() : found->second;
    };
    // A later version may have stored a selector that this one does not know.
    auto selection = ParseMatch(value_of(kMatch));
    if (!selection) continue;
    const std::vector<std::string_view> prefixes = ParseList(value_of(kMetrics));
    const int64_t interval_ms =
        ParseNumber(value_of(kInterval)).value_or(kDefaultPushInterval.count());
    auto selects = [selection = std::move(*selection)](const ClientTraits& client) {
      return std::ranges::all_of(selection, [&](const auto& each) {
        return RE2::FullMatch(client.*each.first, *each.second);
      });
    };
    subscriptions.push_back({{prefixes.begin(), prefixes.end()},
                             std::chrono::milliseconds(interval_ms),
                             std::move(selects)});
  }
  return subscriptions;
}

Answer<void> ValidateClientMetricsConfigKey(std::string_view key) {
  if (FindClientMetricsConfig(key) != nullptr) return {};
  return Refuse(ErrorCode::kInvalidRequest,
                "unknown config \"" + Excerpt(key, kConfigWordBytesMax) +
                    "\": a subscription to client metrics has metrics, interval.ms and match");
}

Answer<void> ValidateClientMetricsConfig(std::string_view key, std::string_view value) {
  RETURN_IF_ERROR(ValidateClientMetricsConfigKey(key));
  if (key == kInterval) {
    auto valid = ValidateValue(*FindClientMetricsConfig(key), std::string(key), value);
    // Kafka's code for a number that is out of range.
    if (!valid && ParseNumber(value)) valid.error().code = ErrorCode::kInvalidRequest;
    return valid;
  }
  if (value.size() > kListBytesMax || std::ranges::count(ParseList(value), "") > 0) {
    return Refuse(ErrorCode::kInvalidConfig, std::string(key) + " is a list of at most " +
                                                 std::to_string(kListBytesMax) +
                                                 " bytes, without empty items");
  }
  if (key != kMatch) return {};
  RETURN_IF_ERROR(ParseMatch(value));
  return {};
}

Answer<void> ValidateSubscription(const Image& image, const std::string& subscription) {
  if (subscription.size() > kConfigWordBytesMax) {
    return Refuse(ErrorCode::kInvalidRequest, "the name of a subscription has at most " +
                                                  std::to_string(kConfigWordBytesMax) + " bytes");
  }
  if (SubscriptionConfigsOf(image).size() <= kSubscriptionsMax) return {};
  return Refuse(ErrorCode::kPolicyViolation,
                "a cluster has at most " + std::to_string(kSubscriptionsMax) +
                    " subscriptions to client metrics: delete or combine some");
}

}  // namespace weir::metadata

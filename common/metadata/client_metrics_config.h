// SPDX-License-Identifier: Apache-2.0
// Subscriptions to the metrics of clients (KIP-714). A subscription is a config resource, and
// exists while one of its three settings is set. Pure.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/time.h"
#include "common/metadata/config_definition.h"
#include "common/metadata/image.h"
#include "common/metadata/topic_config.h"

namespace weir::metadata {

inline constexpr std::chrono::milliseconds kDefaultPushInterval = std::chrono::minutes(5);

// What the setting `match` can select clients by.
struct ClientTraits {
  std::string instance_id;
  std::string client_id;
  std::string software_name;
  std::string software_version;
  std::string source_address;
  std::string source_port;
};

struct MetricsSubscription {
  // Of metric names. "*" stands for all.
  std::set<std::string> prefixes;
  Duration interval{};
  std::function<bool(const ClientTraits&)> selects;
};

// The settings that are set, by subscription and key.
using SubscriptionConfigs = std::map<std::string, std::map<std::string, std::string>>;
SubscriptionConfigs SubscriptionConfigsOf(const Image& image);
// Compiles regular expressions, so callers keep the result until the settings change.
std::vector<MetricsSubscription> CompileSubscriptions(const SubscriptionConfigs& configs);

std::span<const ConfigDefinition> ClientMetricsConfigDefinitions();
// Null for an unknown key.
const ConfigDefinition* FindClientMetricsConfig(std::string_view key);
// `key` is known.
EffectiveConfig EffectiveClientMetricsConfig(const Image& image, const std::string& subscription,
                                             std::string_view key);

Answer<void> ValidateClientMetricsConfigKey(std::string_view key);
Answer<void> ValidateClientMetricsConfig(std::string_view key, std::string_view value);
// `image` has the change. Checks the name and the number of subscriptions.
Answer<void> ValidateSubscription(const Image& image, const std::string& subscription);

}  // namespace weir::metadata

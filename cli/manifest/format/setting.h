// SPDX-License-Identifier: Apache-2.0
// Settings in their normal form, by the tables that the cluster itself uses. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "cli/manifest/format/object.h"

namespace weir::cli::manifest {

struct Setting {
  // Never one of Kafka's broker names, such as log.retention.hours.
  std::string key;
  Value value;
};

// Takes units, as in 7d and 1GiB. The error for an unknown key does not quote the value.
Result<Setting> NormalSetting(Kind kind, const std::string& key, std::string_view text);

// Queues and other groups have their settings in one place, and differ in the keys.
Kind KindOfGroupSetting(std::string_view key);

// The resource that has the settings of `id` in the admin API.
std::string ConfigsNameOf(const Id& id);

// Reassignments set and remove these, so they are not part of a cluster's configuration.
bool IsThrottle(std::string_view key);

// With the largest unit that keeps them exact.
Value MillisecondsValue(int64_t ms);
Value BytesValue(int64_t bytes);

}  // namespace weir::cli::manifest

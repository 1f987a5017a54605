// SPDX-License-Identifier: Apache-2.0
// What to write instead of a name from Kafka's server.properties. These are hints, not aliases:
// the values often differ too. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace weir::flags {

// The flag among `known` that does the job of `property`, which is spelt like a flag: log_dirs.
std::optional<std::string> FlagForKafkaProperty(std::string_view property,
                                                const std::vector<std::string>& known);

// Whether `property` is of a kind that is set for the running cluster, not for one process.
bool IsClusterSetting(std::string_view property);

}  // namespace weir::flags

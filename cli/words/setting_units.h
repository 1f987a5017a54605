// SPDX-License-Identifier: Apache-2.0
// Settings whose values people write with a unit, as in retention.ms=7d.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "common/base/error.h"

namespace weir::cli {

bool CountsBytes(std::string_view key);

// The value in the setting's own unit. One without a unit is left for the cluster to judge.
Result<std::string> WithoutUnit(const std::string& key, std::string text);

// Reads "key=value" in the same way.
Result<std::pair<std::string, std::string>> ParseConfig(std::string_view text);

}  // namespace weir::cli

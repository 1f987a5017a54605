// SPDX-License-Identifier: Apache-2.0
// Flags that say where somebody is reached. Pure.
#pragma once

#include <string>
#include <vector>

#include "common/base/error.h"

namespace weir::flags {

// What others are told to connect to: host:port, with a port that can be.
bool IsReachable(const std::string& endpoint);

// For an error about `text`, which is not host:port: ": " and the likely cause, or nothing.
std::string AddressHint(const std::string& text);

// Those in `value`, with commas between them; `flag` is for the error.
Result<std::vector<std::string>> AddressesIn(const std::string& flag, const std::string& value);

}  // namespace weir::flags

// SPDX-License-Identifier: Apache-2.0
// Checks a setting that a cluster has stored, such as one of a backup. Pure.
#pragma once

#include <string_view>

#include "common/base/error_code.h"
#include "common/metadata/image.h"

namespace weir::metadata {

// Refuses a setting that this version cannot read. It accepts those that only the cluster itself
// sets, which no user may.
Answer<void> ValidateStoredConfig(const ConfigKey& key, std::string_view value);

}  // namespace weir::metadata

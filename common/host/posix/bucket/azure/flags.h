// SPDX-License-Identifier: Apache-2.0
// The --bucket flags of Azure Blob Storage.
#pragma once

#include <string_view>

#include "common/host/posix/bucket/protocol/config.h"

namespace weir::cloud::azure {

inline constexpr std::string_view kScheme = "azure://";

// `flags.bucket` begins with kScheme.
Result<BucketConfig> ConfigOf(const BucketFlags& flags, const Environment& environment);

}  // namespace weir::cloud::azure

// SPDX-License-Identifier: Apache-2.0
// The cluster lists a default for its topics only once somebody has set it.
#pragma once

#include <string>

#include "proto/admin/admin.pb.h"

namespace weir::cli {

// Adds the built-in value of `key`, if that is a topic's setting which `configs` lacks.
void AddTopicDefault(const std::string& key, weir::admin::v1::GetConfigsResponse& configs);

}  // namespace weir::cli

// SPDX-License-Identifier: Apache-2.0
// The settings that one group can override, and the cluster settings that go with those of share
// and streams groups. Pure.
#pragma once

#include <string_view>
#include <vector>

#include "common/metadata/config_definition.h"
#include "common/metadata/group_config.h"

namespace weir::metadata {

// Null if there is none.
const GroupConfigDefinition* FindGroupConfig(std::string_view key);

// Their defaults, bounds and limits, for cluster_config_table.h.
std::vector<ConfigDefinition> ShareAndStreamsClusterConfigs();

}  // namespace weir::metadata

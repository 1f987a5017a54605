// SPDX-License-Identifier: Apache-2.0
#include "cli/cluster/topic_defaults.h"

#include <algorithm>

#include "common/metadata/topic_config_table.h"

namespace weir::cli {

void AddTopicDefault(const std::string& key, weir::admin::v1::GetConfigsResponse& configs) {
  const metadata::ConfigDefinition* definition = metadata::FindTopicConfig(key);
  if (definition == nullptr ||
      std::ranges::count(configs.configs(), key, &weir::admin::v1::Config::key) > 0)
    return;
  auto& added = *configs.add_configs();
  added.set_key(key);
  added.set_value(std::string(definition->default_value));
  added.set_description(std::string(definition->description));
  added.set_is_default(true);
  added.set_is_ignored(definition->is_ignored);
}

}  // namespace weir::cli

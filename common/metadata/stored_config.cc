// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/stored_config.h"

#include "common/metadata/client_metrics_config.h"
#include "common/metadata/group_config.h"
#include "common/metadata/share_config.h"
#include "common/metadata/topic_config.h"
#include "common/mirroring/settings.h"

namespace weir::metadata {

Answer<void> ValidateStoredConfig(const ConfigKey& key, std::string_view value) {
  if (key.scope == ConfigScope::kGroup && key.key == kDeadLetterOwnerKey) return {};
  if (key.scope == ConfigScope::kTopic && key.key == mirror::kFormerMirrorKey) return {};
  // The cluster's bounds may have changed since a group's value was set.
  if (key.scope == ConfigScope::kGroup) return ValidateGroupConfigKey(key.key);
  if (key.scope == ConfigScope::kClientMetrics) return ValidateClientMetricsConfig(key.key, value);
  return ValidateTopicConfig(key.key, value, key.scope);
}

}  // namespace weir::metadata

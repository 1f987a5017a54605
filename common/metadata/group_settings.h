// SPDX-License-Identifier: Apache-2.0
// Reads the effective settings of one group by their names. Each value was validated before it
// came into the image. Pure.
#pragma once

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/strings.h"
#include "common/metadata/group_config.h"
#include "common/metadata/group_config_table.h"

namespace weir::metadata {

inline int64_t ClusterNumberOf(const Image& image, std::string_view key) {
  return ParseNumber(EffectiveClusterConfig(image, key).value).value_or(0);
}

class GroupSettings {
 public:
  // Both outlive it.
  GroupSettings(const Image& image, const std::string& group) : image_(image), group_(group) {}

  // `key` is a group's setting (CHECK).
  std::string Text(std::string_view key) const {
    const GroupConfigDefinition* definition = FindGroupConfig(key);
    CHECK(definition != nullptr) << key << " is not a setting of groups";
    return std::string(Trimmed(EffectiveGroupConfig(image_, group_, *definition).value));
  }
  int64_t Number(std::string_view key) const { return ParseNumber(Text(key)).value_or(0); }
  Duration Time(std::string_view key) const { return std::chrono::milliseconds(Number(key)); }
  bool Bool(std::string_view key) const { return ParseBool(Text(key)).value_or(false); }

  // `protocol` is "share" or "streams".
  GroupConfig Membership(const std::string& protocol) const {
    const Duration session = Time(protocol + ".session.timeout.ms");
    return {.session_timeout = session,
            .heartbeat_interval = std::min(Time(protocol + ".heartbeat.interval.ms"), session / 3),
            .assignment_interval = Time(protocol + ".assignment.interval.ms")};
  }

 private:
  const Image& image_;
  const std::string& group_;
};

}  // namespace weir::metadata

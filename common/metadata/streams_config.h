// SPDX-License-Identifier: Apache-2.0
// The settings that apply to one streams group (KIP-1071): its own, else the cluster's. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "common/base/time.h"
#include "common/metadata/group_config.h"
#include "common/metadata/image.h"

namespace weir::metadata {

struct StreamsGroupConfig : GroupConfig {
  size_t members_max = 0;
  Duration initial_delay{};
  int32_t standby_replicas = 0;
  int64_t acceptable_recovery_lag = 0;
  Duration task_offset_interval{};
};

StreamsGroupConfig StreamsGroupConfigOf(const Image& image, const std::string& group);

}  // namespace weir::metadata

// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/streams_config.h"

#include "common/metadata/group_settings.h"

namespace weir::metadata {

StreamsGroupConfig StreamsGroupConfigOf(const Image& image, const std::string& group) {
  const GroupSettings settings(image, group);
  StreamsGroupConfig config{settings.Membership("streams")};
  config.members_max = static_cast<size_t>(ClusterNumberOf(image, "group.streams.max.size"));
  config.initial_delay = settings.Time("streams.initial.rebalance.delay.ms");
  config.standby_replicas = static_cast<int32_t>(settings.Number("streams.num.standby.replicas"));
  config.acceptable_recovery_lag = settings.Number("streams.acceptable.recovery.lag");
  config.task_offset_interval = settings.Time("streams.task.offset.interval.ms");
  return config;
}

}  // namespace weir::metadata

// SPDX-License-Identifier: Apache-2.0
// Which topic settings a mirror leaves alone, and those that it adds. Pure.
#pragma once

#include <string_view>

namespace weir::mirror {

// Kafka's DescribeConfigs has it for a read-only copy: the id of the cluster that it follows.
inline constexpr std::string_view kSourceClusterKey = "weir.mirror.source.cluster.id";
// It is stored when a mirror is deleted, with that mirror's name. No client sees or changes it.
inline constexpr std::string_view kFormerMirrorKey = "weir.mirror.former";

// '*' stands for any text.
bool Matches(std::string_view filter, std::string_view name);

// `filter` is KEY for all topics, or TOPIC:KEY.
bool MatchesSetting(std::string_view filter, std::string_view topic, std::string_view key);

// Replication, placement, tiering and validation depend on the cluster that stores the topic.
bool IsClusterSpecific(std::string_view setting);

}  // namespace weir::mirror

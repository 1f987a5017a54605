// SPDX-License-Identifier: Apache-2.0
#include "common/mirroring/settings.h"

#include <algorithm>
#include <array>

namespace weir::mirror {
namespace {

constexpr std::array<std::string_view, 10> kClusterSpecificSettings = {
    "min.insync.replicas",
    "unclean.leader.election.enable",
    "*.replication.throttled.*",
    "confluent.placement.*",
    "confluent.tier.*",
    "remote.*",
    "local.retention.*",
    "weir.*",
    "confluent.*.schema.validation",
    "confluent.*.subject.name.strategy"};

}  // namespace

bool Matches(std::string_view filter, std::string_view name) {
  size_t star = filter.find('*');
  if (star == std::string_view::npos) return filter == name;
  if (!name.starts_with(filter.substr(0, star))) return false;
  name.remove_prefix(star);
  filter.remove_prefix(star + 1);
  while ((star = filter.find('*')) != std::string_view::npos) {
    const size_t found = name.find(filter.substr(0, star));
    if (found == std::string_view::npos) return false;
    name.remove_prefix(found + star);
    filter.remove_prefix(star + 1);
  }
  return name.ends_with(filter);
}

bool MatchesSetting(std::string_view filter, std::string_view topic, std::string_view key) {
  const size_t colon = filter.find(':');
  if (colon == std::string_view::npos) return Matches(filter, key);
  return Matches(filter.substr(0, colon), topic) && Matches(filter.substr(colon + 1), key);
}

bool IsClusterSpecific(std::string_view setting) {
  return std::ranges::any_of(kClusterSpecificSettings,
                             [&](std::string_view filter) { return Matches(filter, setting); });
}

}  // namespace weir::mirror

// SPDX-License-Identifier: Apache-2.0
// Which records a change of a topic's settings destroys. Pure.
#pragma once

#include <array>
#include <set>
#include <string>
#include <string_view>

#include "cli/manifest/plan/cluster_state.h"

namespace weir::cli::manifest {

inline constexpr std::array<std::string_view, 6> kRetentionKeys = {
    "cleanup.policy",        "min.compaction.lag.ms", "remote.log.delete.on.disable",
    "remote.storage.enable", "retention.bytes",       "retention.ms"};

// Both have the values in effect of all kRetentionKeys. Each result completes "records ...", as in
// "older than 1d".
std::set<std::string> RecordsLost(const SettingTexts& before, const SettingTexts& after,
                                  bool is_tiered);

}  // namespace weir::cli::manifest

// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/levels.h"

#include <algorithm>
#include <utility>

namespace weir::decide {

using metadata::FeatureRange;

const FeatureRange* RangeNamed(const std::vector<FeatureRange>& ranges, const std::string& name) {
  auto found = std::ranges::find(ranges, name, &FeatureRange::name);
  return found == ranges.end() ? nullptr : &*found;
}

bool Includes(const FeatureRange* range, int32_t level) {
  return range && range->min_level <= level && level <= range->max_level;
}

Answer<void> CheckLevels(const metadata::Image& tip, const std::vector<FeatureRange>& supported,
                         const std::string& who) {
  for (const auto& [name, level] : tip.features) {
    const FeatureRange* range = RangeNamed(supported, name);
    if (Includes(range, level)) continue;
    const bool is_too_new = range != nullptr && range->min_level > level;
    return Refuse(
        ErrorCode::kUnsupportedVersion,
        "the cluster is at level " + std::to_string(level) + " of feature '" + name + "', which " +
            who + " does not support: " +
            (is_too_new ? "run weir cluster upgrade first" : "stop it, and start a newer version"));
  }
  return {};
}

std::vector<Reader> ReadersOf(const metadata::Image& image, const std::string& feature,
                              const std::vector<ControllerFeatures>& others) {
  std::vector<Reader> readers;
  for (const metadata::Voter& voter : image.voters) {
    if (voter.id == image.opened_by) continue;
    auto asked = std::ranges::find(others, voter.id, &ControllerFeatures::id);
    bool answers = asked != others.end() && asked->supported;
    std::string id = std::to_string(voter.id.value());
    readers.push_back({.name = "controllers/" + id,
                       .words = "controller " + id + " at " + voter.endpoint,
                       .is_controller = true,
                       .answers = answers,
                       .range = answers ? RangeNamed(*asked->supported, feature) : nullptr});
  }
  for (const auto& [id, node] : image.nodes) {
    readers.push_back({.name = "nodes/" + std::to_string(id.value()),
                       .words = "node " + std::to_string(id.value()) + " (" +
                                std::string(NameOf(node.state)) + ")",
                       .range = RangeNamed(node.features, feature)});
  }
  return readers;
}

CommonLevels CommonLevelsOf(const metadata::Image& image, const FeatureRange& ours,
                            const std::vector<ControllerFeatures>& others) {
  // Who does not answer reads what is in force, and nobody knows whether it could read more.
  const int32_t* level = image.features.Find(ours.name);
  const int32_t held = level ? *level : 0;
  std::vector<std::pair<std::string, FeatureRange>> all = {
      {"controllers/" + std::to_string(image.opened_by.value()), ours}};
  for (const Reader& reader : ReadersOf(image, ours.name, others)) {
    all.emplace_back(reader.name,
                     reader.range ? *reader.range : FeatureRange{ours.name, held, held});
  }
  CommonLevels common{.min_level = ours.min_level, .max_level = ours.max_level, .behind = {}};
  int32_t furthest = ours.max_level;
  for (const auto& [name, range] : all) {
    common.min_level = std::max(common.min_level, range.min_level);
    common.max_level = std::min(common.max_level, range.max_level);
    furthest = std::max(furthest, range.max_level);
  }
  for (const auto& [name, range] : all) {
    bool is_behind = range.max_level == common.max_level && range.max_level < furthest;
    if (is_behind) common.behind.push_back(name);
  }
  return common;
}

}  // namespace weir::decide

// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/core/filters.h"

#include <algorithm>
#include <array>

namespace weir::mirror {
namespace {

constexpr std::array<std::string_view, 11> kInternalTopics = {
    "__consumer_offsets",    "__transaction_state",
    "__share_group_state",   "__cluster_metadata",
    "__remote_log_metadata", "__weir_*",
    "__amazon_msk_*",        "_schemas",
    "_confluent*",           "_redpanda.*",
    "mm2-*.internal"};

bool Selects(const Filters& included, const Filters& excluded, std::string_view name) {
  return (included.empty() || MatchesAny(included, name)) && !MatchesAny(excluded, name);
}

}  // namespace

bool MatchesAny(const Filters& filters, std::string_view name) {
  return std::ranges::any_of(filters, [&](const auto& filter) { return Matches(filter, name); });
}

bool CopiesTopic(const admin::v1::MirrorSpec& spec, std::string_view topic) {
  const auto matches = [&](std::string_view filter) { return Matches(filter, topic); };
  return std::ranges::none_of(kInternalTopics, matches) &&
         Selects(spec.topics(), spec.excluded_topics(), topic);
}

bool CopiesGroup(const admin::v1::MirrorSpec& spec, std::string_view group) {
  return Selects(spec.groups(), spec.excluded_groups(), group);
}

}  // namespace weir::mirror

// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/core/filters.h"

#include <algorithm>
#include <array>
#include <span>

namespace weir::mirror {
namespace {

constexpr std::array kBrokerTopics = {"__consumer_offsets",    "__transaction_state",
                                      "__share_group_state",   "__cluster_metadata",
                                      "__remote_log_metadata", "__weir_*"};
constexpr std::array kPlatformTopics = {"__amazon_msk_*", "_schemas", "_confluent*", "_redpanda.*",
                                        "mm2-*.internal"};
// These have a platform's prefix, and hold the state of applications.
constexpr std::array kApplicationTopics = {"_confluent-ksql-*", "__amazon_msk_connect_*"};

bool IsAmong(std::span<const char* const> filters, std::string_view name) {
  return std::ranges::any_of(filters, [&](const char* filter) { return Matches(filter, name); });
}

bool IsPassedOver(const admin::v1::MirrorSpec& spec, std::string_view topic) {
  return IsAmong(kPlatformTopics, topic) && !IsAmong(kApplicationTopics, topic) &&
         std::ranges::count(spec.topics(), topic) == 0;
}

bool Selects(const Filters& included, const Filters& excluded, std::string_view name) {
  return (included.empty() || MatchesAny(included, name)) && !MatchesAny(excluded, name);
}

}  // namespace

bool MatchesAny(const Filters& filters, std::string_view name) {
  return std::ranges::any_of(filters, [&](const auto& filter) { return Matches(filter, name); });
}

bool CopiesTopic(const admin::v1::MirrorSpec& spec, std::string_view topic) {
  return !IsAmong(kBrokerTopics, topic) && !IsPassedOver(spec, topic) &&
         Selects(spec.topics(), spec.excluded_topics(), topic);
}

bool LeavesOutAsInternal(const admin::v1::MirrorSpec& spec, std::string_view topic) {
  return IsPassedOver(spec, topic) && Selects(spec.topics(), spec.excluded_topics(), topic);
}

bool CopiesSetting(const admin::v1::MirrorSpec& spec, std::string_view topic,
                   std::string_view key) {
  return std::ranges::none_of(spec.excluded_settings(), [&](const auto& filter) {
    return MatchesSetting(filter, topic, key);
  });
}

bool FollowsRetention(const admin::v1::MirrorSpec& spec, std::string_view topic) {
  return CopiesSetting(spec, topic, "retention.ms") &&
         CopiesSetting(spec, topic, "retention.bytes") &&
         CopiesSetting(spec, topic, "cleanup.policy");
}

bool SkipsExpired(const admin::v1::MirrorSpec& spec, std::string_view topic) {
  return spec.skip_expired() || MatchesAny(spec.skip_expired_topics(), topic);
}

bool CopiesGroup(const admin::v1::MirrorSpec& spec, std::string_view group) {
  return Selects(spec.groups(), spec.excluded_groups(), group);
}

}  // namespace weir::mirror

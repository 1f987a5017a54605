// SPDX-License-Identifier: Apache-2.0
// Marks the figures of an admin API's message that are not exact and current (caveat.proto). Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "proto/admin/caveat.pb.h"

namespace weir::api {

// The values of Caveat.kind, which are also those of the metrics' label.
inline constexpr std::string_view kUnknown = "unknown";
inline constexpr std::string_view kUpperBound = "upper_bound";
inline constexpr std::string_view kPartial = "partial";
inline constexpr std::string_view kCommittedOnly = "committed_only";
inline constexpr std::string_view kStale = "stale";
inline constexpr std::string_view kImpossible = "impossible";

inline constexpr std::string_view kHiddenTopicsReason =
    "It leaves out topics that you are not allowed to DESCRIBE.";

inline bool IsAbout(const admin::v1::Caveat& caveat, std::string_view field) {
  return caveat.field().empty() || caveat.field() == field;
}

template <class Message>
bool HasCaveat(const Message& message, std::string_view field, std::string_view kind) {
  return std::ranges::any_of(message.caveats(), [&](const admin::v1::Caveat& each) {
    return IsAbout(each, field) && each.kind() == kind;
  });
}

// A field has one caveat of each kind, with the first reason, so that a sum of many parts stays
// small. An empty `field` stands for all figures of the message.
template <class Message>
admin::v1::Caveat& AddCaveat(Message& message, std::string_view field, std::string_view kind,
                             std::string_view reason) {
  for (admin::v1::Caveat& each : *message.mutable_caveats()) {
    if (each.field() == field && each.kind() == kind) return each;
  }
  admin::v1::Caveat& added = *message.add_caveats();
  added.set_field(std::string(field));
  added.set_kind(std::string(kind));
  added.set_reason(std::string(reason));
  return added;
}

// A figure is as old as its oldest part.
template <class Message>
void MarkStale(Message& message, std::string_view field, int64_t age_ms, std::string_view reason) {
  admin::v1::Caveat& caveat = AddCaveat(message, field, kStale, reason);
  caveat.set_age_ms(std::max(caveat.age_ms(), age_ms));
}

// A count of 0 says that all is well, so an old or partial one is as good as unknown.
template <class Message>
bool IsUnfoundedZero(const Message& message, std::string_view field, int64_t value) {
  return value <= 0 && (HasCaveat(message, field, kStale) || HasCaveat(message, field, kPartial));
}

// Gives `field` of `total` the caveats that the field of that name has in `part`.
template <class Total, class Part>
void InheritCaveats(Total& total, const Part& part, std::string_view field) {
  for (const admin::v1::Caveat& each : part.caveats()) {
    if (!IsAbout(each, field)) continue;
    admin::v1::Caveat& inherited = AddCaveat(total, field, each.kind(), each.reason());
    if (each.has_age_ms()) inherited.set_age_ms(std::max(inherited.age_ms(), each.age_ms()));
  }
}

}  // namespace weir::api

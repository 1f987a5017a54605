// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/route_records.h"

#include <algorithm>

#include "common/metadata/records.h"

namespace weir::metadata {

v1::Record ToRecord(const Route& route) {
  v1::Record record;
  v1::RouteRecord& out = *record.mutable_route();
  out.set_name(route.name);
  out.set_created_in(route.created_in.value());
  out.set_created_at_ms(route.created_at.ms);
  out.set_source(route.source);
  out.set_source_id(route.source_id.ToBytes());
  for (Offset offset : route.start_offsets) out.add_start_offsets(offset.value());
  for (const RouteRule& rule : route.rules) {
    v1::RouteRecord::Rule& added = *out.add_rules();
    added.set_pattern(rule.pattern);
    added.set_target(rule.target);
  }
  out.set_invalid_target(route.invalid_target);
  out.set_owner_principal(route.owner.principal);
  for (const std::string& group : route.owner.groups) out.add_owner_groups(group);
  out.set_owner_host(route.owner.host);
  out.set_owner_created_at(route.owner.user_created_at.value());
  out.set_paused(route.is_paused);
  return record;
}

v1::Record ToRemoveRouteRecord(const std::string& name) {
  v1::Record record;
  record.mutable_remove_route()->set_name(name);
  return record;
}

Route FromRecord(const v1::RouteRecord& record) {
  Route route{.name = record.name(),
              .created_in = LogIndex(record.created_in()),
              .created_at = {record.created_at_ms()},
              .source = record.source(),
              .source_id = TopicId(UuidOf(record.source_id())),
              .invalid_target = record.invalid_target(),
              .owner = {.principal = record.owner_principal(),
                        .groups = {record.owner_groups().begin(), record.owner_groups().end()},
                        .host = record.owner_host(),
                        .user_created_at = LogIndex(record.owner_created_at())},
              .is_paused = record.paused()};
  for (int64_t offset : record.start_offsets()) route.start_offsets.emplace_back(offset);
  for (const auto& rule : record.rules()) route.rules.push_back({rule.pattern(), rule.target()});
  return route;
}

bool IsWellFormed(const v1::RouteRecord& record) {
  return IsKnown(record) && record.source_id().size() == TopicId().ToBytes().size() &&
         std::ranges::all_of(record.rules(), [](const auto& rule) { return IsKnown(rule); });
}

}  // namespace weir::metadata

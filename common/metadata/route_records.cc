// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/route_records.h"

#include <algorithm>

#include "common/metadata/records.h"

namespace weir::metadata {

v1::RouteRecord::Skip ToRecord(const RouteSkip& skip) {
  v1::RouteRecord::Skip record;
  record.set_topic_id(skip.source.topic.ToBytes());
  record.set_partition(skip.source.index.value());
  record.set_end_offset(skip.end.value());
  record.set_leader_epoch(skip.leader_epoch.value());
  return record;
}

RouteSkip FromRecord(const v1::RouteRecord::Skip& record) {
  return {.source = {TopicId(UuidOf(record.topic_id())), PartitionIndex(record.partition())},
          .end = Offset(record.end_offset()),
          .leader_epoch = LeaderEpoch(record.leader_epoch())};
}

bool IsWellFormed(const v1::RouteRecord::Skip& record) {
  return IsKnown(record) && record.topic_id().size() == TopicId().ToBytes().size();
}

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
  // Stored records of version 1 lack the field, and a record must read back as it was written.
  if (route.pattern_version > 1) out.set_pattern_version(route.pattern_version);
  for (const RouteSkip& skip : route.skips) *out.add_skips() = ToRecord(skip);
  for (ProducerId id : route.inherited_producers) out.add_inherited_producers(id.value());
  for (LeaderEpoch epoch : route.start_epochs) out.add_start_epochs(epoch.value());
  out.set_inherited_target_partitions(route.inherited_target_partitions);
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
              .is_paused = record.paused(),
              .pattern_version = std::max(1, record.pattern_version())};
  for (int64_t offset : record.start_offsets()) route.start_offsets.emplace_back(offset);
  for (const auto& rule : record.rules()) route.rules.push_back({rule.pattern(), rule.target()});
  for (const auto& skip : record.skips()) route.skips.push_back(FromRecord(skip));
  for (int64_t id : record.inherited_producers()) route.inherited_producers.emplace_back(id);
  for (int32_t epoch : record.start_epochs()) route.start_epochs.emplace_back(epoch);
  route.inherited_target_partitions = record.inherited_target_partitions();
  return route;
}

bool IsWellFormed(const v1::RouteRecord& record) {
  return IsKnown(record) && record.source_id().size() == TopicId().ToBytes().size() &&
         std::ranges::all_of(record.rules(), [](const auto& rule) { return IsKnown(rule); }) &&
         std::ranges::all_of(record.skips(), [](const auto& skip) { return IsWellFormed(skip); });
}

}  // namespace weir::metadata

// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/group_config_table.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <limits>

namespace weir::metadata {
namespace {

using Kind = ConfigDefinition::Kind;

constexpr int64_t kIntMax = std::numeric_limits<int32_t>::max();
constexpr int64_t kLongMax = std::numeric_limits<int64_t>::max();

// A cluster setting that limits what a group may choose.
struct Bound {
  std::string_view key;
  std::string_view default_value;
};

struct GroupSetting {
  std::string_view key;
  ConfigDefinition of_cluster;
  Bound min;
  Bound max;
};

ConfigDefinition Of(Kind kind, std::string_view key, std::string_view by_default,
                    std::string_view description) {
  return {.key = key, .default_value = by_default, .kind = kind, .description = description};
}

ConfigDefinition Whole(std::string_view key, std::string_view by_default, int64_t min, int64_t max,
                       std::string_view description) {
  ConfigDefinition definition = Of(Kind::kNumber, key, by_default, description);
  definition.min = min;
  definition.max = max;
  return definition;
}

std::vector<GroupSetting> OfShareGroups() {
  return {
      {"share.assignment.interval.ms",
       Whole("group.share.assignment.interval.ms", "1000", 0, kIntMax,
             "The minimum time between two assignments of a large share group."),
       {"group.share.min.assignment.interval.ms", "0"},
       {"group.share.max.assignment.interval.ms", "15000"}},
      {"share.heartbeat.interval.ms",
       Whole("group.share.heartbeat.interval.ms", "5000", 1, kIntMax,
             "The heartbeat interval of a share group, capped at a third of the session timeout."),
       {"group.share.min.heartbeat.interval.ms", "5000"},
       {"group.share.max.heartbeat.interval.ms", "15000"}},
      {"share.session.timeout.ms",
       Whole("group.share.session.timeout.ms", "45000", 1, kIntMax,
             "A member of a share group that sends no heartbeat for this long is removed."),
       {"group.share.min.session.timeout.ms", "45000"},
       {"group.share.max.session.timeout.ms", "60000"}},
      {"share.delivery.count.limit",
       Whole("group.share.delivery.count.limit", "5", 1, 25,
             "How often a record is delivered before it is dead-lettered or archived, up to 25."),
       {"group.share.min.delivery.count.limit", "2"},
       {"group.share.max.delivery.count.limit", "10"}},
      {"share.partition.max.record.locks",
       Whole("group.share.partition.max.record.locks", "2000", 1, 1000000,
             "How many records of a partition may be in flight."),
       {"group.share.min.partition.max.record.locks", "100"},
       {"group.share.max.partition.max.record.locks", "4000"}},
      {"share.record.lock.duration.ms",
       Whole("group.share.record.lock.duration.ms", "30000", 100, 43200000,
             "How long a member holds a record before it is delivered again, unless the member "
             "renews the lock."),
       {"group.share.min.record.lock.duration.ms", "15000"},
       {"group.share.max.record.lock.duration.ms", "60000"}},
      {"share.auto.offset.reset", Of(Kind::kOffsetReset, "group.share.auto.offset.reset", "latest",
                                     "Where a share group begins in a partition: latest, earliest, "
                                     "or an age such as by_duration:PT1H.")},
      {"share.isolation.level",
       {.key = "group.share.isolation.level",
        .default_value = "read_uncommitted",
        .kind = Kind::kOneOf,
        .choices = {"read_committed", "read_uncommitted"},
        .description = "With read_committed, a share group gets only the records of committed "
                       "transactions, and plain ones."}},
      {"share.renew.acknowledge.enable", Of(Kind::kBool, "group.share.renew.acknowledge.enable",
                                            "true", "Whether members may renew their locks.")},
  };
}

std::vector<GroupSetting> OfQueues() {
  return {
      {"errors.deadletterqueue.copy.record.enable",
       Of(Kind::kBool, "group.errors.deadletterqueue.copy.record.enable", "true",
          "Whether a dead letter has the record's own key, value and headers.")},
      {"errors.deadletterqueue.topic.name",
       Of(Kind::kText, "group.errors.deadletterqueue.topic.name", "",
          "The topic for records that are rejected or reach the delivery limit. Empty: they are "
          "only archived.")},
      {"weir.share.order.by.key",
       Of(Kind::kBool, "weir.group.share.order.by.key", "false",
          "Whether the records of one key are delivered one at a time, in order.")},
      {"weir.share.partition.max.waiting.records",
       Whole("weir.group.share.partition.max.waiting.records", "4000000", 1, kIntMax,
             "How many records of a partition may wait for a delay, a retry or their key. At the "
             "limit the group reads no further.")},
      {"weir.share.retry.delay.ms", Whole("weir.group.share.retry.delay.ms", "0", 0, kIntMax,
                                          "How long a released or timed-out record waits after its "
                                          "first delivery. 0: retries never wait.")},
      {"weir.share.retry.factor",
       {.key = "weir.group.share.retry.factor",
        .default_value = "2",
        .kind = Kind::kRatio,
        .min = 1,
        .max = 100,
        .description = "The factor by which that wait grows with each delivery, from 1 to 100."}},
      {"weir.share.retry.max.delay.ms", Whole("weir.group.share.retry.max.delay.ms", "900000", 0,
                                              kIntMax, "The longest such wait.")},
  };
}

std::vector<GroupSetting> OfStreamsGroups() {
  return {
      {"streams.assignment.interval.ms",
       Whole("group.streams.assignment.interval.ms", "1000", 0, kIntMax,
             "The minimum time between two assignments of a large streams group."),
       {"group.streams.min.assignment.interval.ms", "0"},
       {"group.streams.max.assignment.interval.ms", "15000"}},
      {"streams.heartbeat.interval.ms",
       Whole(
           "group.streams.heartbeat.interval.ms", "5000", 1, kIntMax,
           "The heartbeat interval of a streams group, capped at a third of the session timeout."),
       {"group.streams.min.heartbeat.interval.ms", "5000"},
       {"group.streams.max.heartbeat.interval.ms", "15000"}},
      {"streams.session.timeout.ms",
       Whole("group.streams.session.timeout.ms", "45000", 1, kIntMax,
             "A member of a streams group that sends no heartbeat for this long is removed."),
       {"group.streams.min.session.timeout.ms", "45000"},
       {"group.streams.max.session.timeout.ms", "60000"}},
      {"streams.acceptable.recovery.lag",
       Whole("group.streams.acceptable.recovery.lag", "10000", 0, kLongMax,
             "The changelog lag, in records, up to which a copy of a task counts as caught up.")},
      {"streams.initial.rebalance.delay.ms",
       Whole("group.streams.initial.rebalance.delay.ms", "3000", 0, kIntMax,
             "How long the first assignment of an empty streams group waits for more members.")},
      {"streams.num.standby.replicas",
       Whole("group.streams.num.standby.replicas", "0", 0, kIntMax,
             "The standby copies of each stateful task."),
       {},
       {"group.streams.max.standby.replicas", "2"}},
      {"streams.num.warmup.replicas",
       Whole("group.streams.num.warmup.replicas", "2", 0, kIntMax,
             "It has no effect, because Weir assigns no warm-up tasks."),
       {},
       {"group.streams.max.warmup.replicas", "20"}},
      {"streams.task.offset.interval.ms",
       Whole("group.streams.task.offset.interval.ms", "60000", 1, kIntMax,
             "How often members report the offsets of their tasks."),
       {"group.streams.min.task.offset.interval.ms", "15000"}},
      {"streams.assignor.name",
       {.key = "group.streams.assignor.name",
        .default_value = "sticky",
        .kind = Kind::kOneOf,
        .choices = {"sticky"},
        .description = "The task assignor. There is only sticky."}},
  };
}

std::vector<GroupSetting> ShareAndStreamsSettings() {
  std::vector<GroupSetting> all = OfShareGroups();
  std::ranges::move(OfQueues(), std::back_inserter(all));
  std::ranges::move(OfStreamsGroups(), std::back_inserter(all));
  return all;
}

std::vector<GroupConfigDefinition> SortedGroupConfigs() {
  std::vector<GroupConfigDefinition> all = {
      {"consumer.assignment.interval.ms", "group.consumer.assignment.interval.ms",
       "group.consumer.min.assignment.interval.ms", "group.consumer.max.assignment.interval.ms"},
      {"consumer.heartbeat.interval.ms", "group.consumer.heartbeat.interval.ms",
       "group.consumer.min.heartbeat.interval.ms", "group.consumer.max.heartbeat.interval.ms"},
      {"consumer.session.timeout.ms", "group.consumer.session.timeout.ms",
       "group.consumer.min.session.timeout.ms", "group.consumer.max.session.timeout.ms"}};
  for (const GroupSetting& each : ShareAndStreamsSettings()) {
    all.push_back({each.key, each.of_cluster.key, each.min.key, each.max.key});
  }
  std::ranges::sort(all, {}, &GroupConfigDefinition::key);
  return all;
}

}  // namespace

std::span<const GroupConfigDefinition> GroupConfigDefinitions() {
  static const std::vector<GroupConfigDefinition> table = SortedGroupConfigs();
  return table;
}

const GroupConfigDefinition* FindGroupConfig(std::string_view key) {
  const auto table = GroupConfigDefinitions();
  const auto found = std::ranges::lower_bound(table, key, {}, &GroupConfigDefinition::key);
  return found == table.end() || found->key != key ? nullptr : &*found;
}

std::vector<ConfigDefinition> ShareAndStreamsClusterConfigs() {
  std::vector<ConfigDefinition> all = {
      Of(Kind::kBool, "errors.deadletterqueue.auto.create.topics.enable", "false",
         "Whether a missing dead-letter topic is created for its first record."),
      Of(Kind::kText, "errors.deadletterqueue.topic.name.prefix", "dlq.",
         "The name of a dead-letter topic must begin with this. Empty allows any name."),
      Whole("group.share.max.share.sessions", "2000", 1, kIntMax,
            "How many share consumers may fetch from one node."),
      Whole("group.share.max.size", "200", 1, 1000,
            "How many members a share group may have, up to 1000."),
      Whole("group.streams.max.size", "2147483647", 1, kIntMax,
            "How many members a streams group may have."),
  };
  for (const GroupSetting& each : ShareAndStreamsSettings()) {
    all.push_back(each.of_cluster);
    const auto add = [&](const Bound& bound, std::string_view description) {
      if (bound.key.empty()) return;
      all.push_back(Whole(bound.key, bound.default_value, each.of_cluster.min, each.of_cluster.max,
                          description));
    };
    add(each.min, "The lowest value that a group may set for itself.");
    add(each.max, "The highest value that a group may set for itself.");
  }
  return all;
}

}  // namespace weir::metadata

// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/cluster_config_table.h"

#include <algorithm>
#include <iterator>
#include <limits>
#include <vector>

#include "common/metadata/group_config_table.h"
#include "common/metadata/topic_config_table.h"

namespace weir::metadata {
namespace {

using Definition = ConfigDefinition;
using Kind = Definition::Kind;

constexpr int64_t kMaxInt = std::numeric_limits<int32_t>::max();
constexpr int64_t kMaxLong = std::numeric_limits<int64_t>::max();

constexpr std::string_view kRackAware = "org.apache.kafka.common.replica.RackAwareReplicaSelector";
constexpr std::string_view kThreads =
    "Has no effect in Weir: use the node's flag --threads. 1 or more.";

Definition Number(std::string_view key, std::string_view by_default, int64_t min, int64_t max,
                  std::string_view description) {
  return {
      .key = key, .default_value = by_default, .min = min, .max = max, .description = description};
}

// Kafka's tools set it, and nothing here asks for it.
Definition Ignored(std::string_view key, std::string_view by_default, int64_t min,
                   std::string_view description) {
  Definition definition = Number(key, by_default, min, kMaxLong, description);
  definition.is_ignored = true;
  return definition;
}

Definition Fixed(std::string_view key, std::string_view by_default, Kind kind,
                 std::string_view description) {
  return {.key = key,
          .default_value = by_default,
          .kind = kind,
          .max = kMaxLong,
          .description = description,
          .is_fixed = true};
}

Definition OfNodes(Definition definition) {
  definition.is_of_node = true;
  return definition;
}

std::vector<Definition> OfCoordinators() {
  return {
      Number("group.consumer.assignment.interval.ms", "1000", 0, kMaxInt,
             "The minimum time between two assignments of a consumer group with more than 100 "
             "members, in milliseconds. 0 or more."),
      Number("group.consumer.heartbeat.interval.ms", "5000", 1, kMaxInt,
             "The heartbeat interval for the consumer protocol (KIP-848), in milliseconds. It is "
             "capped at a third of the session timeout. 1 or more."),
      Number("group.consumer.max.size", "2147483647", 1, kMaxInt,
             "How many members a group of the consumer protocol may have. 1 or more."),
      Number("group.consumer.session.timeout.ms", "45000", 1, kMaxInt,
             "The session timeout for the consumer protocol (KIP-848), in milliseconds: a member "
             "that sends no heartbeat for this long is removed. 1 or more."),
      Number("group.initial.rebalance.delay.ms", "500", 0, kMaxInt,
             "How long the first rebalance of an empty classic group waits for more members, in "
             "milliseconds. 0 or more."),
      Number("group.max.session.timeout.ms", "1800000", 1, kMaxInt,
             "The longest session.timeout.ms that a classic member may ask for. 1 or more."),
      Number("group.max.size", "2147483647", 1, kMaxInt,
             "How many members a classic group may have. 1 or more."),
      Number("group.min.session.timeout.ms", "6000", 1, kMaxInt,
             "The shortest session.timeout.ms that a classic member may ask for. 1 or more."),
      Number("offset.metadata.max.bytes", "4096", 0, 32767,
             "How many bytes a consumer may store with an offset. 0 to 32767."),
      Number("offsets.retention.check.interval.ms", "600000", 1, kMaxInt,
             "How often the coordinator checks for expired offsets, in milliseconds. 1 or more."),
      Number("offsets.retention.minutes", "10080", 1, kMaxInt,
             "How long committed offsets are kept once no member of the group subscribes to their "
             "topic, in minutes. 1 or more."),
      Number("offsets.topic.num.partitions", "50", 1, 10000,
             "The number of partitions with which __consumer_offsets is created. 1 to 10000."),
      Number(
          "offsets.topic.replication.factor", "3", 1, 32,
          "The replication factor of __consumer_offsets, capped at the number of nodes. 1 to 32."),
      Number("offsets.topic.segment.bytes", "16777216", 1048576, kMaxInt,
             "The segment.bytes with which __consumer_offsets is created. 1048576 or more."),
      Number("producer.id.expiration.ms", "86400000", 1, kMaxInt,
             "After how many milliseconds without a write a partition forgets a producer's "
             "sequence numbers, and can no longer detect its duplicates. 1 or more."),
      Number("transaction.max.timeout.ms", "900000", 1, kMaxInt,
             "The longest transaction.timeout.ms that a producer may ask for. 1 or more."),
      Number("transaction.state.log.num.partitions", "50", 1, 10000,
             "The number of partitions with which __transaction_state is created. 1 to 10000."),
      Number(
          "transaction.state.log.replication.factor", "3", 1, 32,
          "The replication factor of __transaction_state, capped at the number of nodes. 1 to 32."),
      Number("transaction.state.log.segment.bytes", "16777216", 1048576, kMaxInt,
             "The segment.bytes with which __transaction_state is created. 1048576 or more."),
      Number("transactional.id.expiration.ms", "604800000", 1, kMaxInt,
             "How long an unused transactional id is kept, in milliseconds. 1 or more."),
  };
}

// For group_config.h.
std::vector<Definition> OfGroupOverrides() {
  return {
      Number("group.consumer.max.assignment.interval.ms", "15000", 0, kMaxInt,
             "The highest consumer.assignment.interval.ms that a group may set. 0 or more."),
      Number("group.consumer.max.heartbeat.interval.ms", "15000", 1, kMaxInt,
             "The highest consumer.heartbeat.interval.ms that a group may set. 1 or more."),
      Number("group.consumer.max.session.timeout.ms", "60000", 1, kMaxInt,
             "The highest consumer.session.timeout.ms that a group may set. 1 or more."),
      Number("group.consumer.min.assignment.interval.ms", "0", 0, kMaxInt,
             "The lowest consumer.assignment.interval.ms that a group may set. 0 or more."),
      Number("group.consumer.min.heartbeat.interval.ms", "5000", 1, kMaxInt,
             "The lowest consumer.heartbeat.interval.ms that a group may set. 1 or more."),
      Number("group.consumer.min.session.timeout.ms", "45000", 1, kMaxInt,
             "The lowest consumer.session.timeout.ms that a group may set. 1 or more."),
  };
}

std::vector<Definition> OfBrokers() {
  return {
      Fixed("advertised.listeners", "", Kind::kListOf,
            "The addresses that Kafka clients are told to connect to, from the node's flag "
            "--advertise_kafka."),
      {.key = "auto.create.topics.enable",
       .default_value = "false",
       .kind = Kind::kBool,
       .description =
           "Whether a topic that does not exist is created when a client first requests it."},
      {.key = "auto.leader.rebalance.enable",
       .default_value = "true",
       .kind = Kind::kBool,
       .description =
           "Whether leadership returns to the preferred replica a minute after it is in sync."},
      Ignored("background.threads", "10", 1, kThreads),
      Fixed("broker.rack", "", Kind::kOneOf,
            "The node's rack, from its flag --rack. Replicas are spread across racks."),
      OfNodes(Number("connections.max.idle.ms", "600000", 1000, 31'536'000'000,
                     "How long a Kafka client's connection may be idle before it is closed, in "
                     "milliseconds. From a second to a year.")),
      Number("default.replication.factor", "3", 1, 32,
             "The replication factor of a topic that is created without one, capped at the number "
             "of nodes. 1 to 32."),
      Fixed("delete.topic.enable", "true", Kind::kBool, "Topics can be deleted."),
      Ignored("log.cleaner.backoff.ms", "15000", 0,
              "Has no effect in Weir: compaction checks for work every 15 seconds. 0 or more."),
      Ignored("log.cleaner.dedupe.buffer.size", "134217728", 0,
              "Has no effect in Weir: use the node's flag --compact_memory_mib. 0 or more."),
      {.key = "log.cleaner.io.buffer.load.factor",
       .default_value = "0.9",
       .kind = Kind::kRatio,
       .max = 1,
       .description = "Has no effect in Weir: use the node's flag --compact_memory_mib. 0 to 1.",
       .is_ignored = true},
      Ignored("log.cleaner.io.buffer.size", "524288", 0,
              "Has no effect in Weir: compaction sizes its own reads. 0 or more."),
      Ignored("log.cleaner.io.max.bytes.per.second", "9223372036854775807", 0,
              "Has no effect in Weir: use the node's flag --compact_mib_per_s. 0 or more."),
      Ignored("log.cleaner.threads", "1", 0,
              "Has no effect in Weir: each data directory compacts one log at a time. 0 or more."),
      OfNodes(Number("max.connections", "100000", 0, kMaxInt,
                     "The maximum number of Kafka client connections to one node. 0 or more.")),
      OfNodes(Number("max.connections.per.ip", "100000", 0, kMaxInt,
                     "The maximum number of Kafka client connections to one node from one IP "
                     "address. 0 or more.")),
      Fixed("node.id", "", Kind::kNumber, "The node's id, from its flag --id."),
      Ignored("num.io.threads", "8", 1, kThreads),
      Ignored("num.network.threads", "3", 1, kThreads),
      Number("num.partitions", "1", 1, 10'000,
             "The number of partitions of a topic that is created without one. 1 to 10000."),
      Ignored("num.recovery.threads.per.data.dir", "2", 1, kThreads),
      Ignored("num.replica.fetchers", "1", 1,
              "Has no effect in Weir: leaders push records to their followers. 1 or more."),
      Fixed("process.roles", "broker", Kind::kListOf,
            "Always broker: controllers run as separate processes."),
      OfNodes(Number("replica.alter.log.dirs.io.max.bytes.per.second", "9223372036854775807", 0,
                     kMaxLong,
                     "The bytes per second that a node may copy to move replicas between its data "
                     "directories. 0 or more.")),
      {.key = "replica.selector.class",
       .default_value = kRackAware,
       .kind = Kind::kOneOf,
       .choices = {kRackAware, ""},
       .description = "Consumers that set client.rack fetch from an in-sync replica in that rack. "
                      "Empty: all consumers fetch from the leader."},
      OfNodes(Number("socket.request.max.bytes", "104857600", 1024, kMaxInt,
                     "The largest request of a Kafka client, in bytes. 1024 or more.")),
      {.key = "weir.client.racks",
       .default_value = "",
       .kind = Kind::kNetworkRacks,
       .description = "The racks of clients by their addresses, as in "
                      "10.0.0.0/20=zone-a,10.0.16.0/20=zone-b. It is used only to count cross-rack "
                      "traffic. The longest prefix applies, unless a consumer sets client.rack."},
  };
}

std::vector<Definition> OfRoutes() {
  return {
      Number("weir.route.max.per.owner", "250", 1, 1000,
             "How many of the cluster's 1,000 routes one user may own, with the same share of its "
             "4 MiB of rules. User:ANONYMOUS has no such limit."),
  };
}

std::vector<Definition> OfSelfHealing() {
  return {
      Number("weir.acks.follower.wait.ms", "60000", 0, 60'000,
             "With acks=1, a leader responds when its in-sync followers have received the records. "
             "After this many milliseconds, one of them is enough. 0: it waits for none, as in "
             "Kafka, and every change of leader can lose acknowledged records. Up to 60000."),
      Number("weir.self.healing.after.ms", "2500", 2500, 3'600'000,
             "How long a disk must hang or be slow, or a node be unreachable, before other "
             "replicas take over. Milliseconds, from 2500 to an hour."),
      Number("weir.self.healing.disk.bytes.per.second", "8388608", 1024, int64_t{1} << 40,
             "The lowest throughput of a healthy disk. A disk does not count as hung for as long "
             "as its pending bytes would take at this rate. 1024 or more."),
      Number("weir.self.healing.disk.latency.factor", "10", 2, 1'000'000,
             "A slow disk takes at least this many times as long for a sync as the disks of the "
             "other replicas. 2 to 1000000."),
      Number("weir.self.healing.disk.latency.ms", "100", 10, 60'000,
             "A slow disk takes at least this many milliseconds for a small sync while it does "
             "nothing else. 10 to 60000."),
      {.key = "weir.self.healing.enable",
       .default_value = "true",
       .kind = Kind::kBool,
       .description =
           "Whether other replicas take over from a node whose disk hangs or is slow, or "
           "that its peers cannot reach. Health reports such a node in either case."},
      Number(
          "weir.self.healing.max.marks.per.hour", "20", 1, 10'000,
          "How often in an hour other replicas may take over from a slow disk, and as often from "
          "a hung disk or an unreachable node. 1 to 10000."),
      Number("weir.self.healing.max.nodes.percent", "49", 0, 100,
             "From how many of the active nodes other replicas may take over at one time. One is "
             "always allowed. 0 to 100."),
  };
}

std::vector<Definition> OfTieredStorage() {
  return {
      Number("weir.remote.loss.window.ms", "3600000", 1000, 31'536'000'000,
             "How much of the most recent history a restore from the bucket may lack. Records of "
             "tiered topics are uploaded, and the metadata and group offsets are backed up, at "
             "least twice in this time. Milliseconds, from a second to a year."),
      Number("weir.remote.backup.retention.ms", "-1", -1, 31'536'000'000,
             "How long the bucket keeps a backup, and with it the records that have been deleted "
             "since. Milliseconds, up to a year. -1 is 24 times weir.remote.loss.window.ms."),
      Number("weir.remote.scrub.bytes.per.second", "1048576", 0, int64_t{1} << 40,
             "How fast one node reads the objects in the bucket in the background, to verify their "
             "checksums. 0 turns that off. Missing objects are found in any case."),
  };
}

const std::vector<Definition>& Table() {
  static const std::vector<Definition> table = [] {
    std::vector<Definition> all = OfBrokers();
    std::ranges::move(OfCoordinators(), std::back_inserter(all));
    std::ranges::move(OfGroupOverrides(), std::back_inserter(all));
    std::ranges::move(ShareAndStreamsClusterConfigs(), std::back_inserter(all));
    std::ranges::move(OfRoutes(), std::back_inserter(all));
    std::ranges::move(OfSelfHealing(), std::back_inserter(all));
    std::ranges::move(OfTieredStorage(), std::back_inserter(all));
    std::ranges::sort(all, {}, &Definition::key);
    return all;
  }();
  return table;
}

constexpr int64_t kMinuteMs = 60'000;
constexpr int64_t kHourMs = 60 * kMinuteMs;

constexpr BrokerName kBrokerNames[] = {
    {"log.cleaner.delete.retention.ms", "delete.retention.ms"},
    {"log.cleaner.max.compaction.lag.ms", "max.compaction.lag.ms"},
    {"log.cleaner.min.cleanable.ratio", "min.cleanable.dirty.ratio"},
    {"log.cleaner.min.compaction.lag.ms", "min.compaction.lag.ms"},
    {"log.cleanup.policy", "cleanup.policy"},
    {"log.flush.interval.messages", "flush.messages"},
    {"log.flush.interval.ms", "flush.ms"},
    {"log.flush.scheduler.interval.ms", "flush.ms"},
    {"log.index.interval.bytes", "index.interval.bytes"},
    {"log.index.size.max.bytes", "segment.index.bytes"},
    {"log.local.retention.bytes", "local.retention.bytes"},
    {"log.local.retention.ms", "local.retention.ms"},
    {"log.message.timestamp.after.max.ms", "message.timestamp.after.max.ms"},
    {"log.message.timestamp.before.max.ms", "message.timestamp.before.max.ms"},
    {"log.message.timestamp.type", "message.timestamp.type"},
    {"log.preallocate", "preallocate"},
    {"log.remote.copy.lag.bytes", "remote.copy.lag.bytes"},
    {"log.remote.copy.lag.ms", "remote.copy.lag.ms"},
    {"log.retention.bytes", "retention.bytes"},
    {"log.retention.hours", "retention.ms", kHourMs},
    {"log.retention.minutes", "retention.ms", kMinuteMs},
    {"log.retention.ms", "retention.ms"},
    {"log.roll.hours", "segment.ms", kHourMs},
    {"log.roll.jitter.hours", "segment.jitter.ms", kHourMs},
    {"log.roll.jitter.ms", "segment.jitter.ms"},
    {"log.roll.ms", "segment.ms"},
    {"log.segment.bytes", "segment.bytes"},
    {"log.segment.delete.delay.ms", "file.delete.delay.ms"},
    {"message.max.bytes", "max.message.bytes"},
};

const BrokerName* FindBrokerName(std::string_view name) {
  const auto* found = std::ranges::find(kBrokerNames, name, &BrokerName::name);
  return found == std::end(kBrokerNames) ? nullptr : found;
}

}  // namespace

std::span<const Definition> ClusterConfigDefinitions() { return Table(); }

const Definition* FindClusterConfig(std::string_view key) {
  auto found = std::ranges::lower_bound(Table(), key, {}, &Definition::key);
  return found == Table().end() || found->key != key ? nullptr : &*found;
}

const Definition* FindConfig(std::string_view key) {
  const Definition* of_topics = FindTopicConfig(key);
  return of_topics != nullptr ? of_topics : FindClusterConfig(key);
}

std::span<const BrokerName> BrokerNames() { return kBrokerNames; }

std::string_view TopicConfigOfBrokers(std::string_view name) {
  const BrokerName* broker = FindBrokerName(name);
  return broker == nullptr ? "" : broker->key;
}

std::string ValueOfBrokers(std::string_view name, const std::string& value) {
  const BrokerName* broker = FindBrokerName(name);
  // Validation parses with the same function, so it refuses whatever is not converted here.
  const auto number = ParseNumber(value);
  // -1 is without limit in every unit.
  if (broker == nullptr || broker->unit == 1 || !number || *number < 0) return value;
  if (*number > kMaxLong / broker->unit) return value + " times " + std::to_string(broker->unit);
  return std::to_string(*number * broker->unit);
}

std::string_view NameAmongBrokers(std::string_view key) {
  const auto* found = std::ranges::find_if(
      kBrokerNames, [&](const BrokerName& each) { return each.key == key && each.unit == 1; });
  return found == std::end(kBrokerNames) ? key : found->name;
}

std::optional<std::string> ValueAmongBrokers(std::string_view name, std::string_view value) {
  const BrokerName* broker = FindBrokerName(name);
  if (broker == nullptr || broker->unit == 1) return std::string(value);
  const auto number = ParseNumber(value);
  if (!number || *number < 0) return std::string(value);
  if (*number % broker->unit != 0) return std::nullopt;
  return std::to_string(*number / broker->unit);
}

}  // namespace weir::metadata

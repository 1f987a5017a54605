// SPDX-License-Identifier: Apache-2.0
// Whether each setting can destroy, at each level at which it can be set, and that it then asks. A
// new setting fails here until it has a row.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <iterator>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "common/metadata/client_metrics_config.h"
#include "common/metadata/cluster_config_table.h"
#include "common/metadata/group_config.h"
#include "common/metadata/topic_config_table.h"
#include "proto/admin/queues.pb.h"
#include "tests/edges/security/consent_fixture.h"

namespace weir::edges {
namespace {

using metadata::ConfigDefinition;
using testing::HasSubstr;
using Settings = std::map<std::string, std::string>;

constexpr char kUpdate[] = "Configs/UpdateConfigs";

struct Hazard {
  std::string key;
  Settings before;
  // Empty: the setting is reset.
  std::string value;
  std::string effect;
  friend void PrintTo(const Hazard& each, std::ostream* out) {
    *out << each.key << '=' << each.value;
  }
};

const Settings kCompacted = {{"cleanup.policy", "compact"}, {"min.compaction.lag.ms", "86400000"}};

const std::vector<Hazard> kHazards = {
    {"cleanup.policy",
     {},
     "compact",
     "deletes the records of orders that have no key, or whose key"},
    {"cleanup.policy", kCompacted, "", "deletes the records of orders that are older than 7d"},
    {"delete.retention.ms", kCompacted, "1000", "deletes the tombstones of orders after 1s"},
    {"errors.deadletterqueue.copy.record.enable",
     {{"errors.deadletterqueue.topic.name", "dlq.missing"}},
     "false",
     "give up the contents of the records whose dead letters are not written yet: 1 record"},
    {"group.errors.deadletterqueue.copy.record.enable",
     {{"group.errors.deadletterqueue.topic.name", "dlq.missing"}},
     "false",
     "makes queues give up the contents"},
    {"errors.deadletterqueue.topic.name",
     {{"errors.deadletterqueue.topic.name", "dlq.missing"}},
     "",
     "makes queue workers drop the records whose dead letters are not written yet: 1 record"},
    {"group.errors.deadletterqueue.topic.name",
     {{"group.errors.deadletterqueue.topic.name", "dlq.missing"}},
     "",
     "makes queues drop the records whose dead letters are not written yet"},
    {"min.compaction.lag.ms", kCompacted, "", "whose key has a later record: it has up to 5"},
    {"min.insync.replicas", {}, "1", "lets the failure of 1 replica lose acknowledged records"},
    {"min.insync.replicas",
     {{"min.insync.replicas", "3"}},
     "",
     "lose acknowledged records of orders"},
    {"offsets.retention.minutes", {}, "1", "has not read their topic for 1m: you can see 1 group"},
    {"remote.log.delete.on.disable",
     {{"local.retention.ms", "1"},
      {"remote.storage.enable", "false"},
      {"remote.log.copy.disable", "true"}},
     "true",
     "that are only in the bucket: 5 records"},
    {"remote.storage.enable",
     {{"local.retention.ms", "1"}, {"remote.log.delete.on.disable", "true"}},
     "false",
     "that are only in the bucket: 5 records"},
    {"retention.bytes", {}, "1", "beyond 1 byte in a partition: it has 5 records"},
    {"retention.ms",
     {},
     "45000000",
     "older than 12h30m: it has 5 records, and loses 0 records now"},
    {"retention.ms", {{"retention.ms", "-1"}}, "", "older than 7d"},
    {"unclean.leader.election.enable",
     {},
     "true",
     "lets a leader election lose acknowledged records"},
    {"weir.durability", {}, "cache", "lets a power failure lose acknowledged records"},
    {"weir.remote.backup.retention.ms", {}, "0", "expires the backups that are older than"},
    {"weir.remote.loss.window.ms", {}, "1000", "expires the backups that are older than 24s"},
};

constexpr char kDestroyNothing[] = R"(
auto.create.topics.enable auto.leader.rebalance.enable background.threads compression.gzip.level
compression.lz4.level compression.type compression.zstd.level confluent.key.schema.validation
confluent.key.subject.name.strategy confluent.schema.validation.context.name
confluent.value.schema.validation confluent.value.subject.name.strategy connections.max.idle.ms
consumer.assignment.interval.ms consumer.heartbeat.interval.ms consumer.session.timeout.ms
default.replication.factor errors.deadletterqueue.auto.create.topics.enable
errors.deadletterqueue.group.enable errors.deadletterqueue.topic.name.prefix file.delete.delay.ms
flush.messages flush.ms follower.replication.throttled.rate follower.replication.throttled.replicas
group.consumer.assignment.interval.ms group.consumer.heartbeat.interval.ms
group.consumer.max.assignment.interval.ms group.consumer.max.heartbeat.interval.ms
group.consumer.max.session.timeout.ms group.consumer.max.size
group.consumer.min.assignment.interval.ms group.consumer.min.heartbeat.interval.ms
group.consumer.min.session.timeout.ms group.consumer.session.timeout.ms
group.initial.rebalance.delay.ms group.max.session.timeout.ms group.max.size
group.min.session.timeout.ms group.share.assignment.interval.ms group.share.auto.offset.reset
group.share.delivery.count.limit group.share.heartbeat.interval.ms group.share.isolation.level
group.share.max.assignment.interval.ms group.share.max.delivery.count.limit
group.share.max.heartbeat.interval.ms group.share.max.partition.max.record.locks
group.share.max.record.lock.duration.ms group.share.max.session.timeout.ms
group.share.max.share.sessions group.share.max.size group.share.min.assignment.interval.ms
group.share.min.delivery.count.limit group.share.min.heartbeat.interval.ms
group.share.min.partition.max.record.locks group.share.min.record.lock.duration.ms
group.share.min.session.timeout.ms group.share.partition.max.record.locks
group.share.record.lock.duration.ms group.share.renew.acknowledge.enable
group.share.session.timeout.ms group.streams.acceptable.recovery.lag
group.streams.assignment.interval.ms group.streams.assignor.name group.streams.heartbeat.interval.ms
group.streams.initial.rebalance.delay.ms group.streams.max.assignment.interval.ms
group.streams.max.heartbeat.interval.ms group.streams.max.session.timeout.ms group.streams.max.size
group.streams.max.standby.replicas group.streams.max.warmup.replicas
group.streams.min.assignment.interval.ms group.streams.min.heartbeat.interval.ms
group.streams.min.session.timeout.ms group.streams.min.task.offset.interval.ms
group.streams.num.standby.replicas group.streams.num.warmup.replicas
group.streams.session.timeout.ms group.streams.task.offset.interval.ms index.interval.bytes
internal.segment.bytes interval.ms leader.replication.throttled.rate
leader.replication.throttled.replicas local.retention.bytes local.retention.ms
log.cleaner.backoff.ms log.cleaner.dedupe.buffer.size log.cleaner.io.buffer.load.factor
log.cleaner.io.buffer.size log.cleaner.io.max.bytes.per.second log.cleaner.threads match
max.compaction.lag.ms max.connections max.connections.per.ip max.decompressed.message.bytes
max.message.bytes message.timestamp.after.max.ms message.timestamp.before.max.ms
message.timestamp.type metrics min.cleanable.dirty.ratio num.io.threads num.network.threads
num.partitions num.recovery.threads.per.data.dir num.replica.fetchers offset.metadata.max.bytes
offsets.retention.check.interval.ms offsets.topic.num.partitions offsets.topic.replication.factor
offsets.topic.segment.bytes preallocate producer.id.expiration.ms remote.copy.lag.bytes
remote.copy.lag.ms remote.log.copy.disable replica.alter.log.dirs.io.max.bytes.per.second
replica.selector.class segment.bytes segment.index.bytes segment.jitter.ms segment.ms
share.assignment.interval.ms share.auto.offset.reset share.delivery.count.limit
share.heartbeat.interval.ms share.isolation.level share.partition.max.record.locks
share.record.lock.duration.ms share.renew.acknowledge.enable share.session.timeout.ms
socket.request.max.bytes streams.acceptable.recovery.lag streams.assignment.interval.ms
streams.assignor.name streams.heartbeat.interval.ms streams.initial.rebalance.delay.ms
streams.num.standby.replicas streams.num.warmup.replicas streams.session.timeout.ms
streams.task.offset.interval.ms transaction.max.timeout.ms transaction.state.log.num.partitions
transaction.state.log.replication.factor transaction.state.log.segment.bytes
transactional.id.expiration.ms weir.acks.follower.wait.ms weir.client.racks
weir.failed.directory.grace.ms weir.group.share.order.by.key
weir.group.share.partition.max.waiting.records weir.group.share.retry.delay.ms
weir.group.share.retry.factor weir.group.share.retry.max.delay.ms weir.leader.racks
weir.remote.scrub.bytes.per.second weir.route.max.per.owner weir.schema.validation.mode
weir.schema.validation.scope weir.self.healing.after.ms weir.self.healing.disk.bytes.per.second
weir.self.healing.disk.latency.factor weir.self.healing.disk.latency.ms weir.self.healing.enable
weir.self.healing.max.marks.per.hour weir.self.healing.max.nodes.percent weir.share.order.by.key
weir.share.partition.max.waiting.records weir.share.retry.delay.ms weir.share.retry.factor
weir.share.retry.max.delay.ms
)";

std::set<std::string> HarmlessKeys() {
  std::istringstream words(kDestroyNothing);
  return {std::istream_iterator<std::string>(words), {}};
}

// For each key, the resources for which it can be set, with its definition.
using Levels = std::multimap<std::string, std::pair<std::string, const ConfigDefinition*>>;

Levels AllLevels() {
  Levels levels;
  const auto add = [&](std::string_view key, const char* level,
                       const ConfigDefinition& definition) {
    if (!definition.is_fixed) levels.emplace(key, std::pair(level, &definition));
  };
  for (const ConfigDefinition& each : metadata::TopicConfigDefinitions()) {
    if (!each.is_of_cluster) add(each.key, "topics/orders", each);
    if (each.is_of_node) add(each.key, "nodes/1", each);
    add(each.key, "cluster", each);
  }
  for (const ConfigDefinition& each : metadata::ClusterConfigDefinitions()) {
    if (each.is_of_node) add(each.key, "nodes/1", each);
    add(each.key, "cluster", each);
  }
  for (const auto& each : metadata::GroupConfigDefinitions()) {
    add(each.key, "groups/workers", *metadata::FindConfig(each.default_key));
  }
  for (const auto& each : metadata::ClientMetricsConfigDefinitions()) {
    add(each.key, "clientMetrics/all", each);
  }
  return levels;
}

std::vector<std::string> ExtremesOf(const ConfigDefinition& definition) {
  using enum ConfigDefinition::Kind;
  if (definition.kind == kBool) return {"true", "false"};
  if (definition.kind == kNumber || definition.kind == kRatio) {
    return {std::to_string(definition.min), std::to_string(std::max<int64_t>(definition.min, 1)),
            std::to_string(definition.max)};
  }
  std::vector<std::string> values = {std::string(definition.default_value)};
  values.insert(values.end(), definition.choices.begin(), definition.choices.end());
  return values;
}

std::string Update(const std::string& level, const Settings& settings) {
  std::string text = "name: 'configs/" + level + "'";
  for (const auto& [key, value] : settings) {
    text += value.empty() ? " reset: '" + key + "'"
                          : " set { key: '" + key + "' value: '" + value + "' }";
  }
  return text;
}

TEST(EverySetting, IsKnownToDestroyOrNot) {
  std::set<std::string> listed = HarmlessKeys();
  for (const Hazard& each : kHazards) EXPECT_FALSE(HarmlessKeys().contains(each.key)) << each.key;
  for (const Hazard& each : kHazards) listed.insert(each.key);
  std::set<std::string> defined;
  for (const auto& [key, level] : AllLevels()) defined.insert(key);
  EXPECT_THAT(listed, testing::ContainerEq(defined));
}

using HarmlessSetting = ConsentTest;

TEST_F(HarmlessSetting, AsksNothingAndLosesNothingAtItsExtremes) {
  const std::set<std::string> harmless = HarmlessKeys();
  for (const auto& [key, where] : AllLevels()) {
    if (!harmless.contains(key)) continue;
    const auto& [level, definition] = where;
    for (const std::string& value : ExtremesOf(*definition)) {
      SCOPED_TRACE(testing::Message() << level << ' ' << key << '=' << value);
      const Received set = CallAdmin(kAdmin, kUpdate, Update(level, {{key, value}}));
      // Some values contradict another setting.
      if (set.reason() == "INVALID_CONFIG") continue;
      ASSERT_TRUE(set.status.ok()) << set.status;
      // Retention comes to each partition once in ten seconds.
      Wait(std::chrono::seconds(level == "topics/orders" ? 11 : 1));
      Must(kUpdate, Update(level, {{key, ""}}));
    }
    SCOPED_TRACE(key);
    const auto found = Must("Records/SearchRecords", "name: 'topics/orders' start: START_OLDEST");
    ASSERT_EQ(found.As<admin::v1::SearchRecordsResponse>().records_size(), 5);
    ASSERT_EQ(CommittedByBilling(), 2);
  }
}

using HazardAt = std::pair<Hazard, std::string>;

std::vector<HazardAt> HazardsAtEachLevel() {
  std::vector<HazardAt> cases;
  const Levels levels = AllLevels();
  for (const Hazard& hazard : kHazards) {
    for (auto [at, end] = levels.equal_range(hazard.key); at != end; ++at) {
      cases.emplace_back(hazard, at->second.first);
    }
  }
  return cases;
}

class HazardousSetting : public ConsentTest, public testing::WithParamInterface<HazardAt> {
 protected:
  // The records are in the bucket, and there is a backup from an hour ago.
  void FillBucket() {
    Consent(kUpdate,
            Update("topics/orders", {{"local.retention.ms", "1"}, {"segment.ms", "1000"}}));
    Wait(std::chrono::seconds(30));
    Must("Restores/CreateBackup", "");
    Wait(std::chrono::minutes(10));
  }
  void RejectOneRecord() {
    Must("Groups/SeekGroup",
         "name: 'groups/workers' topics: 'orders' offset: 4 is_share_group: true");
    const auto received =
        Must("Queues/ReceiveRecords", "name: 'queues/workers' topic: 'orders' wait_ms: 5000")
            .As<admin::v1::ReceiveRecordsResponse>();
    ASSERT_EQ(received.records_size(), 1);
    Must("Queues/AcknowledgeRecords",
         "name: 'queues/workers' topic: 'orders' reject: '" + received.records(0).receipt() + "'");
    Wait(std::chrono::seconds(5));
  }
};

TEST_P(HazardousSetting, NeedsTheTokenOfItsPreview) {
  const auto& [hazard, level] = GetParam();
  if (hazard.key.contains("remote")) FillBucket();
  if (!hazard.before.empty()) Consent(kUpdate, Update(level, hazard.before));
  if (hazard.key.contains("deadletter")) RejectOneRecord();
  const std::string request = Update(level, {{hazard.key, hazard.value}});
  const auto configs = cluster_.metadata().configs;
  const Received refused = CallAdmin(kAdmin, kUpdate, request);
  EXPECT_EQ(refused.reason(), "CONSENT_REQUIRED") << refused.status;
  EXPECT_THAT(refused.status.message, HasSubstr(hazard.effect));
  EXPECT_EQ(Call(kAdmin, ControllerPort(), "/weir.admin.v1.Configs/UpdateConfigs",
                 Request("/weir.admin.v1.Configs/UpdateConfigs", request))
                .reason(),
            "CONSENT_REQUIRED");
  EXPECT_TRUE(cluster_.metadata().configs == configs);
  Consent(kUpdate, request);
  EXPECT_FALSE(cluster_.metadata().configs == configs);
}

INSTANTIATE_TEST_SUITE_P(EachLevel, HazardousSetting, testing::ValuesIn(HazardsAtEachLevel()));

using SafeChange = ConsentTest;

TEST_F(SafeChange, StoresAValueWithoutItsBlanks) {
  Must(kUpdate, Update("groups/workers", {{"share.auto.offset.reset", "earliest "}}));
  Must("Topics/CreateTopic", "topic: 'new' configs { key: 'retention.ms' value: ' 5000 ' }");
  for (const auto& [key, value] : cluster_.metadata().configs)
    EXPECT_FALSE(value.contains(' ')) << key.key;
}

TEST_F(SafeChange, OfAHazardousSettingAsksNothing) {
  Must(kUpdate, Update("topics/orders", {{"retention.ms", "-1"}, {"min.insync.replicas", "3"}}));
  Must(kUpdate,
       Update("topics/orders", {{"min.compaction.lag.ms", "0"}, {"delete.retention.ms", "0"}}));
  Must(kUpdate, Update("topics/orders", {{"remote.storage.enable", "false"}}));
  // The default is overridden for orders, and payroll has no records.
  Must(kUpdate, Update("cluster", {{"retention.ms", "1"}}));
  Must(kUpdate, Update("topics/payroll", {{"cleanup.policy", "compact"}}));
  Must("Topics/AddPartitions", "name: 'topics/payroll' partition_count: 2");
  Must("Topics/AddPartitions", "name: 'topics/orders' partition_count: 2");
}

}  // namespace
}  // namespace weir::edges

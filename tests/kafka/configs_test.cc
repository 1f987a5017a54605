// SPDX-License-Identifier: Apache-2.0
// Configs of topics, of nodes and of the cluster, as Kafka's tools read and change them.
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "storage/kafka/schema/alter_configs.h"
#include "storage/kafka/schema/describe_configs.h"
#include "storage/kafka/schema/incremental_alter_configs.h"
#include "storage/kafka/schema/list_config_resources.h"
#include "storage/kafka/schema/metadata.h"
#include "tests/kafka/kafka_fixture.h"

namespace weir::kafka {
namespace {

using std::chrono::seconds;

constexpr int8_t kTopic = 2;
constexpr int8_t kBroker = 4;
constexpr int8_t kLogger = 8;
constexpr int8_t kMetrics = 16;
constexpr int8_t kGroup = 32;

constexpr int8_t kSet = 0;
constexpr int8_t kDelete = 1;
constexpr int8_t kAppend = 2;
constexpr int8_t kSubtract = 3;

constexpr std::string_view kSession = "consumer.session.timeout.ms";
constexpr std::string_view kSessionMin = "group.consumer.min.session.timeout.ms";

struct Change {
  std::string_view name;
  int8_t operation = kSet;
  std::optional<std::string_view> value = std::nullopt;
};

// All by one node: it answers a change when it has applied it, and others may do so later.
class ConfigsTest : public KafkaTest {
 protected:
  // The refusal; NONE where it is done.
  Refusal Alter(int8_t type, std::string_view name, const std::vector<Change>& changes,
                bool validate_only = false) {
    IncrementalAlterConfigsRequest request{
        .resources = {{.resource_type = type, .resource_name = name}},
        .validate_only = validate_only};
    for (const Change& change : changes) {
      request.resources.front().configs.push_back(
          {.name = change.name, .config_operation = change.operation, .value = change.value});
    }
    return RefusalIn(Ask<IncrementalAlterConfigsApi>("node-1", request).response);
  }
  template <class Response>
  static Refusal RefusalIn(const Response& response) {
    EXPECT_EQ(response.responses.size(), 1u);
    if (response.responses.empty()) return {};
    const auto& answer = response.responses.front();
    return {static_cast<ErrorCode>(answer.error_code),
            std::string(answer.error_message.value_or(""))};
  }

  // Without keys: all.
  Received<DescribeConfigsApi> Describe(int8_t type, std::string_view name,
                                        std::vector<std::string_view> keys = {}) {
    DescribeConfigsRequest request{.include_synonyms = true, .include_documentation = true};
    request.resources.push_back(
        {.resource_type = type, .resource_name = name, .configuration_keys = std::move(keys)});
    return Ask<DescribeConfigsApi>("node-1", request);
  }
  // What is set for one thing, and by whom.
  std::string Value(int8_t type, std::string_view name, std::string_view key) {
    auto answer = Describe(type, name, {key});
    const auto& configs = answer.response.results.at(0).configs;
    if (configs.empty()) return "none";
    return std::string(configs.front().value.value_or("null")) + " from " +
           std::to_string(configs.front().config_source);
  }
  // Asks for it as a producer does.
  MetadataResponse::Topic Use(std::string_view topic, bool may_create = true) {
    MetadataRequest request{.allow_auto_topic_creation = may_create};
    request.topics->push_back({.name = topic});
    auto answer = Ask<MetadataApi>("node-1", request);
    auto found = answer.response.topics.at(0);
    found.name = topic;
    return found;
  }
};

TEST_F(ConfigsTest, SayWhereTheirValuesComeFrom) {
  EXPECT_EQ(Alter(kBroker, "", {{"log.retention.hours", kSet, "2"}}).code, ErrorCode::kNone);
  EXPECT_EQ(Alter(kTopic, "orders", {{"retention.ms", kSet, "5"}}).code, ErrorCode::kNone);
  auto answer = Describe(kTopic, "orders", {"retention.ms"});
  const auto& result = answer.response.results.at(0);
  EXPECT_EQ(result.error_code, 0);
  EXPECT_FALSE(result.error_message);
  ASSERT_EQ(result.configs.size(), 1u);
  const auto& config = result.configs.front();
  EXPECT_EQ(config.value, "5");
  EXPECT_FALSE(config.read_only);
  EXPECT_EQ(config.config_type, 5) << "it is a long";
  EXPECT_TRUE(config.documentation->contains("Milliseconds"));
  std::string synonyms;
  for (const auto& each : config.synonyms) {
    synonyms += std::string(each.name) + "=" + std::string(*each.value) + " ";
  }
  EXPECT_EQ(synonyms, "retention.ms=5 log.retention.ms=7200000 log.retention.ms=604800000 ");
}

TEST_F(ConfigsTest, HaveTheNamesAndUnitsOfKafkasBrokers) {
  EXPECT_EQ(Alter(kBroker, "",
                  {{"log.retention.hours", kSet, "2"},
                   {"num.partitions", kSet, "6"},
                   {"background.threads", kSet, "3"}})
                .code,
            ErrorCode::kNone);
  std::map<std::string, std::string> of_cluster;
  auto answer = Describe(kBroker, "");
  for (const auto& each : answer.response.results.at(0).configs) {
    of_cluster.emplace(each.name, *each.value);
  }
  of_cluster.erase("min.insync.replicas");
  EXPECT_EQ(of_cluster, (std::map<std::string, std::string>{{"background.threads", "3"},
                                                            {"log.retention.ms", "7200000"},
                                                            {"num.partitions", "6"}}));
  EXPECT_EQ(Value(kBroker, "3", "log.retention.hours"), "2 from 3");
  EXPECT_EQ(Value(kBroker, "3", "log.retention.minutes"), "120 from 3");
  EXPECT_EQ(Value(kBroker, "3", "log.roll.hours"), "168 from 5");
  EXPECT_EQ(Value(kBroker, "3", "node.id"), "3 from 4");
  EXPECT_EQ(Value(kBroker, "3", "log.retention.days"), "none");
  EXPECT_EQ(Alter(kBroker, "", {{"log.retention.minutes", kSet, "3"}}).code, ErrorCode::kNone);
  EXPECT_EQ(Value(kBroker, "3", "log.retention.hours"), "null from 3");
}

TEST_F(ConfigsTest, BoundTheConnectionsOfANode) {
  for (std::string_view key : {"max.connections", "max.connections.per.ip"}) {
    ASSERT_EQ(Alter(kBroker, "1", {{key, kSet, "2"}}).code, ErrorCode::kNone);
    EXPECT_EQ(Value(kBroker, "1", key), "2 from 2");
    EXPECT_EQ(Value(kBroker, "2", key), "100000 from 5");
    // The first is the one that has asked.
    auto second = Connect("node-1");
    EXPECT_FALSE(EndsWithin(*second, seconds(1))) << key;
    EXPECT_TRUE(EndsWithin(*Connect("node-1"), seconds(1))) << key;
    second = nullptr;
    cluster_.world().RunFor(seconds(1));
    EXPECT_FALSE(EndsWithin(*Connect("node-1"), seconds(1))) << key;
    ASSERT_EQ(Alter(kBroker, "1", {{key, kDelete}}).code, ErrorCode::kNone);
  }
}

TEST_F(ConfigsTest, SayWhenAConnectionIsIdle) {
  ASSERT_EQ(Alter(kBroker, "", {{"connections.max.idle.ms", kSet, "5000"}}).code, ErrorCode::kNone);
  auto client = Connect("node-1");
  EXPECT_FALSE(EndsWithin(*client, seconds(4)));
  EXPECT_TRUE(EndsWithin(*client, seconds(2)));
}

TEST_F(ConfigsTest, BoundARequest) {
  ASSERT_EQ(Alter(kBroker, "", {{"socket.request.max.bytes", kSet, "2000"}}).code,
            ErrorCode::kNone);
  auto client = Connect("node-1");
  for (size_t bytes : {1900, 2000}) {
    const std::string name(bytes, 'a');
    MetadataRequest request;
    request.topics->push_back({.name = name});
    client->Send<MetadataApi>(request, 12, [](auto) {});
    EXPECT_EQ(EndsWithin(*client, seconds(1)), bytes == 2000);
  }
}

TEST_F(ConfigsTest, AreChangedOneByOneOrAllAtOnce) {
  EXPECT_EQ(Alter(kTopic, "orders",
                  {{"cleanup.policy", kAppend, "compact"},
                   {"retention.ms", kSet, "5"},
                   {"min.insync.replicas", kDelete}})
                .code,
            ErrorCode::kNone);
  EXPECT_EQ(Value(kTopic, "orders", "cleanup.policy"), "delete,compact from 1");
  EXPECT_NE(Value(kTopic, "orders", "min.insync.replicas"), "2 from 1");
  EXPECT_EQ(Alter(kTopic, "orders", {{"cleanup.policy", kSubtract, "delete"}}).code,
            ErrorCode::kNone);
  EXPECT_EQ(Value(kTopic, "orders", "cleanup.policy"), "compact from 1");
  EXPECT_EQ(Alter(kTopic, "orders", {{"retention.ms", kSet, "6"}}, true).code, ErrorCode::kNone);
  EXPECT_EQ(Value(kTopic, "orders", "retention.ms"), "5 from 1") << "it was only asked whether";

  AlterConfigsRequest all{.resources = {{.resource_type = kTopic,
                                         .resource_name = "orders",
                                         .configs = {{.name = "segment.ms", .value = "7"}}}}};
  EXPECT_EQ(RefusalIn(Ask<AlterConfigsApi>("node-1", all).response).code, ErrorCode::kNone);
  EXPECT_EQ(Value(kTopic, "orders", "segment.ms"), "7 from 1");
  EXPECT_EQ(Value(kTopic, "orders", "retention.ms"), "604800000 from 5");
}

TEST_F(ConfigsTest, RefuseInWordsThatHelp) {
  struct Case {
    int8_t type;
    const char* resource;
    Change change;
    ErrorCode code;
    const char* words;
  };
  using enum ErrorCode;
  for (const Case& c :
       {Case{kTopic, "none", {"retention.ms", kSet, "5"}, kUnknownTopicOrPartition, "'none'"},
        Case{kTopic, "orders", {"retention", kSet, "5"}, kInvalidConfig, "retention.ms"},
        Case{kTopic, "orders", {"retention.ms", kSet, "-7"}, kInvalidConfig, "at least -1"},
        Case{kTopic, "orders", {"retention.ms", kAppend, "5"}, kInvalidConfig, "no list"},
        Case{kTopic, "orders", {"retention.ms", kSet}, kInvalidRequest, "without a value"},
        Case{kTopic, "orders", {"retention.ms", 9, "5"}, kInvalidRequest, "0 sets it"},
        Case{kBroker, "", {"node.id", kSet, "5"}, kInvalidConfig, "cannot be set"},
        Case{kBroker, "1", {"num.partitions", kSet, "5"}, kInvalidConfig, "whole cluster"},
        Case{kBroker, "9", {"num.partitions", kSet, "5"}, kInvalidRequest, "9"},
        Case{kTopic, "a b", {"retention.ms", kSet, "5"}, kInvalidTopicException, "name"},
        Case{kBroker, "one", {"num.partitions", kSet, "5"}, kInvalidRequest, "by its number"},
        Case{kLogger, "1", {"root", kSet, "DEBUG"}, kInvalidConfig, "logger"},
        Case{kMetrics, "m", {"interval.ms", kSet, "5"}, kInvalidRequest, "from 100"},
        Case{kMetrics, "m", {"match", kSet, "user=a"}, kInvalidConfig, "client_id"},
        Case{kMetrics, "", {"metrics", kSet, "*"}, kInvalidRequest, "name a subscription"},
        Case{kGroup, "g", {"share.auto.offset.reset", kSet, "x"}, kInvalidConfig, "earliest"},
        Case{kGroup, "g", {"retention.ms", kDelete}, kInvalidConfig, "the nearest that is known"},
        Case{kGroup, "g", {kSession, kSet, "44999"}, kInvalidConfig, "min.session.timeout.ms"},
        Case{kGroup, "g", {kSession, kSet, "60001"}, kInvalidConfig, "(60000)"},
        Case{kGroup, "g", {kSession, kSet, "1m"}, kInvalidConfig, "\"1m\""},
        Case{kGroup, "g", {kSession, kAppend, "50000"}, kInvalidConfig, "no list"},
        Case{kGroup, "", {kSession, kSet, "50000"}, kInvalidRequest, "name a group"},
        Case{kGroup, "\xff", {kSession, kSet, "50000"}, kInvalidRequest, ""},
        Case{kBroker, "", {kSessionMin, kSet, "60001"}, kInvalidConfig, "must not be above"},
        Case{77, "x", {"x", kSet, "x"}, kInvalidRequest, "type 77"}}) {
    const Refusal refusal = Alter(c.type, c.resource, {c.change});
    EXPECT_EQ(refusal.code, c.code) << refusal;
    EXPECT_TRUE(refusal.message.contains(c.words)) << refusal;
  }
  for (const auto& [type, name, code] :
       {std::tuple(kTopic, "none", kUnknownTopicOrPartition),
        std::tuple(kTopic, "a/b", kInvalidTopicException),
        std::tuple(kBroker, "9", kInvalidRequest), std::tuple(kGroup, "", kInvalidRequest),
        std::tuple(kGroup, "g", kNone)}) {
    auto answer = Describe(type, name);
    EXPECT_EQ(answer.response.results.at(0).error_code, static_cast<int16_t>(code)) << name;
  }
}

TEST_F(ConfigsTest, OfOneGroupOverrideTheClustersWithinItsBounds) {
  using enum ErrorCode;
  EXPECT_EQ(Value(kGroup, "a/b", kSession), "45000 from 5");
  EXPECT_EQ(Alter(kGroup, "a/b", {{kSession, kSet, "50000"}}).code, kNone);
  EXPECT_EQ(Alter(kBroker, "", {{"group.consumer.session.timeout.ms", kSet, "9000"}}).code, kNone);
  EXPECT_EQ(Value(kGroup, "a/b", kSession), "50000 from 8");
  EXPECT_EQ(Value(kGroup, "other", kSession), "9000 from 3");
  const auto listed = Ask<ListConfigResourcesApi>("node-1", {.resource_types = {kGroup}});
  ASSERT_EQ(listed.response.config_resources.size(), 1U);
  EXPECT_EQ(listed.response.config_resources[0].resource_name, "a/b");

  EXPECT_EQ(Alter(kBroker, "", {{kSessionMin, kSet, "55000"}}).code, kNone);
  EXPECT_EQ(Value(kGroup, "a/b", kSession), "55000 from 8");
  EXPECT_EQ(Alter(kBroker, "", {{kSessionMin, kSet, "1000"}}).code, kNone);
  const Refusal too_short = Alter(kGroup, "a/b", {{kSession, kSet, "5000"}});
  EXPECT_TRUE(too_short.message.contains("interval.ms (5000) must be below")) << too_short;
  EXPECT_EQ(Alter(kGroup, "a/b", {{kSession, kDelete}}).code, kNone);
  EXPECT_EQ(Value(kGroup, "a/b", kSession), "9000 from 3");
}

// As kafka-reassign-partitions does it, before and after.
TEST_F(ConfigsTest, ThrottleSingleNodes) {
  EXPECT_EQ(Alter(kBroker, "2",
                  {{"leader.replication.throttled.rate", kSet, "1000"},
                   {"follower.replication.throttled.rate", kSet, "1000"}})
                .code,
            ErrorCode::kNone);
  EXPECT_EQ(Value(kBroker, "2", "leader.replication.throttled.rate"), "1000 from 2");
  EXPECT_EQ(Value(kBroker, "1", "leader.replication.throttled.rate"), "9223372036854775807 from 5");
  EXPECT_EQ(Alter(kBroker, "2",
                  {{"leader.replication.throttled.rate", kDelete},
                   {"follower.replication.throttled.rate", kDelete},
                   {"replica.alter.log.dirs.io.max.bytes.per.second", kDelete}})
                .code,
            ErrorCode::kNone);
  EXPECT_EQ(Value(kBroker, "2", "leader.replication.throttled.rate"), "9223372036854775807 from 5");
}

TEST_F(ConfigsTest, AreListedByWhoseTheyAre) {
  auto names = [&](std::vector<int8_t> types, int version) {
    auto answer = Ask<ListConfigResourcesApi>("node-1", {.resource_types = types}, version);
    std::string text = std::to_string(answer.response.error_code) + ":";
    for (const auto& each : answer.response.config_resources) {
      text += " " + std::string(each.resource_name);
    }
    return text;
  };
  EXPECT_EQ(names({kTopic, kTopic}, 1), "0: orders");
  EXPECT_EQ(names({}, 1), "0: orders 1 2 3 1 2 3") << "topics, brokers, and their loggers";
  EXPECT_EQ(names({}, 0), "0:") << "version 0 asks for clients' metrics";
  EXPECT_EQ(names({77}, 1), "35:");
}

TEST_F(ConfigsTest, OfASubscriptionToClientMetricsExistWhileOneIsSet) {
  const auto listed = [&] {
    return Ask<ListConfigResourcesApi>("node-1", {}, 0).response.config_resources.size();
  };
  EXPECT_EQ(Alter(kMetrics, "m", {{"metrics", kAppend, "a.,b."}}).code, ErrorCode::kNone);
  EXPECT_EQ(Alter(kMetrics, "m", {{"metrics", kSubtract, "a."}}).code, ErrorCode::kNone);
  EXPECT_EQ(Value(kMetrics, "m", "metrics"), "b. from 7");
  EXPECT_EQ(Value(kMetrics, "m", "interval.ms"), "300000 from 5");
  EXPECT_EQ(listed(), 1u);
  EXPECT_EQ(Alter(kMetrics, "m", {{"metrics", kDelete}}).code, ErrorCode::kNone);
  EXPECT_EQ(listed(), 0u);
}

TEST_F(ConfigsTest, DecideWhetherTheFirstUseMakesATopic) {
  const auto missing = static_cast<int16_t>(ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(Use("fresh").error_code, missing);
  EXPECT_EQ(Alter(kBroker, "",
                  {{"auto.create.topics.enable", kSet, "true"},
                   {"num.partitions", kSet, "2"},
                   {"default.replication.factor", kSet, "1"}})
                .code,
            ErrorCode::kNone);
  EXPECT_EQ(Use("fresh", false).error_code, missing) << "its client did not want it";
  const MetadataResponse::Topic made = Use("fresh");
  EXPECT_EQ(made.error_code, 0);
  ASSERT_EQ(made.partitions.size(), 2u);
  EXPECT_EQ(made.partitions.front().replica_nodes.size(), 1u);
  EXPECT_EQ(Use("a/b").error_code, static_cast<int16_t>(ErrorCode::kInvalidTopicException));
  EXPECT_EQ(Use("__consumer_offsets").error_code, missing) << "coordinators make it";
}

}  // namespace
}  // namespace weir::kafka

// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/requests/configs/config_listing.h"

#include <algorithm>
#include <charconv>
#include <limits>
#include <utility>

#include "common/metadata/client_metrics_config.h"
#include "common/metadata/cluster_config_table.h"
#include "common/metadata/group_config.h"
#include "common/metadata/mirror.h"
#include "common/metadata/topic_config.h"
#include "common/metadata/topic_config_table.h"
#include "common/mirroring/settings.h"
#include "storage/kafka/requests/cluster_view.h"
#include "storage/kafka/requests/configs/config_resource.h"

namespace weir::kafka {
namespace {

using metadata::ConfigDefinition;
using metadata::ConfigScope;

// In Kafka's numbers.
enum class ConfigType : int8_t {
  kBoolean = 1,
  kString = 2,
  kInt = 3,
  kLong = 5,
  kDouble = 6,
  kList = 7,
};

ConfigType TypeOf(const ConfigDefinition& definition) {
  using Kind = ConfigDefinition::Kind;
  switch (definition.kind) {
    case Kind::kNumber:
      return definition.max > std::numeric_limits<int32_t>::max() ? ConfigType::kLong
                                                                  : ConfigType::kInt;
    case Kind::kRatio:
      return ConfigType::kDouble;
    case Kind::kBool:
      return ConfigType::kBoolean;
    case Kind::kOneOf:
      return metadata::ParseNumber(definition.default_value) ? ConfigType::kInt
                                                             : ConfigType::kString;
    case Kind::kListOf:
    case Kind::kReplicas:
    case Kind::kRacks:
    case Kind::kNetworkRacks:
      return ConfigType::kList;
    case Kind::kText:
    case Kind::kOffsetReset:
      break;
  }
  return ConfigType::kString;
}

std::string ListenersOf(const metadata::Node& node) {
  std::string all;
  for (const metadata::Listener& listener : node.listeners) {
    // These two speak gRPC.
    if (listener.name == "client" || listener.name == "internal") continue;
    all += (all.empty() ? "" : ",") + listener.name + "://" + listener.host + ":" +
           std::to_string(listener.port);
  }
  return all;
}

// A node's first name for it, where it has several.
bool IsUsualName(std::string_view name) {
  const std::string_view key = metadata::TopicConfigOfBrokers(name);
  return key.empty() || metadata::NameAmongBrokers(key) == name;
}

}  // namespace

ConfigListing::ConfigListing(const metadata::Image& image, const DescribeConfigsRequest& request)
    : image_(image), request_(request), of_cluster_(ValuesOf(ConfigScope::kCluster, "")) {}

ConfigListing::Values ConfigListing::ValuesOf(ConfigScope scope,
                                              const std::string& resource) const {
  Values values;
  image_.ForEachConfig(scope, resource, [&](const std::string& key, const std::string& value) {
    values.emplace_hint(values.end(), key, value);
  });
  return values;
}

Answer<std::vector<ConfigListing::Config>> ConfigListing::Of(
    const DescribeConfigsRequest::Resource& resource) {
  switch (const auto type = static_cast<ResourceType>(resource.resource_type)) {
    case ResourceType::kTopic: {
      auto topic = FindTopic(image_, resource.resource_name, Uuid());
      if (!topic) return std::unexpected(topic.error());
      return OfTopic(**topic);
    }
    case ResourceType::kBroker:
      if (resource.resource_name.empty()) return OfCluster(resource);
      return OfNode(resource.resource_name);
    case ResourceType::kBrokerLogger:
    case ResourceType::kClientMetrics:
    case ResourceType::kGroup:
      if (resource.resource_name.empty()) {
        return Refuse(ErrorCode::kInvalidRequest, "say whose configs are meant: the name is empty");
      }
      if (type == ResourceType::kGroup) return OfGroup(std::string(resource.resource_name));
      if (type == ResourceType::kBrokerLogger) return std::vector<Config>();
      return OfSubscription(std::string(resource.resource_name));
  }
  return Refuse(ErrorCode::kInvalidRequest,
                "there are no configs of type " + std::to_string(resource.resource_type));
}

std::vector<ConfigListing::Config> ConfigListing::OfTopic(const metadata::Topic& topic) {
  const Own own{ValuesOf(ConfigScope::kTopic, topic.id.ToString()), Source::kTopic};
  std::vector<Config> configs;
  for (ConfigDefinition definition : metadata::TopicConfigDefinitions()) {
    definition.default_value = metadata::BuiltInDefault(topic, definition.key);
    if (!definition.is_of_cluster) configs.push_back(Describe(definition, definition.key, own));
  }
  if (!image_.IsMirrored(topic.id)) return configs;
  Config& source = configs.emplace_back();
  source.name = mirror::kSourceClusterKey;
  source.value =
      image_.mirrors.Find(image_.mirrored_topics.Find(topic.id)->mirror)->source_cluster_id;
  source.read_only = true;
  source.config_source = static_cast<int8_t>(Source::kDefault);
  return configs;
}

std::vector<ConfigListing::Config> ConfigListing::OfGroup(const std::string& group) {
  std::vector<Config> configs;
  for (const auto& definition : metadata::GroupConfigDefinitions()) {
    Own own{{}, Source::kGroup};
    auto effective = metadata::EffectiveGroupConfig(image_, group, definition);
    if (!effective.is_default)
      own.values[definition.default_key] = Keep(std::move(effective.value));
    configs.push_back(
        Describe(*metadata::FindClusterConfig(definition.default_key), definition.key, own));
  }
  return configs;
}

std::vector<ConfigListing::Config> ConfigListing::OfSubscription(const std::string& subscription) {
  const Own own{ValuesOf(ConfigScope::kClientMetrics, subscription), Source::kClientMetrics};
  std::vector<Config> configs;
  for (const ConfigDefinition& definition : metadata::ClientMetricsConfigDefinitions()) {
    configs.push_back(Describe(definition, definition.key, own));
  }
  return configs;
}

Answer<std::vector<ConfigListing::Config>> ConfigListing::OfNode(std::string_view name) {
  int32_t id = 0;
  const char* end = name.data() + name.size();
  const bool is_number = std::from_chars(name.data(), end, id).ptr == end;
  const metadata::Node* node = is_number ? image_.nodes.Find(NodeId(id)) : nullptr;
  if (node == nullptr) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "there is no node \"" + std::string(name) +
                      "\": name one by its number, or none for the configs of the whole cluster");
  }
  std::vector<Config> configs =
      Settable({ValuesOf(ConfigScope::kNode, std::to_string(id)), Source::kNode});
  std::ranges::move(Fixed(*node), std::back_inserter(configs));
  return configs;
}

// What is set for it, as Kafka's brokers say it.
std::vector<ConfigListing::Config> ConfigListing::OfCluster(
    const DescribeConfigsRequest::Resource& resource) {
  std::vector<Config> configs = Settable({{}, Source::kCluster});
  const bool names_some = resource.configuration_keys && !resource.configuration_keys->empty();
  std::erase_if(configs, [&](const Config& config) {
    return config.config_source != static_cast<int8_t>(Source::kCluster) ||
           (!names_some && !IsUsualName(config.name));
  });
  return configs;
}

std::vector<ConfigListing::Config> ConfigListing::Settable(const Own& own) {
  std::vector<Config> configs;
  for (const metadata::BrokerName& each : metadata::BrokerNames()) {
    configs.push_back(Describe(*metadata::FindTopicConfig(each.key), each.name, own));
  }
  for (const ConfigDefinition& definition : metadata::TopicConfigDefinitions()) {
    if (metadata::NameAmongBrokers(definition.key) != definition.key) continue;
    configs.push_back(Describe(definition, definition.key, own));
  }
  for (const ConfigDefinition& definition : metadata::ClusterConfigDefinitions()) {
    if (!definition.is_fixed) configs.push_back(Describe(definition, definition.key, own));
  }
  return configs;
}

std::vector<ConfigListing::Config> ConfigListing::Fixed(const metadata::Node& node) {
  const std::map<std::string_view, std::string> said = {
      {"advertised.listeners", ListenersOf(node)},
      {"broker.rack", node.rack},
      {"node.id", std::to_string(node.id.value())}};
  Own own{{}, Source::kStart};
  for (const auto& [key, value] : said) own.values.emplace(key, Keep(value));
  std::vector<Config> configs;
  for (const ConfigDefinition& definition : metadata::ClusterConfigDefinitions()) {
    if (definition.is_fixed) configs.push_back(Describe(definition, definition.key, own));
  }
  return configs;
}

ConfigListing::Config ConfigListing::Describe(const ConfigDefinition& definition,
                                              std::string_view name, const Own& own) {
  // A topic's configs have no other unit.
  const bool is_topics = own.source == Source::kTopic;
  const bool inherits = is_topics || own.source == Source::kGroup;
  const std::string_view among_brokers =
      inherits && request_.include_synonyms ? metadata::NameAmongBrokers(definition.key) : name;
  // From the nearest to the default: the first of them holds.
  std::vector<DescribeConfigsResponse::Synonym> values;
  auto add = [&](std::string_view known_as, std::string_view value, Source source) {
    if (!values.empty() && !request_.include_synonyms) return;
    auto& added = values.emplace_back();
    added.name = known_as;
    added.value = value;
    added.source = static_cast<int8_t>(source);
    if (is_topics || name == definition.key) return;
    auto in_its_unit = metadata::ValueAmongBrokers(name, value);
    added.value = std::nullopt;
    if (in_its_unit) added.value = Keep(std::move(*in_its_unit));
  };
  if (auto at = own.values.find(definition.key); at != own.values.end()) {
    add(name, at->second, own.source);
  }
  if (auto at = of_cluster_.find(definition.key); at != of_cluster_.end()) {
    add(among_brokers, at->second, Source::kCluster);
  }
  add(among_brokers, definition.default_value, Source::kDefault);
  Config config{.name = name,
                .value = values.front().value,
                .read_only = definition.is_fixed,
                .config_source = values.front().source,
                .config_type = static_cast<int8_t>(TypeOf(definition)),
                .documentation = std::nullopt};
  if (request_.include_documentation) config.documentation = definition.description;
  if (request_.include_synonyms) config.synonyms = std::move(values);
  return config;
}

}  // namespace weir::kafka

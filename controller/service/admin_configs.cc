// SPDX-License-Identifier: Apache-2.0
// Configs of the cluster, of nodes, of topics, of groups and of subscriptions to client metrics.
#include <string>
#include <string_view>
#include <utility>

#include "common/access/security_services.h"
#include "common/base/strings.h"
#include "common/metadata/client_metrics_config.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/cluster_config_table.h"
#include "common/metadata/config_definition.h"
#include "common/metadata/group_config.h"
#include "common/metadata/share_config.h"
#include "common/metadata/topic_config.h"
#include "common/metadata/topic_config_table.h"
#include "common/mirroring/settings.h"
#include "controller/service/admin_methods.h"
#include "controller/service/admin_words.h"
#include "controller/service/names.h"
#include "controller/service/topic_effects.h"

namespace weir::service {
namespace {

using metadata::Image;

admin::v1::Config* Add(const std::string& key, const metadata::EffectiveConfig& effective,
                       admin::v1::GetConfigsResponse* response) {
  auto* config = response->add_configs();
  config->set_key(key);
  config->set_value(effective.value);
  config->set_is_default(effective.is_default);
  const metadata::ConfigDefinition* known = metadata::FindConfig(key);
  if (known == nullptr) return config;
  config->set_description(std::string(known->description));
  config->set_is_ignored(known->is_ignored);
  return config;
}

// For a setting of a topic, group or node, which falls back to the cluster's `cluster_key`.
// `own_source` is null where it has no value of its own.
void SetFallback(const Image& image, std::string_view cluster_key, const char* own_source,
                 admin::v1::Config* config) {
  const auto inherited = metadata::EffectiveClusterConfig(image, cluster_key);
  config->set_default_value(inherited.value);
  config->set_source(inherited.is_default ? "default" : "cluster");
  if (own_source != nullptr) config->set_source(own_source);
}

void AddOfTopic(const Image& image, const TopicId& topic, admin::v1::GetConfigsResponse* response) {
  for (const auto& definition : metadata::TopicConfigDefinitions()) {
    const std::string key(definition.key);
    const bool is_own =
        image.configs.Contains({metadata::ConfigScope::kTopic, topic.ToString(), key});
    auto* config = Add(key, metadata::EffectiveTopicConfig(image, topic, key), response);
    SetFallback(image, key, is_own ? "topic" : nullptr, config);
    if (metadata::EffectiveClusterConfig(image, key).is_default) {
      config->set_default_value(
          std::string(metadata::BuiltInDefault(*image.topics.Find(topic), key)));
    }
  }
}

void AddOfNode(const Image& image, NodeId node, admin::v1::GetConfigsResponse* response) {
  image.ForEachConfig(metadata::ConfigScope::kNode, std::to_string(node.value()),
                      [&](const std::string& key, const std::string& value) {
                        admin::v1::Config* config = Add(key, {value, false}, response);
                        // A newer controller may have stored a key that this one does not know.
                        if (metadata::FindConfig(key) != nullptr) {
                          SetFallback(image, key, "node", config);
                        }
                      });
}

void AddOfGroup(const Image& image, const std::string& group,
                admin::v1::GetConfigsResponse* response) {
  for (const auto& definition : metadata::GroupConfigDefinitions()) {
    const auto effective = metadata::EffectiveGroupConfig(image, group, definition);
    admin::v1::Config* config = Add(std::string(definition.key), effective, response);
    config->set_description(
        std::string(metadata::FindClusterConfig(definition.default_key)->description));
    SetFallback(image, definition.default_key, effective.is_default ? nullptr : "group", config);
  }
}

void AddOfSubscription(const Image& image, const std::string& subscription,
                       admin::v1::GetConfigsResponse* response) {
  for (const auto& definition : metadata::ClientMetricsConfigDefinitions()) {
    const auto effective =
        metadata::EffectiveClientMetricsConfig(image, subscription, definition.key);
    admin::v1::Config* config = Add(std::string(definition.key), effective, response);
    config->set_description(std::string(definition.description));
    config->set_default_value(std::string(definition.default_value));
    config->set_source(effective.is_default ? "default" : "subscription");
  }
}

void AddOfCluster(const Image& image, admin::v1::GetConfigsResponse* response) {
  image.ForEachConfig(metadata::ConfigScope::kCluster, "",
                      [&](const std::string& key, const std::string& value) {
                        Add(key, {value, false}, response);
                      });
  for (const auto& definition : metadata::ClusterConfigDefinitions()) {
    const auto effective = metadata::EffectiveClusterConfig(image, definition.key);
    const bool is_worth_a_word = !definition.is_fixed && !definition.is_ignored;
    if (effective.is_default && is_worth_a_word) {
      Add(std::string(definition.key), effective, response);
    }
  }
  for (admin::v1::Config& config : *response->mutable_configs()) {
    config.set_source(config.is_default() ? "default" : "cluster");
    if (const metadata::ConfigDefinition* known = metadata::FindConfig(config.key())) {
      config.set_default_value(std::string(known->default_value));
    }
  }
}

Answer<admin::v1::GetConfigsResponse> GetConfigs(const Image& image,
                                                 const admin::v1::GetConfigsRequest& request) {
  auto target = ConfigTargetIn(request.name());
  if (!target) return std::unexpected(target.error());
  admin::v1::GetConfigsResponse response;
  response.set_metadata_index(image.index.value());
  if (const auto* of = std::get_if<TopicConfigs>(&*target)) {
    const metadata::Topic* topic = image.TopicNamed(of->topic);
    if (!topic) return std::unexpected(NoTopic(of->topic));
    AddOfTopic(image, topic->id, &response);
    return response;
  }
  if (const auto* node = std::get_if<NodeConfigs>(&*target)) {
    AddOfNode(image, node->node, &response);
    return response;
  }
  if (const auto* of = std::get_if<GroupConfigs>(&*target)) {
    AddOfGroup(image, of->group, &response);
    return response;
  }
  if (const auto* of = std::get_if<ClientMetricsConfigs>(&*target)) {
    AddOfSubscription(image, of->subscription, &response);
    return response;
  }
  AddOfCluster(image, &response);
  return response;
}

Answer<admin::v1::ListConfigsResponse> ListConfigs(const AdminCalls* calls, const Image& image,
                                                   const admin::v1::ListConfigsRequest& request,
                                                   const host::Caller& caller) {
  constexpr size_t kPageBytesMax = 1 << 20;
  const bool is_of_topics = request.parent() == "configs/topics";
  if (!is_of_topics && request.parent() != "configs/groups") {
    return Refuse(ErrorCode::kInvalidRequest, "parent must be configs/topics or configs/groups");
  }
  const auto page = PageOf(request.page_size(), request.page_token());
  if (!page) return std::unexpected(page.error());
  const auto scope = is_of_topics ? metadata::ConfigScope::kTopic : metadata::ConfigScope::kGroup;
  access::ListingFilter filter(
      calls->security().access, caller, admin::v1::Configs::kListConfigs,
      security::Operation::kDescribeConfigs,
      is_of_topics ? security::ResourceType::kTopic : security::ResourceType::kGroup);
  admin::v1::ListConfigsResponse response;
  response.set_metadata_index(image.index.value());
  std::string last = page->after;
  size_t bytes = 0;
  auto at = image.configs.LowerBound({scope, last + '\0', ""});
  for (; at != image.configs.end() && at->first.scope == scope; ++at) {
    const auto& [setting, value] = *at;
    if (setting.key == metadata::kDeadLetterOwnerKey || setting.key == mirror::kFormerMirrorKey)
      continue;
    const std::string& name =
        is_of_topics ? image.topics.Find(TopicId::Parse(setting.resource).value())->name
                     : setting.resource;
    if (!filter.Shows(name)) continue;
    if (setting.resource != last) {
      if (std::cmp_equal(response.resources_size(), page->size) || bytes > kPageBytesMax) {
        response.set_next_page_token(TokenAfter(last));
        break;
      }
      last = setting.resource;
      response.add_resources()->set_name(request.parent() + "/" + name);
    }
    admin::v1::Config& config = *response.mutable_resources()->rbegin()->add_configs();
    config.set_key(setting.key);
    config.set_value(value);
    bytes += name.size() + config.ByteSizeLong();
  }
  return response;
}

// A queue must not write where the user who has set it up may not.
Answer<void> SetDeadLetterOwner(access::AccessControl& access, const host::Caller& caller,
                                decide::UpdateConfigs& command) {
  for (const auto& [key, value] : command.set) {
    const std::string_view topic = Trimmed(value);
    if (key != metadata::kDeadLetterTopicKey || topic.empty()) continue;
    auto allowed = access.Authorize(caller, admin::v1::Configs::kUpdateConfigs,
                                    security::Operation::kWrite, security::Resource::Topic(topic));
    if (!allowed) return allowed;
    const security::Identity& identity = access::IdentityOf(caller);
    // Securing the cluster later must not stop the queue.
    if (!access.is_enforcing() && identity.principal == security::kAnonymous) continue;
    command.dead_letter_owner = {identity.principal, std::string(access::HostOf(caller)),
                                 identity.groups};
  }
  return {};
}

Answer<decide::Command> UpdateConfigs(const AdminCalls* calls, const host::Caller& caller,
                                      const admin::v1::UpdateConfigsRequest& request) {
  auto request_id = RequestIdIn(request.request_id());
  if (!request_id) return std::unexpected(request_id.error());
  auto target = ConfigTargetIn(request.name());
  if (!target) return std::unexpected(target.error());
  decide::UpdateConfigs command;
  if (const auto* topic = std::get_if<TopicConfigs>(&*target)) {
    command.scope = metadata::ConfigScope::kTopic;
    command.resource = topic->topic;
  } else if (const auto* node = std::get_if<NodeConfigs>(&*target)) {
    command.scope = metadata::ConfigScope::kNode;
    command.resource = std::to_string(node->node.value());
  } else if (const auto* group = std::get_if<GroupConfigs>(&*target)) {
    command.scope = metadata::ConfigScope::kGroup;
    command.resource = group->group;
  } else if (const auto* metrics = std::get_if<ClientMetricsConfigs>(&*target)) {
    command.scope = metadata::ConfigScope::kClientMetrics;
    command.resource = metrics->subscription;
  } else {
    command.scope = metadata::ConfigScope::kCluster;
  }
  command.set = PairsOf(request.set());
  command.reset = {request.reset().begin(), request.reset().end()};
  command.append = PairsOf(request.append());
  command.subtract = PairsOf(request.subtract());
  command.resets_others = request.reset_others();
  command.validate_only = request.validate_only();
  command.request_id = *request_id;
  if (command.scope != metadata::ConfigScope::kGroup) return command;
  const auto allowed = SetDeadLetterOwner(calls->security().access, caller, command);
  if (!allowed) return std::unexpected(allowed.error());
  return command;
}

}  // namespace

host::Methods ConfigMethods(const AdminCalls* calls) {
  host::Methods methods;
  methods[admin::v1::Configs::kGetConfigs] = calls->Read(GetConfigs);
  methods[admin::v1::Configs::kListConfigs] =
      calls->ReadForCaller<admin::v1::ListConfigsRequest, admin::v1::ListConfigsResponse>(
          std::bind_front(ListConfigs, calls));
  methods[admin::v1::Configs::kUpdateConfigs] =
      calls->ChangeWithConsent<admin::v1::UpdateConfigsRequest, admin::v1::UpdateConfigsResponse>(
          consent::Destroys::kAsSideEffect, std::bind_front(UpdateConfigs, calls),
          PlanUpdateConfigs);
  return methods;
}

}  // namespace weir::service

// SPDX-License-Identifier: Apache-2.0
// What could be asked for by DescribeConfigs.
#include "storage/kafka/schema/list_config_resources.h"

#include <algorithm>
#include <deque>
#include <set>
#include <string>
#include <string_view>

#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/cluster_view.h"
#include "storage/kafka/requests/configs/config_resource.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

// What a client wants to know of that does not say it: all, but in version 0, which knows of
// clients' metrics alone.
std::set<ResourceType> Usual(int version) {
  using enum ResourceType;
  if (version == 0) return {kClientMetrics};
  return {kTopic, kBroker, kBrokerLogger, kClientMetrics, kGroup};
}

std::set<std::string_view> NamesWithConfigs(const metadata::Image& image, ResourceType type) {
  using enum metadata::ConfigScope;
  const metadata::ConfigScope scope = type == ResourceType::kGroup ? kGroup : kClientMetrics;
  std::set<std::string_view> names;
  auto at = image.configs.LowerBound({scope, "", ""});
  for (; at != image.configs.end() && at->first.scope == scope; ++at) {
    names.insert(at->first.resource);
  }
  return names;
}

}  // namespace

void ListConfigResourcesApi::Serve(Broker& broker,
                                   std::shared_ptr<Call<ListConfigResourcesApi>> call) {
  if (AnswerIfDenied(broker, *call, AclOperation::kDescribeConfigs)) return;
  const std::set<ResourceType> known = Usual(1);
  std::set<ResourceType> wanted;
  for (int8_t type : call->request().resource_types) {
    wanted.insert(static_cast<ResourceType>(type));
  }
  if (wanted.empty()) wanted = Usual(call->version());
  ListConfigResourcesResponse response;
  if (!std::ranges::includes(known, wanted)) {
    response.error_code = static_cast<int16_t>(ErrorCode::kUnsupportedVersion);
    return call->Answer(response);
  }
  const metadata::Image& image = broker.catalog->image();
  std::deque<std::string> numbers;
  for (ResourceType type : wanted) {
    auto add = [&](std::string_view name) {
      response.config_resources.push_back(
          {.resource_name = name, .resource_type = static_cast<int8_t>(type)});
    };
    if (type == ResourceType::kTopic) {
      for (const auto& [id, topic] : image.topics) add(topic.name);
    } else if (type == ResourceType::kGroup || type == ResourceType::kClientMetrics) {
      for (const std::string_view name : NamesWithConfigs(image, type)) add(name);
    } else if (type == ResourceType::kBroker || type == ResourceType::kBrokerLogger) {
      const ClusterView view(image, call->caller().listener);
      view.ForEachNode([&](const metadata::Node& node, const metadata::Listener&) {
        add(numbers.emplace_back(std::to_string(node.id.value())));
      });
    }
  }
  call->Answer(response);
}

}  // namespace weir::kafka

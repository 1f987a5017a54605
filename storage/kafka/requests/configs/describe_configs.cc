// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/describe_configs.h"

#include <algorithm>
#include <deque>
#include <vector>

#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/configs/config_access.h"
#include "storage/kafka/requests/configs/config_listing.h"
#include "storage/kafka/requests/configs/config_resource.h"
#include "storage/kafka/requests/items.h"

namespace weir::kafka {
namespace {

using Resource = DescribeConfigsResponse::Resource;

void Respond(Broker& broker, Call<DescribeConfigsApi>& call) {
  ConfigListing listing(broker.catalog->image(), call.request());
  RepeatLimit<ConfigResource> repeats;
  // An answer points to the words of each refusal.
  std::deque<weir::Answer<std::vector<ConfigListing::Config>>> answers;
  DescribeConfigsResponse response;
  for (const auto& asked : call.request().resources) {
    Resource& resource = response.results.emplace_back();
    resource.resource_type = asked.resource_type;
    resource.resource_name = asked.resource_name;
    const ConfigResource named{static_cast<ResourceType>(asked.resource_type), asked.resource_name};
    auto may = AuthorizeConfigs(RequestAccess(broker, call), AclOperation::kDescribeConfigs, named);
    if (may) may = repeats.Count(named);
    auto& configs = answers.emplace_back(may ? listing.Of(asked) : std::unexpected(may.error()));
    Tell(configs, resource);
    if (!configs) continue;
    resource.configs = std::move(*configs);
    const auto& keys = asked.configuration_keys;
    if (!keys || keys->empty()) continue;
    std::erase_if(resource.configs,
                  [&](const auto& config) { return std::ranges::count(*keys, config.name) == 0; });
  }
  call.Answer(response);
}

}  // namespace

void DescribeConfigsApi::Serve(Broker& broker, std::shared_ptr<Call<DescribeConfigsApi>> call) {
  broker.catalog->Await(LogIndex(1), [&broker, call = std::move(call)](weir::Answer<void> known) {
    if (!known) return call->HangUp(known.error());
    Respond(broker, *call);
  });
}

}  // namespace weir::kafka

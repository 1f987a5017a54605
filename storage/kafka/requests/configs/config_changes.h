// SPDX-License-Identifier: Apache-2.0
// What AlterConfigs and IncrementalAlterConfigs have in common: the configs of each resource are
// one change, which the controllers decide, and which is answered for itself.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/host/task.h"
#include "proto/admin/admin.pb.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/configs/config_resource.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {

struct ConfigChange {
  ConfigResource resource;
  // What to do with them, or what is wrong with the request. Whose they are is filled in later.
  Answer<admin::v1::UpdateConfigsRequest> update;
};

// A refusal for each, in their order; its code is NONE for what is done, or could be.
host::Task<std::vector<Refusal>> ChangeConfigs(Broker& broker, host::Caller caller,
                                               RequestAccess access,
                                               std::vector<ConfigChange> changes,
                                               bool validate_only);

// INVALID_REQUEST for a config that is named twice, or lacks the value that `needs_value` wants.
template <class Configs, class NeedsValue>
Answer<void> CheckConfigs(const Configs& configs, NeedsValue needs_value) {
  std::set<std::string_view> names;
  for (const auto& config : configs) {
    if (!names.insert(config.name).second) {
      return Refuse(ErrorCode::kInvalidRequest,
                    "the config " + std::string(config.name) + " is named twice: name it once");
    }
    if (needs_value(config) && !config.value) {
      return Refuse(ErrorCode::kInvalidRequest,
                    "the config " + std::string(config.name) +
                        " comes without a value: give one, or delete the config");
    }
  }
  return {};
}

inline void AddConfig(google::protobuf::RepeatedPtrField<admin::v1::Config>& configs,
                      std::string_view name, std::string_view value) {
  admin::v1::Config& config = *configs.Add();
  config.set_key(std::string(name));
  config.set_value(std::string(value));
}

template <class Api>
host::Task<void> AnswerChanges(Broker& broker, std::shared_ptr<Call<Api>> call,
                               std::vector<ConfigChange> changes) {
  std::vector<ConfigResource> resources;
  for (const ConfigChange& change : changes) resources.push_back(change.resource);
  const std::vector<Refusal> refusals =
      co_await ChangeConfigs(broker, call->caller(), RequestAccess(broker, *call),
                             std::move(changes), call->request().validate_only);
  typename Api::Response response;
  for (size_t i = 0; i < resources.size(); ++i) {
    auto& answer = response.responses.emplace_back();
    answer.error_code = static_cast<int16_t>(refusals[i].code);
    answer.error_message = std::nullopt;
    if (refusals[i].code != ErrorCode::kNone) answer.error_message = refusals[i].message;
    answer.resource_type = static_cast<int8_t>(resources[i].type);
    answer.resource_name = resources[i].name;
  }
  call->Answer(response);
}

}  // namespace weir::kafka

// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/requests/configs/config_changes.h"

#include <charconv>
#include <map>

#include "common/metadata/topic_name.h"
#include "storage/kafka/requests/asking.h"
#include "storage/kafka/requests/configs/config_access.h"

namespace weir::kafka {
namespace {

// So many changes are under way at once for one request.
constexpr size_t kAtOnce = 64;

// As the admin API names them.
Answer<std::string> ConfigsOf(const ConfigResource& resource) {
  const std::string name(resource.name);
  switch (resource.type) {
    case ResourceType::kTopic:
      if (auto valid = metadata::ValidateTopicName(name); !valid) {
        return std::unexpected(valid.error());
      }
      return "configs/topics/" + name;
    case ResourceType::kBroker: {
      if (name.empty()) return "configs/cluster";
      int32_t id = 0;
      const char* end = name.data() + name.size();
      if (std::from_chars(name.data(), end, id).ptr != end || id < 0) {
        return Refuse(ErrorCode::kInvalidRequest, "a broker is named by its number, not \"" + name +
                                                      "\"; without a name, the "
                                                      "configs are those of the whole cluster");
      }
      return "configs/nodes/" + std::to_string(id);
    }
    case ResourceType::kBrokerLogger:
      return Refuse(
          ErrorCode::kInvalidConfig,
          "nodes have no loggers that could be set: what they log is said when they start");
    case ResourceType::kClientMetrics:
      if (name.empty()) {
        return Refuse(ErrorCode::kInvalidRequest, "name a subscription: the name is empty");
      }
      return "configs/clientMetrics/" + name;
    case ResourceType::kGroup:
      if (name.empty())
        return Refuse(ErrorCode::kInvalidRequest, "name a group: the name is empty");
      return "configs/groups/" + name;
  }
  return Refuse(ErrorCode::kInvalidRequest,
                "there are no configs of type " + std::to_string(static_cast<int>(resource.type)));
}

host::Task<Refusal> Change(Broker& broker, host::Caller caller,
                           admin::v1::UpdateConfigsRequest request) {
  auto changed = co_await AskFor<admin::v1::UpdateConfigsResponse>(
      broker, std::move(caller), admin::v1::Configs::kUpdateConfigs, std::move(request));
  if (changed) co_return Refusal{ErrorCode::kNone, ""};
  Refusal refusal = changed.error();
  if (refusal.code == ErrorCode::kBrokerIdNotRegistered) refusal.code = ErrorCode::kInvalidRequest;
  co_return refusal;
}

}  // namespace

host::Task<std::vector<Refusal>> ChangeConfigs(Broker& broker, host::Caller caller,
                                               RequestAccess access,
                                               std::vector<ConfigChange> changes,
                                               bool validate_only) {
  std::map<ConfigResource, int> named;
  for (const ConfigChange& change : changes) ++named[change.resource];
  std::vector<Refusal> refusals(changes.size(), Refusal{ErrorCode::kNone, ""});
  for (size_t at = 0; at < changes.size();) {
    std::vector<size_t> asked;
    std::vector<host::Task<Refusal>> answers;
    for (; at < changes.size() && asked.size() < kAtOnce; ++at) {
      auto& [resource, update] = changes[at];
      auto configs = ConfigsOf(resource);
      const auto allowed = AuthorizeConfigs(access, AclOperation::kAlterConfigs, resource);
      if (!allowed) {
        refusals[at] = allowed.error();
      } else if (named[resource] > 1) {
        refusals[at] = {ErrorCode::kInvalidRequest,
                        "it is named twice: put all that changes there into one"};
      } else if (!configs) {
        refusals[at] = configs.error();
      } else if (!update) {
        refusals[at] = update.error();
      } else {
        update->set_name(*configs);
        update->set_validate_only(validate_only);
        asked.push_back(at);
        answers.push_back(Change(broker, caller, std::move(*update)));
      }
    }
    std::vector<Refusal> answered = co_await host::All(std::move(answers));
    for (size_t i = 0; i < asked.size(); ++i) refusals[asked[i]] = std::move(answered[i]);
  }
  co_return refusals;
}

}  // namespace weir::kafka

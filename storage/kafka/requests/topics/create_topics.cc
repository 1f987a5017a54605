// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/create_topics.h"

#include <algorithm>
#include <set>

#include "common/metadata/tiering.h"
#include "common/metadata/topic_config.h"
#include "common/metadata/topic_config_table.h"
#include "proto/admin/admin.pb.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/changes.h"
#include "storage/kafka/requests/configs/config_resource.h"
#include "storage/kafka/requests/items.h"
#include "storage/kafka/requests/quotas/mutation_quota.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

using Asked = CreateTopicsRequest::Topic;
using Created = admin::v1::CreateTopicResponse;

// From this version on a client knows THROTTLING_QUOTA_EXCEEDED.
constexpr int kCreateKnowsQuota = 6;

// What clients send for "as the cluster has it".
constexpr int kAsUsual = -1;

// Partitions come in any order, each with its number; for the controllers their order says it.
Answer<void> Assign(std::vector<CreateTopicsRequest::Assignment> assignments,
                    admin::v1::CreateTopicRequest& request) {
  std::ranges::sort(assignments, {}, &CreateTopicsRequest::Assignment::partition_index);
  for (const auto& [partition, nodes] : assignments) {
    if (partition != request.assignments_size()) {
      return Refuse(
          ErrorCode::kInvalidReplicaAssignment,
          "nodes are named for " + std::to_string(assignments.size()) +
              " partitions, which are numbered from 0, each once: there is no partition " +
              std::to_string(request.assignments_size()) + ", or " + std::to_string(partition) +
              " came twice");
    }
    auto* assignment = request.add_assignments();
    for (int32_t node : nodes) assignment->add_replicas(node);
  }
  return {};
}

Answer<admin::v1::CreateTopicRequest> ToAdmin(const Asked& asked, bool validate_only) {
  admin::v1::CreateTopicRequest request;
  request.set_topic(std::string(asked.name));
  request.set_validate_only(validate_only);
  if (asked.replication_factor == 0) {
    return Refuse(ErrorCode::kInvalidReplicationFactor,
                  "a topic cannot have 0 replicas: ask for 1 or more, or for -1, which is what the "
                  "cluster has for new topics");
  }
  const bool is_assigned = !asked.assignments.empty();
  const bool is_usual = asked.num_partitions == kAsUsual;
  // The admin API would take 0 for the default.
  if (asked.num_partitions == 0 && !is_assigned) {
    return Refuse(ErrorCode::kInvalidPartitions,
                  "a topic cannot have 0 partitions: ask for 1 or more, or for -1, which is what "
                  "the cluster has for new topics");
  }
  request.set_partition_count(is_assigned && is_usual ? 0 : asked.num_partitions);
  request.set_replication_factor(asked.replication_factor == kAsUsual ? 0
                                                                      : asked.replication_factor);
  if (auto assigned = Assign(asked.assignments, request); !assigned) {
    return std::unexpected(assigned.error());
  }
  for (const auto& [name, value] : asked.configs) {
    if (!value) {
      return Refuse(ErrorCode::kInvalidConfig,
                    "config " + std::string(name) + " has no value: give it one, or leave it out");
    }
    auto* config = request.add_configs();
    config->set_key(std::string(name));
    config->set_value(std::string(*value));
  }
  return request;
}

// What holds for the topic from now on.
std::vector<CreateTopicsResponse::Config> ConfigsOf(const metadata::Image& image,
                                                    const Asked& asked) {
  // This node's metadata may not have the topic yet.
  const metadata::Topic topic{.is_tiered_by_default = metadata::TiersNewTopic(image, asked.name)};
  std::vector<CreateTopicsResponse::Config> configs;
  for (const auto& definition : metadata::TopicConfigDefinitions()) {
    if (definition.is_of_cluster) continue;
    auto& config = configs.emplace_back();
    auto put = [&config](std::string_view value, ConfigSource source) {
      config.value = value;
      config.config_source = static_cast<int8_t>(source);
    };
    config.name = definition.key;
    auto own = std::ranges::find(asked.configs, definition.key, &CreateTopicsRequest::Config::name);
    const std::string* usual =
        image.configs.Find({metadata::ConfigScope::kCluster, "", std::string(definition.key)});
    if (own != asked.configs.end()) {
      put(*own->value, ConfigSource::kTopic);
    } else if (usual != nullptr) {
      put(*usual, ConfigSource::kCluster);
    } else {
      put(metadata::BuiltInDefault(topic, definition.key), ConfigSource::kDefault);
    }
  }
  return configs;
}

void Respond(const Broker& broker, Call<CreateTopicsApi>& call,
             const std::vector<Answer<Created>>& answers) {
  const CreateTopicsRequest& request = call.request();
  const RequestAccess access(broker, call);
  CreateTopicsResponse response;
  std::set<std::string_view> reported;
  for (size_t i = 0; i < answers.size(); ++i) {
    if (!reported.insert(request.topics[i].name).second) continue;
    auto& topic = response.topics.emplace_back();
    topic.name = request.topics[i].name;
    Tell(answers[i], topic);
    if (!answers[i]) continue;
    const admin::v1::Topic& created = answers[i]->topic();
    const auto id = Uuid::FromBytes(created.topic_id());
    // What was only judged has none.
    if (id && !request.validate_only) topic.topic_id = *id;
    if (!access.Allows(AclOperation::kDescribeConfigs, AclResource::Topic(topic.name))) {
      topic.topic_config_error_code = static_cast<int16_t>(ErrorCode::kTopicAuthorizationFailed);
      continue;
    }
    topic.num_partitions = created.partition_count();
    topic.replication_factor = static_cast<int16_t>(created.replication_factor());
    topic.configs = ConfigsOf(broker.catalog->image(), request.topics[i]);
  }
  call.Answer(response);
}

}  // namespace

void CreateTopicsApi::Serve(Broker& broker, std::shared_ptr<Call<CreateTopicsApi>> call) {
  const CreateTopicsRequest& request = call->request();
  auto create = [&broker, call, twice = NamedTwice(request.topics, &Asked::name)](
                    size_t place, Callback<void(Answer<Created>)> done) {
    const Asked& asked = call->request().topics[place];
    if (twice.contains(asked.name)) return done(RefuseTwice());
    const auto allowed = RequestAccess(broker, *call).CreateTopic(asked.name);
    if (!allowed) return done(std::unexpected(allowed.error()));
    auto wanted = ToAdmin(asked, call->request().validate_only);
    if (!wanted) return done(std::unexpected(wanted.error()));
    AskWithinQuota<Created>(broker, *call, call->version() >= kCreateKnowsQuota,
                            admin::v1::Topics::kCreateTopic, *std::move(wanted), std::move(done));
  };
  ChangeEach<Created>(broker, request.topics.size(), request.timeout_ms, std::move(create),
                      [&broker, call](const std::vector<Answer<Created>>& answers) {
                        Respond(broker, *call, answers);
                      });
}

}  // namespace weir::kafka

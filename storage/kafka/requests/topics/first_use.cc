// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/requests/topics/first_use.h"

#include <glog/logging.h>

#include <ranges>
#include <set>
#include <string>
#include <utility>

#include "common/host/task.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/internal_topics.h"
#include "proto/admin/admin.pb.h"
#include "storage/kafka/requests/cluster_view.h"
#include "storage/kafka/requests/quotas/mutation_quota.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

// Those beyond are made when the client asks again.
constexpr size_t kMadeAtOnce = 100;
// One request does not push all other clients out of the health warning.
constexpr size_t kRecordedAtOnce = MissingTopics::kRequestsMax / 4;
// Of partitions, in the admin API; the same of replicas is 0.
constexpr int32_t kAsTheClusterSays = -1;

// What the first use of could make: no ids, no misshapen names, nothing that coordinators keep,
// and nothing that the caller may not describe.
std::set<std::string_view> MissingIn(const RequestAccess& access, const metadata::Image& image,
                                     const MetadataRequest& request) {
  std::set<std::string_view> missing;
  if (!request.allow_auto_topic_creation || !request.topics) return missing;
  for (const MetadataRequest::Topic& asked : *request.topics) {
    const auto topic = FindTopic(image, asked.name, asked.topic_id);
    if (!topic && topic.error().code == ErrorCode::kUnknownTopicOrPartition &&
        !metadata::IsInternalTopic(*asked.name) &&
        access.Allows(AclOperation::kDescribe, AclResource::Topic(*asked.name))) {
      missing.insert(*asked.name);
    }
  }
  return missing;
}

// What a client does with an error: some it never asks after again.
ErrorCode ForClients(const Refusal& refusal) {
  switch (refusal.code) {
    case ErrorCode::kInvalidTopicException:
    case ErrorCode::kInvalidReplicationFactor:
    case ErrorCode::kPolicyViolation:
    case ErrorCode::kTopicAuthorizationFailed:
      return refusal.code;
    default:
      return ErrorCode::kLeaderNotAvailable;
  }
}

host::Task<NotMade> Make(Broker& broker, std::shared_ptr<Call<MetadataApi>> call,
                         std::set<std::string_view> names) {
  NotMade not_made;
  size_t asked = 0;
  for (std::string_view name : names) {
    if (const auto allowed = RequestAccess(broker, *call).CreateTopic(name); !allowed) {
      not_made.emplace(name, ForClients(allowed.error()));
      continue;
    }
    if (++asked > kMadeAtOnce) {
      not_made.emplace(name, ErrorCode::kLeaderNotAvailable);
      continue;
    }
    admin::v1::CreateTopicRequest create;
    create.set_topic(std::string(name));
    create.set_partition_count(kAsTheClusterSays);
    using Created = admin::v1::CreateTopicResponse;
    auto created = co_await host::Await<Answer<Created>>([&](auto done) {
      AskWithinQuota<Created>(broker, *call, /*can_be_refused=*/false,
                              admin::v1::Topics::kCreateTopic, std::move(create), std::move(done));
    });
    if (created) continue;
    not_made.emplace(name, ForClients(created.error()));
    // Somebody else was faster.
    if (created.error().code == ErrorCode::kTopicAlreadyExists) continue;
    LOG_EVERY_T(WARNING, 10) << "topic '" << name
                             << "', which a client asks for, cannot be made: " << created.error();
  }
  co_return not_made;
}

}  // namespace

void MakeMissingTopics(Broker& broker, std::shared_ptr<Call<MetadataApi>> call,
                       Callback<void(NotMade)> then) {
  const metadata::Image& image = broker.catalog->image();
  std::set<std::string_view> missing =
      MissingIn(RequestAccess(broker, *call), image, call->request());
  if (missing.empty()) return then({});
  if (!metadata::CreatesTopicsOnFirstUse(image)) {
    for (const std::string_view topic : missing | std::views::take(kRecordedAtOnce)) {
      broker.missing_topics->Record(topic, call->caller().client_id, call->caller().address,
                                    broker.host.clock.Now());
    }
    LOG_EVERY_T(WARNING, 60) << "a client at " << call->caller().address << " ("
                             << call->caller().client_id << ") asks for topic '" << *missing.begin()
                             << "', which does not exist: create it (weir topic create "
                             << *missing.begin() << "), or let the first use create topics "
                             << "(weir config set auto.create.topics.enable=true)";
    return then({});
  }
  host::Spawn<NotMade>(
      Make(broker, call, std::move(missing)),
      [call, then = std::move(then)](NotMade not_made) mutable { then(std::move(not_made)); });
}

}  // namespace weir::kafka

// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/delete_topics.h"

#include <set>

#include "proto/admin/admin.pb.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/changes.h"
#include "storage/kafka/requests/items.h"
#include "storage/kafka/requests/quotas/mutation_quota.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

using Deleted = admin::v1::DeleteTopicResponse;

// From this version on a client knows THROTTLING_QUOTA_EXCEEDED.
constexpr int kDeleteKnowsQuota = 5;

// By its name, or by its id.
struct Asked {
  std::optional<std::string> name;
  Uuid id;
  auto operator<=>(const Asked&) const = default;
};

std::vector<Asked> AskedIn(const DeleteTopicsRequest& request) {
  std::vector<Asked> asked;
  for (std::string_view name : request.topic_names) asked.push_back({std::string(name), Uuid()});
  for (const auto& [name, id] : request.topics) {
    asked.push_back({name ? std::optional(std::string(*name)) : std::nullopt, id});
  }
  return asked;
}

Answer<admin::v1::DeleteTopicRequest> ToAdmin(const Asked& asked) {
  if (asked.name.has_value() != asked.id.is_nil()) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "name the topic, or give its id: one of them, and not both");
  }
  admin::v1::DeleteTopicRequest request;
  if (asked.name) {
    request.set_name("topics/" + *asked.name);
  } else {
    request.set_topic_id(asked.id.ToBytes());
  }
  return request;
}

// DELETE on the cluster stands for all topics. By name, DESCRIBE is needed too, and is enough to
// learn that the topic does not exist.
Answer<void> AuthorizeDeletion(const RequestAccess& access, const metadata::Image& image,
                               const Asked& asked) {
  if (access.TryCluster(AclOperation::kDelete)) return {};
  if (!asked.name) return access.Topic(AclOperation::kDelete, "", asked.id);
  auto allowed = access.Topic(AclOperation::kDelete, *asked.name);
  if (allowed) return access.Topic(AclOperation::kDescribe, *asked.name);
  if (access.Allows(AclOperation::kDescribe, AclResource::Topic(*asked.name)) &&
      !image.topic_ids.Contains(*asked.name)) {
    return Refuse(ErrorCode::kUnknownTopicOrPartition, "there is no such topic");
  }
  return allowed;
}

// Names of those that were asked for by id are told too, as long as this node knows them and the
// caller may.
void FillNames(const RequestAccess& access, const metadata::Image& image,
               std::vector<Asked>& asked) {
  const bool may_delete_all = access.Allows(AclOperation::kDelete, AclResource::Cluster());
  for (Asked& each : asked) {
    const metadata::Topic* topic = each.name ? nullptr : image.topics.Find(TopicId(each.id));
    if (topic == nullptr) continue;
    if (may_delete_all || access.Allows(AclOperation::kDescribe, AclResource::Topic(topic->name))) {
      each.name = topic->name;
    }
  }
}

void Respond(Call<DeleteTopicsApi>& call, const std::vector<Asked>& asked,
             const std::vector<Answer<Deleted>>& answers) {
  DeleteTopicsResponse response;
  std::set<Asked> reported;
  for (size_t i = 0; i < answers.size(); ++i) {
    if (!reported.insert(asked[i]).second) continue;
    auto& topic = response.responses.emplace_back();
    topic.name = asked[i].name;
    topic.topic_id = asked[i].id;
    Tell(answers[i], topic);
    if (answers[i]) topic.topic_id = Uuid::FromBytes(answers[i]->topic_id()).value_or(asked[i].id);
  }
  call.Answer(response);
}

}  // namespace

void DeleteTopicsApi::Serve(Broker& broker, std::shared_ptr<Call<DeleteTopicsApi>> call) {
  std::vector<Asked> asked = AskedIn(call->request());
  auto remove = [&broker, call, asked, twice = NamedTwice(asked, std::identity())](
                    size_t place, Callback<void(Answer<Deleted>)> done) {
    if (twice.contains(asked[place])) return done(RefuseTwice());
    auto wanted = ToAdmin(asked[place]);
    if (!wanted) return done(std::unexpected(wanted.error()));
    const auto allowed =
        AuthorizeDeletion(RequestAccess(broker, *call), broker.catalog->image(), asked[place]);
    if (!allowed) return done(std::unexpected(allowed.error()));
    AskWithinQuota<Deleted>(broker, *call, call->version() >= kDeleteKnowsQuota,
                            admin::v1::Topics::kDeleteTopic, *std::move(wanted), std::move(done));
  };
  FillNames(RequestAccess(broker, *call), broker.catalog->image(), asked);
  ChangeEach<Deleted>(broker, asked.size(), call->request().timeout_ms, std::move(remove),
                      [call, asked](const std::vector<Answer<Deleted>>& answers) {
                        Respond(*call, asked, answers);
                      });
}

}  // namespace weir::kafka

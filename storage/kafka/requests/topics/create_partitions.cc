// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/create_partitions.h"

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

using Asked = CreatePartitionsRequest::Topic;
using Added = admin::v1::AddPartitionsResponse;

// From this version on a client knows THROTTLING_QUOTA_EXCEEDED.
constexpr int kAddKnowsQuota = 3;

admin::v1::AddPartitionsRequest ToAdmin(const Asked& asked, bool validate_only) {
  admin::v1::AddPartitionsRequest request;
  request.set_name("topics/" + std::string(asked.name));
  request.set_partition_count(asked.count);
  request.set_validate_only(validate_only);
  if (!asked.assignments) return request;
  for (const auto& nodes : *asked.assignments) {
    auto* assignment = request.add_assignments();
    for (int32_t node : nodes.broker_ids) assignment->add_replicas(node);
  }
  return request;
}

// The admin API cannot tell an empty list from none, so it only validates the rest: its errors
// come first, as in Kafka.
void RefuseEmptyAssignments(Broker& broker, const host::Caller& caller, const Asked& asked,
                            Callback<void(Answer<Added>)> done) {
  auto validated = [done = std::move(done)](Answer<Added> answer) mutable {
    if (!answer) return done(std::move(answer));
    done(Refuse(ErrorCode::kInvalidReplicaAssignment,
                "the list of assignments is empty: give one for each new partition, or null"));
  };
  Ask<Added>(broker, caller, admin::v1::Topics::kAddPartitions, ToAdmin(asked, true),
             std::move(validated));
}

void Respond(Call<CreatePartitionsApi>& call, const std::vector<Answer<Added>>& answers) {
  CreatePartitionsResponse response;
  std::set<std::string_view> reported;
  for (size_t i = 0; i < answers.size(); ++i) {
    if (!reported.insert(call.request().topics[i].name).second) continue;
    auto& topic = response.results.emplace_back();
    topic.name = call.request().topics[i].name;
    Tell(answers[i], topic);
  }
  call.Answer(response);
}

}  // namespace

void CreatePartitionsApi::Serve(Broker& broker, std::shared_ptr<Call<CreatePartitionsApi>> call) {
  const CreatePartitionsRequest& request = call->request();
  auto add = [&broker, call, twice = NamedTwice(request.topics, &Asked::name)](
                 size_t place, Callback<void(Answer<Added>)> done) {
    const Asked& asked = call->request().topics[place];
    if (twice.contains(asked.name)) return done(RefuseTwice());
    const auto allowed = RequestAccess(broker, *call).Topic(AclOperation::kAlter, asked.name);
    if (!allowed) return done(std::unexpected(allowed.error()));
    if (asked.assignments && asked.assignments->empty()) {
      return RefuseEmptyAssignments(broker, call->caller(), asked, std::move(done));
    }
    AskWithinQuota<Added>(broker, *call, call->version() >= kAddKnowsQuota,
                          admin::v1::Topics::kAddPartitions,
                          ToAdmin(asked, call->request().validate_only), std::move(done));
  };
  ChangeEach<Added>(broker, request.topics.size(), request.timeout_ms, std::move(add),
                    [call](const std::vector<Answer<Added>>& answers) { Respond(*call, answers); });
}

}  // namespace weir::kafka

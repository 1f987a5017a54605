// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/elect_leaders.h"

#include "common/metadata/leader_racks.h"
#include "proto/admin/admin.pb.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/changes.h"
#include "storage/kafka/requests/items.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

using Elected = admin::v1::ElectLeadersResponse;

// Kafka's numbers for which replica is to lead: the preferred one, or any that is there.
constexpr int8_t kPreferred = 0;
constexpr int8_t kUnclean = 1;

struct Election {
  std::string topic;
  int32_t partition = 0;
  auto operator<=>(const Election&) const = default;
};

bool HasSuchLeader(const metadata::Partition& partition, int8_t type, NodeId preferred) {
  if (type == kUnclean) return partition.leader != kNoNode;
  return partition.leader == preferred;
}

// Those that are named, or all that lack such a leader.
std::vector<Election> ElectionsIn(const ElectLeadersRequest& request,
                                  const metadata::Image& image) {
  std::vector<Election> elections;
  if (request.topic_partitions) {
    for (const auto& [topic, partitions] : *request.topic_partitions) {
      for (int32_t partition : partitions) elections.push_back({std::string(topic), partition});
    }
    return elections;
  }
  for (const auto& [name, topic] : image.topic_ids) {
    const metadata::LeaderRacks racks(image, topic);
    image.ForEachPartition(topic, [&](const PartitionId& id, const metadata::Partition& partition) {
      if (HasSuchLeader(partition, request.election_type,
                        racks.PreferredLeaderOf(image, partition)))
        return;
      elections.push_back({name, id.index.value()});
    });
  }
  return elections;
}

// Nothing, or why there was no election.
Answer<void> OutcomeOf(const Answer<Elected>& answer) {
  if (!answer) return std::unexpected(answer.error());
  if (answer->results().empty()) {
    return Refuse(ErrorCode::kUnknownServerError, "the controller does not say what it decided");
  }
  const auto& result = answer->results(0);
  if (result.reason().empty()) return {};
  return Refuse(ErrorCodeNamed(result.reason()), result.message());
}

void Respond(Call<ElectLeadersApi>& call, const std::vector<Election>& elections,
             const std::vector<Answer<void>>& outcomes) {
  ElectLeadersResponse response;
  for (size_t i = 0; i < elections.size(); ++i) {
    auto& topics = response.replica_election_results;
    if (topics.empty() || topics.back().topic != elections[i].topic) {
      topics.push_back({.topic = elections[i].topic});
    }
    auto& partition = topics.back().partition_result.emplace_back();
    partition.partition_id = elections[i].partition;
    Tell(outcomes[i], partition);
  }
  call.Answer(response);
}

// Kafka gives the error for the request, and again for each partition.
void RefuseElections(Call<ElectLeadersApi>& call, ErrorCode code) {
  ElectLeadersResponse response{.error_code = static_cast<int16_t>(code)};
  if (const auto& named = call.request().topic_partitions) {
    for (const auto& [topic, partitions] : *named) {
      auto& result = response.replica_election_results.emplace_back();
      result.topic = topic;
      for (const int32_t partition : partitions) {
        result.partition_result.push_back(
            {.partition_id = partition, .error_code = response.error_code});
      }
    }
  }
  call.Answer(response);
}

void Elect(Broker& broker, const host::Caller& caller, const std::string& name, int8_t type,
           Callback<void(Answer<void>)> done) {
  using Request = admin::v1::ElectLeadersRequest;
  Request request;
  request.add_names(name);
  request.set_election(type == kUnclean ? Request::ELECTION_UNCLEAN : Request::ELECTION_PREFERRED);
  Ask<Elected>(
      broker, caller, admin::v1::Partitions::kElectLeaders, request,
      [done = std::move(done)](const Answer<Elected>& answer) mutable { done(OutcomeOf(answer)); });
}

}  // namespace

void ElectLeadersApi::Serve(Broker& broker, std::shared_ptr<Call<ElectLeadersApi>> call) {
  const ElectLeadersRequest& request = call->request();
  const auto allowed = RequestAccess(broker, *call).Cluster(AclOperation::kAlter);
  if (!allowed) return RefuseElections(*call, allowed.error().code);
  if (request.election_type != kPreferred && request.election_type != kUnclean) {
    return RefuseElections(*call, ErrorCode::kInvalidRequest);
  }
  const std::vector<Election> elections = ElectionsIn(request, broker.catalog->image());
  auto elect = [&broker, call, elections, type = request.election_type,
                twice = NamedTwice(elections, std::identity())](size_t place,
                                                                Callback<void(Answer<void>)> done) {
    if (twice.contains(elections[place])) return done(RefuseTwice());
    const auto name = NameOfPartition(elections[place].topic, elections[place].partition);
    if (!name) return done(std::unexpected(name.error()));
    Elect(broker, call->caller(), *name, type, std::move(done));
  };
  ChangeEach<void>(broker, elections.size(), request.timeout_ms, std::move(elect),
                   [call, elections](const std::vector<Answer<void>>& outcomes) {
                     Respond(*call, elections, outcomes);
                   });
}

}  // namespace weir::kafka

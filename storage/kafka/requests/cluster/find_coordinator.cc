// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/find_coordinator.h"

#include <algorithm>
#include <memory>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/coordinator/internal_topics.h"
#include "storage/kafka/requests/cluster_view.h"
#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {
namespace {

constexpr int8_t kGroup = 0;
constexpr int8_t kTransaction = 1;
constexpr int8_t kShare = 2;
constexpr int kNamesSeveralKeys = 4;

Answer<void> AuthorizeKey(const RequestAccess& access, int8_t type, std::string_view key) {
  if (type == kGroup) return access.Group(AclOperation::kDescribe, key);
  if (type == kTransaction) return access.TransactionalId(AclOperation::kDescribe, key);
  if (type == kShare) return access.Cluster(AclOperation::kClusterAction);
  return {};
}

// One for each key of the request: NONE, or its denial.
std::vector<ErrorCode> AuthorizeKeys(const Broker& broker, const Call<FindCoordinatorApi>& call) {
  const FindCoordinatorRequest& request = call.request();
  std::vector<ErrorCode> codes;
  const auto add = [&](std::string_view key) {
    const auto allowed = AuthorizeKey(RequestAccess(broker, call), request.key_type, key);
    codes.push_back(allowed ? ErrorCode::kNone : allowed.error().code);
  };
  if (call.version() < kNamesSeveralKeys) add(request.key);
  std::ranges::for_each(request.coordinator_keys, add);
  return codes;
}

NodeId CoordinatorOf(const metadata::Image& image, const char* topic, std::string_view key) {
  const auto partition = metadata::HomeOf(image, topic, key);
  return partition ? image.partitions.Find(*partition)->leader : kNoNode;
}

std::set<NodeId> CoordinatorsFor(const Call<FindCoordinatorApi>& call, const metadata::Image& image,
                                 const char* topic) {
  if (call.version() < kNamesSeveralKeys) return {CoordinatorOf(image, topic, call.request().key)};
  std::set<NodeId> coordinators;
  for (const std::string_view key : call.request().coordinator_keys) {
    coordinators.insert(CoordinatorOf(image, topic, key));
  }
  return coordinators;
}

template <class Item>
void Name(const ClusterView& view, const char* topic, const Answer<void>& has_topic,
          std::string_view key, ErrorCode denial, Item& item) {
  static const Answer<void> kNobody =
      Refuse(ErrorCode::kCoordinatorNotAvailable, "nobody leads its partition; try again");
  item.node_id = -1;
  item.port = -1;
  if (denial != ErrorCode::kNone) {
    item.error_code = static_cast<int16_t>(denial);
    item.error_message = "not authorized";
    return;
  }
  Tell(has_topic, item);
  if (!has_topic) return;
  const NodeId leader = CoordinatorOf(view.image(), topic, key);
  const metadata::Listener* listener = view.Reach(leader);
  if (listener == nullptr) return Tell(kNobody, item);
  item.node_id = leader.value();
  item.host = listener->host;
  item.port = listener->port;
}

}  // namespace

void FindCoordinatorApi::Serve(Broker& broker, std::shared_ptr<Call<FindCoordinatorApi>> call) {
  const FindCoordinatorRequest& request = call->request();
  const char* topic =
      request.key_type == kGroup ? metadata::kOffsetsTopic : metadata::kTransactionsTopic;
  const std::vector<ErrorCode> denials = AuthorizeKeys(broker, *call);
  auto respond = [&broker, call, topic, denials](const Answer<void>& has_topic) {
    const ClusterView view(broker.catalog->image(), call->caller().listener);
    FindCoordinatorResponse response;
    auto denial = denials.begin();
    if (call->version() < kNamesSeveralKeys) {
      Name(view, topic, has_topic, call->request().key, *denial++, response);
    }
    for (std::string_view key : call->request().coordinator_keys) {
      response.coordinators.push_back({.key = key});
      Name(view, topic, has_topic, key, *denial++, response.coordinators.back());
    }
    call->Answer(response);
  };
  if (request.key_type != kGroup && request.key_type != kTransaction) {
    return respond(
        Refuse(ErrorCode::kInvalidRequest, "groups (0) and transactions (1) have coordinators"));
  }
  // A caller who is denied everything does not get the internal topic created.
  if (!denials.empty() && std::ranges::all_of(denials, IsDenial)) return respond({});
  broker.internal_topics->Ensure(topic, [&broker, call, topic, respond](Answer<void> has_topic) {
    broker.await_leaders(
        CoordinatorsFor(*call, broker.catalog->image(), topic),
        [call, respond, has_topic = std::move(has_topic)](const std::set<NodeId>&) {
          if (call->throttle()) call->throttle()->StartTiming();
          respond(has_topic);
        });
  });
}

}  // namespace weir::kafka

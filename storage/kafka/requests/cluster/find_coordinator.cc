// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/find_coordinator.h"

#include <memory>
#include <string_view>
#include <utility>

#include "storage/coordinator/internal_topics.h"
#include "storage/kafka/requests/cluster_view.h"
#include "storage/kafka/requests/coordinating.h"

namespace weir::kafka {
namespace {

constexpr int8_t kGroup = 0;
constexpr int8_t kTransaction = 1;

template <class Item>
void Name(const ClusterView& view, const char* topic, const Answer<void>& has_topic,
          std::string_view key, Item& item) {
  static const Answer<void> kNobody =
      Refuse(ErrorCode::kCoordinatorNotAvailable, "nobody leads its partition; try again");
  item.node_id = -1;
  item.port = -1;
  Tell(has_topic, item);
  if (!has_topic) return;
  const metadata::Image& image = view.image();
  const NodeId leader = image.partitions.Find(metadata::HomeOf(image, topic, key).value())->leader;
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
  auto respond = [&broker, call, topic](const Answer<void>& has_topic) {
    const ClusterView view(broker.catalog->image(), call->caller().listener);
    FindCoordinatorResponse response;
    Name(view, topic, has_topic, call->request().key, response);
    for (std::string_view key : call->request().coordinator_keys) {
      response.coordinators.push_back({.key = key});
      Name(view, topic, has_topic, key, response.coordinators.back());
    }
    call->Answer(response);
  };
  if (request.key_type != kGroup && request.key_type != kTransaction) {
    return respond(
        Refuse(ErrorCode::kInvalidRequest, "groups (0) and transactions (1) have coordinators"));
  }
  broker.internal_topics->Ensure(topic, std::move(respond));
}

}  // namespace weir::kafka

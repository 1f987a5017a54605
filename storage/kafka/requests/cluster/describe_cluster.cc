// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/describe_cluster.h"

#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/request_access.h"
#include "storage/kafka/unfenced_nodes.h"

namespace weir::kafka {
namespace {

// Of what clients may ask for: nodes, or controllers.
constexpr int8_t kNodes = 1;
constexpr int8_t kControllers = 2;

void Refuse(Call<DescribeClusterApi>& call, const Refusal& why) {
  call.Answer({.error_code = static_cast<int16_t>(why.code), .error_message = why.message});
}

void DescribeBrokers(Broker& broker, Call<DescribeClusterApi>& call) {
  const DescribeClusterRequest& request = call.request();
  const metadata::Image& image = broker.catalog->image();
  const std::string cluster_id = image.cluster_id.ToString();
  const NodeId controller = UnfencedNode(image, broker.self).value_or(broker.self);
  DescribeClusterResponse response{.cluster_id = cluster_id, .controller_id = controller.value()};
  if (request.include_cluster_authorized_operations) {
    response.cluster_authorized_operations = RequestAccess(broker, call).OperationsOnCluster();
  }
  for (const auto& [id, node] : image.nodes) {
    const bool is_fenced = node.state == metadata::NodeState::kFenced;
    const metadata::Listener* listener = node.ListenerNamed(call.caller().listener);
    if (listener == nullptr || (is_fenced && !request.include_fenced_brokers)) continue;
    response.brokers.push_back({.broker_id = id.value(),
                                .host = listener->host,
                                .port = listener->port,
                                .is_fenced = is_fenced});
    if (!node.rack.empty()) response.brokers.back().rack = node.rack;
  }
  call.Answer(response);
}

}  // namespace

void DescribeClusterApi::Serve(Broker& broker, std::shared_ptr<Call<DescribeClusterApi>> call) {
  const DescribeClusterRequest& request = call->request();
  if (request.endpoint_type != kNodes) {
    return Refuse(*call,
                  {request.endpoint_type == kControllers ? ErrorCode::kMismatchedEndpointType
                                                         : ErrorCode::kUnsupportedEndpointType,
                   "Weir's controllers speak gRPC: ask for the nodes (endpoint type 1), "
                   "which pass on what controllers decide"});
  }
  AwaitUnfencedNode(*broker.catalog, [&broker, call = std::move(call)](weir::Answer<void> known) {
    if (!known) return call->HangUp(known.error());
    DescribeBrokers(broker, *call);
  });
}

}  // namespace weir::kafka

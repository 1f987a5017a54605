// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/api_versions.h"

#include "common/base/excerpt.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/cluster/kafka_features.h"

namespace weir::kafka {
namespace {

// From this version on clients read features whose lowest level is 0.
constexpr int kReadsLevelZero = 4;

// It was sent to another cluster, or to another node: a client that hears it looks for its cluster
// anew.
bool IsMeantForOther(const Broker& broker, const ApiVersionsRequest& request) {
  if (!request.cluster_id) return false;
  if (request.node_id >= 0 && request.node_id != broker.self.value()) return true;
  const ClusterId& here = broker.catalog->image().cluster_id;
  return !here.is_nil() && *request.cluster_id != here.ToString();
}

void RememberSoftware(const ApiVersionsRequest& request, Peer& peer) {
  constexpr size_t kBytesMax = 128;
  if (request.client_software_name.empty()) return;
  peer.software() = {Excerpt(request.client_software_name, kBytesMax),
                     Excerpt(request.client_software_version, kBytesMax)};
}

}  // namespace

void ApiVersionsApi::Serve(Broker& broker, std::shared_ptr<Call<ApiVersionsApi>> call) {
  RememberSoftware(call->request(), *call->peer());
  ApiVersionsResponse response = OfferedApis();
  if (IsMeantForOther(broker, call->request())) {
    response.error_code = static_cast<int16_t>(ErrorCode::kRebootstrapRequired);
    return call->Answer(response);
  }
  // A client names the node only at an address that it has from the metadata.
  if (call->request().cluster_id && call->request().node_id >= 0) {
    broker.reached_listeners.insert(call->caller().listener);
  }
  const metadata::Image& image = broker.catalog->image();
  response.finalized_features_epoch = image.index.value();
  for (const auto& [name, level] : image.features) {
    const auto shown = static_cast<int16_t>(level);
    response.finalized_features.push_back(
        {.name = name, .max_version_level = shown, .min_version_level = shown});
  }
  if (const metadata::Node* self = image.nodes.Find(broker.self)) {
    for (const metadata::FeatureRange& range : self->features) {
      if (range.min_level == 0 && call->version() < kReadsLevelZero) continue;
      response.supported_features.push_back({.name = range.name,
                                             .min_version = static_cast<int16_t>(range.min_level),
                                             .max_version = static_cast<int16_t>(range.max_level)});
    }
  }
  for (const auto& [name, level] : KafkaFeatureLevels()) {
    response.supported_features.push_back({name, level, level});
    response.finalized_features.push_back({name, level, level});
  }
  call->Answer(response);
}

}  // namespace weir::kafka

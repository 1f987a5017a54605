// SPDX-License-Identifier: Apache-2.0
#include "storage/traffic/rack_traffic.h"

#include <utility>
#include "common/metadata/cluster_config.h"

namespace weir::traffic {

void RackTraffic::Configure(const metadata::Image& image, NodeId self) {
  if (const metadata::Node* node = image.nodes.Find(self)) rack_ = node->rack;
  std::string setting = metadata::EffectiveClusterConfig(image, "weir.client.racks").value;
  if (setting == client_racks_) return;
  client_racks_ = std::move(setting);
  networks_ = metadata::ParseNetworkRacks(client_racks_).value_or(decltype(networks_)());
}

Locality RackTraffic::Locate(std::string_view rack) const {
  if (rack_.empty() || rack == rack_) return Locality::kSameRack;
  return rack.empty() ? Locality::kUnknownRack : Locality::kOtherRack;
}

Locality RackTraffic::LocateClient(std::string_view address, std::string_view stated_rack) const {
  if (address.empty()) return Locality::kSameRack;
  if (!stated_rack.empty() || networks_.empty()) return Locate(stated_rack);
  const auto host = security::HostPattern::Parse(address).value_or(security::HostPattern());
  for (const auto& [network, rack] : networks_) {
    if (host.Network(network.prefix_bits) == network) return Locate(rack);
  }
  return Locate("");
}

void RackTraffic::Count(const RackFlowKey& key, size_t bytes, Instant now) {
  if (key.locality != Locality::kSameRack) flows_[key].Add(/*records=*/0, bytes, now);
}

void RackTraffic::CountReplicated(const metadata::Image& image, const PartitionId& id,
                                  NodeId follower, size_t bytes, Instant now) {
  if (rack_.empty()) return;
  const metadata::Node* node = image.nodes.Find(follower);
  const metadata::Partition* partition = image.partitions.Find(id);
  if (node == nullptr || partition == nullptr) return;
  const Cause cause = partition->IsJoining(follower) ? Cause::kReassignment : Cause::kReplication;
  Count({id.topic, cause, Locate(node->rack)}, bytes, now);
}

void RackTraffic::Forget(const TopicId& topic) {
  auto at = flows_.lower_bound({topic});
  while (at != flows_.end() && at->first.topic == topic) at = flows_.erase(at);
}

}  // namespace weir::traffic

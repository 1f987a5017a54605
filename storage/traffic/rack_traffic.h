// SPDX-License-Identifier: Apache-2.0
// The record bytes that one shard exchanges with followers and clients in other racks. A node
// without a rack counts nothing. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>
#include "common/metadata/config_definition.h"
#include "common/metadata/image.h"
#include "storage/traffic/flow.h"

namespace weir::traffic {

// Where the other end of a connection is.
enum class Locality : uint8_t { kSameRack, kOtherRack, kUnknownRack };

enum class Cause : uint8_t { kReplication, kReassignment, kProduce, kFetch };

struct RackFlowKey {
  TopicId topic;
  Cause cause = Cause::kReplication;
  Locality locality = Locality::kOtherRack;
  auto operator<=>(const RackFlowKey&) const = default;
};
using RackFlows = std::map<RackFlowKey, Flow>;

class RackTraffic {
 public:
  void Configure(const metadata::Image& image, NodeId self);

  // `stated_rack` is a consumer's client.rack. A caller without an address is this node itself.
  Locality LocateClient(std::string_view address, std::string_view stated_rack = {}) const;

  void Count(const RackFlowKey& key, size_t bytes, Instant now);
  void CountReplicated(const metadata::Image& image, const PartitionId& id, NodeId follower,
                       size_t bytes, Instant now);
  void Forget(const TopicId& topic);

  const RackFlows& flows() const { return flows_; }

 private:
  Locality Locate(std::string_view rack) const;

  std::string rack_;
  // The setting from which `networks_` was parsed.
  std::string client_racks_;
  std::vector<metadata::NetworkRack> networks_;
  RackFlows flows_;
};

}  // namespace weir::traffic

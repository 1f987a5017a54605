// SPDX-License-Identifier: Apache-2.0
// For `kafka-transactions abort`. Only a coordinator commits, and that has a way of its own.
#include "storage/kafka/schema/write_txn_markers.h"

#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/kafka/requests/coordinating.h"
#include "storage/kafka/requests/leaders.h"

namespace weir::kafka {
namespace {

using Marker = WriteTxnMarkersRequest::Marker;

struct Asked {
  const Marker& marker;
  std::string_view topic;
  int32_t partition;
};

void Write(Broker& broker, const Asked& asked, Callback<void(int16_t)> done) {
  const Marker& marker = asked.marker;
  const auto id = FindPartition(broker.catalog->image(), asked.topic, asked.partition, -1);
  if (!id) return done(CodeOf(id));
  if (marker.transaction_result || marker.producer_id < 0 || marker.producer_epoch < 0) {
    return done(static_cast<int16_t>(ErrorCode::kInvalidRequest));
  }
  // Its leader would acknowledge the marker without appending it.
  if (broker.catalog->image().IsMirrored(id->topic)) {
    return done(static_cast<int16_t>(ErrorCode::kPolicyViolation));
  }
  broker.coordinators->WriteMarker(
      {*id, {ProducerOf(marker), false, LeaderEpoch(marker.coordinator_epoch)}},
      [done = std::move(done)](const Answer<void>& written) mutable { done(CodeOf(written)); });
}

void Respond(Call<WriteTxnMarkersApi>& call, const std::vector<int16_t>& codes) {
  WriteTxnMarkersResponse response;
  auto code = codes.begin();
  for (const Marker& marker : call.request().markers) {
    auto& topics = response.markers.emplace_back(marker.producer_id).topics;
    for (const auto& [name, indexes] : marker.topics) {
      auto& partitions = topics.emplace_back(name).partitions;
      for (int32_t index : indexes) partitions.push_back({index, *code++});
    }
  }
  call.Answer(response);
}

}  // namespace

void WriteTxnMarkersApi::Serve(Broker& broker, std::shared_ptr<Call<WriteTxnMarkersApi>> call) {
  std::vector<Asked> all;
  for (const Marker& marker : call->request().markers) {
    for (const auto& [name, indexes] : marker.topics) {
      for (int32_t index : indexes) all.push_back({marker, name, index});
    }
  }
  const RequestAccess access(broker, *call);
  if (!access.TryCluster(AclOperation::kClusterAction)) {
    const auto allowed = access.Cluster(AclOperation::kAlter);
    if (!allowed) return Respond(*call, std::vector(all.size(), CodeOf(allowed)));
  }
  auto write = [&broker, all](size_t place, auto done) {
    Write(broker, all[place], std::move(done));
  };
  constexpr size_t kAtOnce = 100;
  Gather<int16_t>(
      all.size(), std::move(write), [call](const auto& codes) { Respond(*call, codes); }, kAtOnce);
}

}  // namespace weir::kafka

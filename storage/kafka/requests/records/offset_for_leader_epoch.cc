// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/offset_for_leader_epoch.h"

#include <utility>

#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/gathering.h"
#include "storage/kafka/requests/leaders.h"
#include "storage/kafka/requests/request_access.h"

namespace weir::kafka {
namespace {

using Out = OffsetForLeaderEpochResponse::Partition;
using End = std::optional<log::LeaderEpochs::EpochEnd>;

void Put(const Answer<End>& end, Out* out) {
  if (!end) {
    out->error_code = static_cast<int16_t>(end.error().code);
  } else if (*end) {
    out->leader_epoch = (*end)->epoch.value();
    out->end_offset = (*end)->end.value();
  }
}

Answer<PartitionId> Judge(const metadata::Image& image, const OffsetForLeaderEpochRequest& request,
                          std::string_view topic,
                          const OffsetForLeaderEpochRequest::Partition& asked) {
  if (request.replica_id >= 0) {
    return Refuse(ErrorCode::kInvalidRequest, "Weir's replicas do not ask by Kafka's protocol");
  }
  return FindPartition(image, topic, asked.partition, asked.current_leader_epoch);
}

void Serve(Broker& broker, const std::shared_ptr<Gathering<OffsetForLeaderEpochApi>>& all) {
  const Call<OffsetForLeaderEpochApi>& call = all->call();
  const RequestAccess access(broker, call);
  const bool may_see_all = access.TryCluster(AclOperation::kClusterAction);
  all->ForEachPartition([&](std::string_view topic, const auto& asked, Out* out) {
    out->partition = asked.partition;
    auto found = [all, out](const Answer<End>& end) {
      Put(end, out);
      all->Came();
    };
    const auto allowed =
        may_see_all ? Answer<void>() : access.Topic(AclOperation::kDescribe, topic);
    if (!allowed) return found(std::unexpected(allowed.error()));
    auto id = Judge(broker.catalog->image(), call.request(), topic, asked);
    if (!id) return found(std::unexpected(id.error()));
    broker.records->EndOf(call.caller(), *id, LeaderEpoch(asked.leader_epoch), std::move(found));
  });
}

}  // namespace

// Before its first image a node knows nothing, not even that a topic is missing.
void OffsetForLeaderEpochApi::Serve(Broker& broker,
                                    std::shared_ptr<Call<OffsetForLeaderEpochApi>> call) {
  broker.catalog->Await(LogIndex(1), [&broker, call = std::move(call)](Answer<void> known) {
    if (!known) return call->HangUp(known.error());
    kafka::Serve(broker, std::make_shared<Gathering<OffsetForLeaderEpochApi>>(call));
  });
}

}  // namespace weir::kafka

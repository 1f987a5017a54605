// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/schema/share_acknowledge.h"

#include <cstdint>
#include <memory>
#include <utility>

#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/cluster_view.h"
#include "storage/kafka/requests/items.h"
#include "storage/kafka/requests/request_access.h"
#include "storage/kafka/requests/share/acknowledgements.h"
#include "storage/kafka/requests/share/session_requests.h"

namespace weir::kafka {
namespace {

void RespondToAcknowledge(const Broker& broker, Call<ShareAcknowledgeApi>& call,
                          int32_t lock_duration_ms, const Acknowledgements::Results& results) {
  const ClusterView view(broker.catalog->image(), call.caller().listener);
  ShareAcknowledgeResponse response{.acquisition_lock_timeout_ms = lock_duration_ms};
  for (const auto& [id, result] : results) {
    ShareAcknowledgeResponse::Partition& partition = AddPartition(id, response);
    Tell(result, partition);
    HintAtLeader(view, id, partition.error_code, partition, response);
  }
  call.Answer(response);
}

void ServeAcknowledge(Broker& broker, const std::shared_ptr<Call<ShareAcknowledgeApi>>& call) {
  const ShareAcknowledgeRequest& request = call->request();
  const auto key = AdmitShareRequest(broker, *call);
  if (!key) return RefuseShareRequest(broker, *call, key.error());
  const auto session = ShareSessionsOf(broker).Continue(*key, request.share_session_epoch);
  if (!session) return RefuseShareRequest(broker, *call, session.error());

  Acknowledgements acknowledgements(request.is_renew_ack);
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) acknowledgements.Add(topic.topic_id, partition);
  }
  const RequestAccess access(broker, *call);
  ReadablePartitions readable(broker.catalog->image(), access);
  const int32_t lock_duration_ms = LockDurationMsOf(broker.catalog->image(), **session);
  std::move(acknowledgements)
      .Apply(*broker.share_partitions, **session, readable,
             [&broker, call, lock_duration_ms](const Acknowledgements::Results& results) {
               RespondToAcknowledge(broker, *call, lock_duration_ms, results);
             });
  if (request.share_session_epoch == kClosingShareEpoch) CloseShareSession(broker, *key);
}

}  // namespace

// Before its first image a node does not know the cluster's topics.
void ShareAcknowledgeApi::Serve(Broker& broker, std::shared_ptr<Call<ShareAcknowledgeApi>> call) {
  broker.catalog->Await(LogIndex(1), [&broker, call = std::move(call)](Answer<void> known) {
    if (!known) return call->HangUp(known.error());
    ServeAcknowledge(broker, call);
  });
}

}  // namespace weir::kafka

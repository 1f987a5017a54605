// SPDX-License-Identifier: Apache-2.0
// What ShareFetch and ShareAcknowledge have in common: their checks, the end of a share session,
// and the shape of their responses. On the strand of the connection.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/requests/cluster_view.h"
#include "storage/kafka/requests/items.h"
#include "storage/kafka/requests/leaders.h"
#include "storage/kafka/requests/request_access.h"
#include "storage/kafka/requests/share/share_sessions.h"

namespace weir::kafka {

ShareSessions& ShareSessionsOf(Broker& broker);

// Checks the ids, READ on the group, and the number of partitions in `topics`.
Answer<ShareSessions::Key> AdmitShareRequest(Broker& broker, const RequestAccess& access,
                                             const Peer& peer,
                                             std::optional<std::string_view> group,
                                             std::optional<std::string_view> member,
                                             size_t partition_count);

template <class Api>
Answer<ShareSessions::Key> AdmitShareRequest(Broker& broker, const Call<Api>& call) {
  const auto& request = call.request();
  size_t partition_count = 0;
  for (const auto& topic : request.topics) partition_count += topic.partitions.size();
  return AdmitShareRequest(broker, RequestAccess(broker, call), *call.peer(), request.group_id,
                           request.member_id, partition_count);
}

// Checks that the partitions of one request exist and may be read. It authorizes each topic once.
class ReadablePartitions {
 public:
  // Both outlive it.
  ReadablePartitions(const metadata::Image& image, const RequestAccess& access)
      : image_(image), access_(access) {}

  Answer<void> Check(const PartitionId& id);

 private:
  Answer<void> CheckTopic(const TopicId& id) const;

  const metadata::Image& image_;
  const RequestAccess& access_;
  std::map<TopicId, Answer<void>> topics_;
};

int32_t LockDurationMsOf(const metadata::Image& image, ShareSessions::Session& session);

// Cancels the session's waiting fetch, and releases the records that it holds.
void CloseShareSession(Broker& broker, const ShareSessions::Key& key);

// Share consumers send their next request at once, whatever the response was. This keeps one that
// cannot be served from spinning.
void PauseConnection(const Broker& broker, Peer& peer);

template <class Api>
void RefuseShareRequest(const Broker& broker, Call<Api>& call, const Refusal& why) {
  const bool is_cured_by_reopening = why.code == ErrorCode::kShareSessionNotFound ||
                                     why.code == ErrorCode::kInvalidShareSessionEpoch;
  if (!is_cured_by_reopening) PauseConnection(broker, *call.peer());
  call.Answer({.error_code = static_cast<int16_t>(why.code), .error_message = why.message});
}

// The partitions of one topic must be added one after the other.
template <class Response>
typename Response::Partition& AddPartition(const PartitionId& id, Response& response) {
  if (response.responses.empty() || response.responses.back().topic_id != id.topic) {
    response.responses.push_back({.topic_id = id.topic});
  }
  auto& partition = response.responses.back().partitions.emplace_back();
  partition.partition_index = id.index.value();
  return partition;
}

// Adds the leader hint (KIP-951) if `code` calls for one. The field's default is 0, which clients
// would take for a broker's id.
template <class Response>
void HintAtLeader(const ClusterView& view, const PartitionId& id, int16_t code,
                  typename Response::Partition& partition, Response& response) {
  if (!IsLedElsewhere(static_cast<ErrorCode>(code))) return;
  partition.current_leader = {.leader_id = kNoNode.value(), .leader_epoch = kNoLeaderEpoch.value()};
  NameLeader(view, id, &partition, &response.node_endpoints);
}

}  // namespace weir::kafka

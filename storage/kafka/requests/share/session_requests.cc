// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/requests/share/session_requests.h"

#include <chrono>
#include <memory>
#include <string>

#include "common/metadata/share_config.h"
#include "storage/broker/share/share_partitions.h"

namespace weir::kafka {
namespace {

// The length of a UUID in its usual spelling.
constexpr size_t kShareMemberIdMax = 36;
constexpr Duration kConnectionPause = std::chrono::milliseconds(100);

}  // namespace

ShareSessions& ShareSessionsOf(Broker& broker) {
  if (!broker.share_sessions) {
    broker.share_sessions = std::make_shared<ShareSessions>(broker.host.random.Next());
  }
  return *broker.share_sessions;
}

Answer<ShareSessions::Key> AdmitShareRequest(Broker& broker, const RequestAccess& access,
                                             const Peer& peer,
                                             std::optional<std::string_view> group,
                                             std::optional<std::string_view> member,
                                             size_t partition_count) {
  if (!group) return Refuse(ErrorCode::kInvalidRequest, "group_id is null: name the share group");
  RETURN_IF_ERROR(access.Group(AclOperation::kRead, *group));
  if (!member || member->empty() || member->size() > kShareMemberIdMax) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "member_id must have 1 to " + std::to_string(kShareMemberIdMax) + " characters");
  }
  const size_t partitions_max = ShareSessionsOf(broker).bounds().partitions;
  if (partition_count > partitions_max) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "a request can name " + std::to_string(partitions_max) + " partitions, not " +
                      std::to_string(partition_count));
  }
  return ShareSessions::Key{&peer, std::string(*group), std::string(*member)};
}

Answer<void> ReadablePartitions::Check(const PartitionId& id) {
  const auto [topic, is_new] = topics_.try_emplace(id.topic);
  if (is_new) topic->second = CheckTopic(id.topic);
  if (!topic->second || image_.partitions.Find(id) != nullptr) return topic->second;
  return Refuse(ErrorCode::kUnknownTopicOrPartition,
                "the topic has no partition " + std::to_string(id.index.value()));
}

Answer<void> ReadablePartitions::CheckTopic(const TopicId& id) const {
  if (image_.topics.Find(id) == nullptr) {
    return Refuse(ErrorCode::kUnknownTopicId, "there is no topic with the id " + id.ToString());
  }
  return access_.Topic(AclOperation::kRead, "", id);
}

int32_t LockDurationMsOf(const metadata::Image& image, ShareSessions::Session& session) {
  if (std::exchange(session.lock_duration_index, image.index) != image.index) {
    const Duration lock = metadata::ShareGroupConfigOf(image, session.holder.group).lock_duration;
    session.lock_duration_ms =
        static_cast<int32_t>(std::chrono::duration_cast<std::chrono::milliseconds>(lock).count());
  }
  return session.lock_duration_ms;
}

void CloseShareSession(Broker& broker, const ShareSessions::Key& key) {
  // The shard is being destroyed.
  if (!broker.share_sessions) return;
  std::optional<ShareSessions::Session> session = broker.share_sessions->Close(key);
  if (!session) return;
  // First, or the fetch would acquire what is released.
  session->waiting_fetch.reset();
  for (const PartitionId& id : session->partitions) {
    broker.share_partitions->ReleaseAll(session->holder, id);
  }
}

void PauseConnection(const Broker& broker, Peer& peer) {
  broker.host.strand.RunAt(broker.host.clock.Now() + kConnectionPause, [hold = peer.HoldNext()] {});
}

}  // namespace weir::kafka

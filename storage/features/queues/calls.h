// SPDX-License-Identifier: Apache-2.0
// What the parts of the Queues service share: names of queues, limits and errors.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/api/responses.h"
#include "common/metadata/cluster_config.h"
#include "storage/internal_client/internal_client.h"
#include "storage/internal_client/lookups.h"
#include "storage/shard/shard_core.h"

namespace weir::queues {

inline constexpr std::string_view kQueuePrefix = "queues/";

// Of one call.
inline constexpr int32_t kRecordsMax = 1000;
// gRPC clients refuse responses above 4 MiB by default.
inline constexpr int32_t kReceiveBytesMax = 3 << 20;
inline constexpr int32_t kWaitMsMax = 20'000;

// Kafka's protocol and the coordinator's records limit a group id to this.
inline constexpr size_t kGroupIdBytesMax = 32'767;

inline Answer<void> CheckGroupId(std::string_view id) {
  if (!id.empty() && id.size() <= kGroupIdBytesMax) return {};
  return Refuse(ErrorCode::kInvalidGroupId, "a queue's group id has 1 to 32,767 bytes");
}

// The group id in a request's `name`, if the cluster can have queues.
inline Answer<std::string> GroupNamed(const metadata::Image& image, const std::string& name) {
  if (!name.starts_with(kQueuePrefix)) {
    return Refuse(ErrorCode::kInvalidRequest, "name must look like queues/workers");
  }
  std::string group = name.substr(kQueuePrefix.size());
  RETURN_IF_ERROR(CheckGroupId(group));
  RETURN_IF_ERROR(storage::CheckHasMetadata(image));
  return group;
}

// A quota is charged after the bytes are read, so one call reads at most a second's worth.
inline int64_t BytesWithinQuota(const std::optional<security::Quota>& quota, int64_t bytes) {
  if (!quota || quota->rate >= static_cast<double>(bytes)) return bytes;
  return std::max<int64_t>(static_cast<int64_t>(quota->rate), 1);
}

// Whether the same call may succeed once leaders or coordinators have settled.
inline bool IsTransient(ErrorCode code) {
  const host::StatusCode status = edge::ToStatus({code, ""}).code;
  return status == host::StatusCode::kUnavailable ||
         status == host::StatusCode::kDeadlineExceeded || code == ErrorCode::kNotLeaderOrFollower ||
         code == ErrorCode::kFencedLeaderEpoch || code == ErrorCode::kFencedStateEpoch ||
         code == ErrorCode::kUnknownTopicId;
}

// Error messages may quote a group id, which need not be UTF-8.
template <class Message>
void PutRefusal(const Refusal& refusal, Message* out) {
  out->set_reason(std::string(NameOf(refusal.code)));
  out->set_message(api::AsText(refusal.message));
}

inline admin::v1::PartitionError PartitionErrorOf(PartitionIndex index, const Refusal& refusal) {
  return storage::PartitionErrorOf(index.value(), {refusal.code, api::AsText(refusal.message)});
}

inline std::string PlaceOf(const std::string& topic, int32_t partition) {
  return "partition " + std::to_string(partition) + " of " + topic;
}

// A whole call fails because of one partition. A client has not chosen the leader, so it gets
// UNAVAILABLE for whatever is transient.
inline std::unexpected<Refusal> PartitionFailure(const std::string& where, const Refusal& refusal) {
  return Refuse(IsTransient(refusal.code) ? ErrorCode::kLeaderNotAvailable : refusal.code,
                where + ": " + refusal.message);
}

}  // namespace weir::queues

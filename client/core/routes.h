// SPDX-License-Identifier: Apache-2.0
// Where partitions are led, as a Locate answer says. Values; the epoch tells the newer of two.
#pragma once

#include <string>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"

namespace weir::client {

struct PartitionRoute {
  // kNoNode: nobody leads now.
  NodeId leader = kNoNode;
  LeaderEpoch epoch = kNoLeaderEpoch;

  bool operator==(const PartitionRoute&) const = default;
};

struct TopicRoute {
  std::string name;
  TopicId id;
  // By partition index, without gaps.
  std::vector<PartitionRoute> partitions;
  // The largest batch that the topic takes; 0: not told.
  int32_t max_batch_bytes = 0;
  // kNone, kUnknownTopicOrPartition or kTopicAuthorizationFailed.
  ErrorCode error = ErrorCode::kNone;

  bool IsLed(PartitionIndex index) const {
    auto at = static_cast<size_t>(index.value());
    return at < partitions.size() && partitions[at].leader != kNoNode;
  }

  bool operator==(const TopicRoute&) const = default;
};

inline Refusal TopicDenied(const std::string& topic) {
  return {ErrorCode::kTopicAuthorizationFailed, "not authorized to access topic " + topic};
}

// Why there is nothing to do with that one.
inline Refusal NoPartition(const TopicRoute& route, PartitionIndex index) {
  const size_t count = route.partitions.size();
  const std::string held =
      count == 1 ? " has only partition 0" : " has partitions 0 to " + std::to_string(count - 1);
  return {
      ErrorCode::kUnknownTopicOrPartition,
      "topic " + route.name + held + "; there is no partition " + std::to_string(index.value())};
}

}  // namespace weir::client

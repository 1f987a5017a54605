// SPDX-License-Identifier: Apache-2.0
// Values that describe a member, whatever the type of its group. The states and commands of share
// and streams groups build on this header, because state.h and commands.h include theirs.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/security/identity.h"

namespace weir::coordinator::group {

using MemberId = std::string;
using Partitions = std::set<PartitionId>;

struct Client {
  std::string id;
  std::string host;
  bool operator==(const Client&) const = default;
};

// Who somebody says that it is.
struct Claim {
  MemberId member;
  std::optional<std::string> instance;
  // The generation, or the member epoch.
  int32_t epoch = -1;

  bool is_anonymous() const { return epoch < 0 && member.empty() && !instance; }
};

// One for each item of a command, in their order.
using Verdicts = std::vector<ErrorCode>;

struct Reconciled {
  MemberId member;
  int32_t epoch = 0;
  Duration next_heartbeat{};
  // Nothing: as it was.
  std::optional<Partitions> assignment;
};
// Who sent a heartbeat, for ACLs. Not stored.
struct Requester {
  // Null: anonymous.
  std::shared_ptr<const security::Identity> identity;
  std::string host;
};

// As messages list them: a `Topic` has a topic_id and partitions.
template <class Topic>
std::vector<Topic> ByTopicId(const Partitions& partitions) {
  std::vector<Topic> topics;
  for (const auto& [topic, index] : partitions) {
    if (topics.empty() || TopicId(topics.back().topic_id) != topic) topics.push_back({topic});
    topics.back().partitions.push_back(index.value());
  }
  return topics;
}

template <class Topic>
Partitions OfTopicIds(const std::vector<Topic>& topics) {
  Partitions partitions;
  for (const Topic& topic : topics) {
    for (int32_t index : topic.partitions) {
      partitions.insert({TopicId(topic.topic_id), PartitionIndex(index)});
    }
  }
  return partitions;
}

}  // namespace weir::coordinator::group

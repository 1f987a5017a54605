// SPDX-License-Identifier: Apache-2.0
// The commands that only a streams group takes, and their outcomes. Values.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/time.h"
#include "storage/coordinator/streams/state.h"

namespace weir::coordinator::streams {

// Why a member has no tasks yet, or must stop. It comes with a successful response.
struct Status {
  // In Kafka's numbers.
  enum class Code : int8_t {
    kStaleTopology = 0,
    kMissingSourceTopics = 1,
    kIncorrectlyPartitionedTopics = 2,
    kMissingInternalTopics = 3,
    kShutdownApplication = 4,
    kAssignmentDelayed = 5,
  };
  Code code = Code::kStaleTopology;
  std::string detail;
};

// The input partitions of the tasks behind one endpoint, by topic.
struct HostedPartitions {
  std::map<std::string, std::set<int32_t>> active;
  std::map<std::string, std::set<int32_t>> standby;
};
using Endpoints = std::map<Endpoint, HostedPartitions>;

struct Reconciled {
  int32_t epoch = 0;
  Duration next_heartbeat{};
  int64_t acceptable_recovery_lag = -1;
  Duration task_offset_interval{};
  std::vector<Status> statuses;
  // Nothing: unchanged.
  std::optional<Tasks> tasks;
  int32_t endpoints_epoch = 0;
  // Null: the member knows them.
  std::shared_ptr<const Endpoints> endpoints;
  // To be created with the member's rights. Each has its partition count.
  InternalTopics missing_topics;
};

// The epoch 0 joins, -1 leaves, and -2 leaves until a member with the same instance id joins.
// Whatever it omits is unchanged.
struct Heartbeat {
  using Outcome = Reconciled;
  group::Claim claim;
  group::Client client;
  std::optional<std::string> rack;
  std::optional<Duration> rebalance_timeout;
  std::optional<Topology> topology;
  std::optional<Tasks> owned;
  std::optional<std::string> process;
  std::optional<Endpoint> endpoint;
  std::optional<std::map<std::string, std::string>> tags;
  std::optional<TaskOffsets> offsets;
  std::optional<TaskOffsets> end_offsets;
  int32_t endpoints_epoch = -1;
  bool shuts_down_application = false;
};

// What a member last reported about its local state. Not stored.
struct ReportedOffsets {
  TaskOffsets offsets;
  TaskOffsets end_offsets;
};

// The only assignor, by the name that Kafka gives its default.
inline constexpr char kAssignorName[] = "sticky";

struct Description {
  // In Kafka's words: "NotReady", "Stable", ...
  std::string state;
  GroupState group;
  // Of each internal topic. Nothing while the source topics are missing or do not fit together.
  std::optional<std::map<std::string, int32_t>> partition_counts;
  PersistentMap<MemberId, ReportedOffsets> reported;
};
struct Describe {
  using Outcome = Description;
};

}  // namespace weir::coordinator::streams

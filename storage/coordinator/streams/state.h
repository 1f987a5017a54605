// SPDX-License-Identifier: Apache-2.0
// What the records of __consumer_offsets say about streams groups (KIP-1071), in whatever order
// compaction has left them. Copies share what they have in common.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "common/base/time.h"
#include "common/collections/persistent_map.h"
#include "storage/coordinator/group/member.h"
#include "storage/coordinator/streams/tasks.h"
#include "storage/coordinator/streams/topology.h"

namespace weir::coordinator::streams {

using group::MemberId;

// Where a process serves interactive queries: its application.server.
struct Endpoint {
  std::string host;
  uint16_t port = 0;
  auto operator<=>(const Endpoint&) const = default;
};

// A member is one stream thread. The threads of a process share its state directory.
struct Member {
  // Of a static member.
  std::optional<std::string> instance;
  std::optional<std::string> rack;
  group::Client client;
  Duration rebalance_timeout{};
  int32_t topology_epoch = 0;
  std::string process;
  std::optional<Endpoint> endpoint;
  std::map<std::string, std::string> tags;
  bool operator==(const Member&) const = default;
};

struct HeldTask {
  Role role = Role::kActive;
  // Of an active task: the member epoch from which on the member has had it.
  int32_t since = 0;
  bool operator==(const HeldTask&) const = default;
};
using HeldTasks = std::map<TaskId, HeldTask>;

// What a member holds on its way to its target.
struct Assignment {
  // In Kafka's numbers. It has its target; must first revoke tasks; waits until others have.
  enum class Progress : int8_t { kStable = 1, kUnrevoked = 2, kUnreleased = 3 };

  int32_t epoch = 0;
  int32_t previous_epoch = -1;
  Progress progress = Progress::kStable;
  HeldTasks assigned;
  HeldTasks revoking;
  bool operator==(const Assignment&) const = default;

  Tasks tasks() const {
    Tasks all;
    for (const auto& [task, held] : assigned) all.emplace_hint(all.end(), task, held.role);
    return all;
  }
};

// What an assignment is computed from, apart from the members.
struct AssignmentInputs {
  // Of the topology's topics and their partition counts.
  int64_t topics_hash = 0;
  // The topology's epoch if its topics are ready, and otherwise -1.
  int32_t validated_topology_epoch = -1;
  int32_t standby_replicas = 0;
  bool operator==(const AssignmentInputs&) const = default;
};

// Every record that is applied copies the group's state, and must not copy its topology.
struct SharedTopology {
  // Null if there is none.
  std::shared_ptr<const Topology> value;

  bool operator==(const SharedTopology& other) const {
    return value == other.value || (value && other.value && *value == *other.value);
  }
};

struct GroupState {
  // Grows whenever the members or the inputs change.
  int32_t epoch = 0;
  AssignmentInputs inputs;
  // For which epoch the targets were computed, and when.
  int32_t target_epoch = 0;
  WallTime targeted_at;
  SharedTopology topology;
  PersistentMap<MemberId, Member> members;
  PersistentMap<MemberId, Tasks> targets;
  PersistentMap<MemberId, Assignment> assignments;
  // The members that have a task assigned or are revoking it, in any role.
  PersistentMap<TaskId, std::set<MemberId>> holders;
  bool operator==(const GroupState&) const = default;
};

// By group id.
using State = PersistentMap<std::string, GroupState>;

}  // namespace weir::coordinator::streams

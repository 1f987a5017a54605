// SPDX-License-Identifier: Apache-2.0
// What one partition of __consumer_offsets says: the fold of its records, in whatever order
// compaction has left them. Copies share what they have in common.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/bytes.h"
#include "common/collections/persistent_map.h"
#include "common/records/batch.h"
#include "storage/coordinator/core/fold.h"
#include "storage/coordinator/core/topic_partition.h"
#include "storage/coordinator/group/member.h"
#include "storage/coordinator/routing/checkpoints.h"
#include "storage/coordinator/share/state.h"
#include "storage/coordinator/streams/state.h"

namespace weir::coordinator::group {

using coordinator::At;

// One way to share out the work that a classic member knows, and what it says to it.
struct Protocol {
  std::string name;
  std::string metadata;
  bool operator==(const Protocol&) const = default;
};

struct ClassicMember {
  // Of a static member.
  std::optional<std::string> instance;
  Client client;
  Duration rebalance_timeout{};
  Duration session_timeout{};
  // In order of preference. The log keeps the one that was chosen.
  std::vector<Protocol> protocols;
  std::string assignment;
  bool operator==(const ClassicMember&) const = default;

  std::string_view MetadataFor(std::string_view protocol) const {
    const auto found = std::ranges::find(protocols, protocol, &Protocol::name);
    return found == protocols.end() ? std::string_view() : found->metadata;
  }
};

// A classic group between two rebalances.
struct Generation {
  int32_t number = 0;
  std::string protocol_type;
  std::string protocol;
  MemberId leader;
  WallTime since;
  std::map<MemberId, ClassicMember> members;
  bool operator==(const Generation&) const = default;
};

// What a member of a consumer group (KIP-848) says of itself.
struct Subscription {
  std::optional<std::string> instance;
  std::string rack;
  Client client;
  std::set<std::string> topics;
  std::string regex;
  Duration rebalance_timeout{};
  std::string assignor;
  // Of one that speaks the classic protocol.
  Duration classic_session{};
  std::vector<Protocol> classic_protocols;
  bool operator==(const Subscription&) const = default;

  bool is_classic() const { return !classic_protocols.empty(); }
};

// The member epoch of a static member that has left, and will be back.
inline constexpr int32_t kAwayEpoch = -2;

// What such a member holds, on its way to its target.
struct Assignment {
  // In Kafka's numbers. It has its target; is to give some up first; waits until others have.
  enum class Progress : int8_t { kStable = 0, kUnrevoked = 1, kUnreleased = 2 };
  // With the member epoch from which on it has had each.
  using Held = std::map<PartitionId, int32_t>;

  int32_t epoch = 0;
  int32_t previous_epoch = -1;
  Progress progress = Progress::kStable;
  Held assigned;
  Held revoking;
  bool operator==(const Assignment&) const = default;

  Partitions partitions() const {
    Partitions all;
    for (const auto& [partition, since] : assigned) all.insert(all.end(), partition);
    return all;
  }
};

struct Consumers {
  // Grows whenever a member, a subscription or a subscribed topic changes.
  int32_t epoch = 0;
  int64_t topics_hash = 0;
  // For which epoch the targets were made, and when.
  int32_t target_epoch = 0;
  WallTime targeted_at;
  PersistentMap<MemberId, Subscription> members;
  PersistentMap<MemberId, Partitions> targets;
  PersistentMap<MemberId, Assignment> assignments;
  // How many assignments have it: one, but halfway through a log that was compacted.
  PersistentMap<PartitionId, int> holders;
  bool operator==(const Consumers&) const = default;
};

struct Committed {
  Offset offset{-1};
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  std::string metadata;
  WallTime at;
  // It does not count for a later topic of the same name. Nil: not known.
  TopicId topic;
  // Where its record ends. The later of two holds, whenever their transactions end.
  Offset written;
  // Set where the commit named a retention time, which overrides offsets.retention.minutes.
  std::optional<WallTime> expires_at;
  // No client committed it: a mirror read it from its source at this time.
  std::optional<WallTime> mirrored_at;
  bool operator==(const Committed&) const = default;
};
// An entry with this partition index and no offset says that the group has subscribed to the topic.
// It keeps the lag of a consumer that stops before its first commit, and expires as an offset does.
inline constexpr int32_t kSubscriptionIndex = -1;
using Offsets = PersistentMap<TopicPartition, Committed>;
using OffsetsByGroup = PersistentMap<std::string, Offsets>;

// Invariant: nothing in it is empty, and between two batches no group has two types.
struct State {
  PersistentMap<std::string, Generation> classic;
  PersistentMap<std::string, Consumers> consumers;
  share::State shares;
  routing::State route_checkpoints;
  streams::State streams;
  OffsetsByGroup offsets;
  // Of open transactions.
  PersistentMap<ProducerId, OffsetsByGroup> pending;
  bool operator==(const State&) const = default;
};

State Apply(State state, const records::BatchHeader& header, const Bytes& batch);
// `header` is of its batch. What is no record of a group changes nothing.
void ApplyRecord(State& state, std::string_view key, std::optional<std::string_view> value,
                 const records::BatchHeader& header = {});

}  // namespace weir::coordinator::group

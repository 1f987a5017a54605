// SPDX-License-Identifier: Apache-2.0
// What may be asked of a group, each with the outcome that answers it. Values.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "storage/coordinator/core/id_range.h"
#include "storage/coordinator/core/mirrored_offsets.h"
#include "storage/coordinator/core/turn.h"
#include "storage/coordinator/group/state.h"
#include "storage/coordinator/share/commands.h"
#include "storage/coordinator/streams/commands.h"

namespace weir::coordinator::group {

struct Joined {
  struct Member {
    MemberId id;
    std::optional<std::string> instance;
    std::string metadata;
  };
  MemberId member;
  // It was given its id, and is to ask again with that.
  bool is_only_named = false;
  int32_t generation = -1;
  std::string protocol_type;
  std::string protocol;
  MemberId leader;
  // For the leader.
  std::vector<Member> members;
  bool skips_assignment = false;
};
struct Join {
  using Outcome = Joined;
  // Empty: it has none yet.
  MemberId id;
  std::string protocol_type;
  ClassicMember member;
  // What its client knows of.
  bool can_be_named_first = true;
  bool can_skip_assignment = true;
};

struct Synced {
  std::string protocol_type;
  std::string protocol;
  std::string assignment;
};
struct Sync {
  using Outcome = Synced;
  Claim claim;
  std::optional<std::string> protocol_type;
  std::optional<std::string> protocol;
  // From the leader.
  std::map<MemberId, std::string> assignments;
};

struct Heartbeat {
  using Outcome = Done;
  Claim claim;
};

struct Leave {
  using Outcome = Verdicts;
  // A static one may be named by its instance alone.
  std::vector<Claim> members;
};

// Of KIP-848: the epoch 0 joins, -1 leaves. What it does not say is as it was.
struct ConsumerHeartbeat {
  using Outcome = Reconciled;
  Claim claim;
  Client client;
  std::optional<std::string> rack;
  std::optional<Duration> rebalance_timeout;
  std::optional<std::set<std::string>> topics;
  std::optional<std::string> regex;
  std::optional<std::string> assignor;
  std::optional<Partitions> owned;
  Requester requester;
};

struct Commit {
  using Outcome = Verdicts;
  Claim claim;
  std::vector<std::pair<TopicPartition, Committed>> offsets;
  // Whose open transaction they are a part of.
  std::optional<records::ProducerLife> producer;
  // Overrides offsets.retention.minutes for these offsets.
  std::optional<int64_t> retention_ms;
  // Its version can carry the errors of the consumer protocol.
  bool knows_member_epochs = true;
  // The commit is checked as a whole. Nothing is written, and there are no verdicts.
  bool validate_only = false;
  // A restore brings back the topics that the group has subscribed to without committing.
  std::set<std::string> subscriptions = {};
};

// The verdicts are those of CheckCopy. NON_EMPTY_GROUP: the group has members.
struct CopyOffsets {
  using Outcome = Verdicts;
  MirroredOffsets copy;
};

struct FetchedOffset {
  TopicPartition partition;
  Committed committed;
  // An open transaction may change it, and it is not told.
  bool is_unstable = false;
};
struct FetchOffsets {
  using Outcome = std::vector<FetchedOffset>;
  Claim claim;
  // Answered in their order. Nothing: all that it has.
  std::optional<std::vector<TopicPartition>> partitions;
  bool wants_stable = false;
  // With all offsets, also the entries that have kSubscriptionIndex.
  bool wants_subscriptions = false;
};

struct DeleteOffsets {
  using Outcome = Verdicts;
  std::vector<TopicPartition> partitions;
  bool validate_only = false;
};

struct EndTransaction {
  using Outcome = Done;
  records::Marker marker;
};

struct Delete {
  using Outcome = Done;
};

enum class GroupType : uint8_t { kClassic, kConsumer, kShare, kStreams };
// As ListGroups spells it.
constexpr const char* TypeName(GroupType type) {
  constexpr std::array kNames = {"classic", "consumer", "share", "streams"};
  return kNames.at(static_cast<size_t>(type));
}

struct Summary {
  std::string id;
  GroupType type = GroupType::kClassic;
  // In Kafka's words: "Empty", "Stable", ...
  std::string state;
  std::string protocol_type;
  size_t member_count = 0;
};
// The groups of the partition: at least those in the range.
struct List {
  using Outcome = std::vector<Summary>;
  IdRange range;
};

struct Description : Summary {
  struct Member {
    MemberId id;
    Subscription subscription;
    int32_t epoch = 0;
    Partitions assigned;
    Partitions target;
    // In the classic protocol's bytes.
    std::string metadata;
    std::string assignment;
  };
  // The protocol, or the assignor.
  std::string protocol;
  int32_t epoch = 0;
  int32_t target_epoch = 0;
  std::vector<Member> members;
};
struct Describe {
  using Outcome = Description;
};

using Command = std::variant<Join, Sync, Heartbeat, Leave, ConsumerHeartbeat, Commit, FetchOffsets,
                             DeleteOffsets, EndTransaction, Delete, List, Describe,
                             share::Heartbeat, share::LoadState, share::WriteState,
                             share::DescribeOffsets, share::AlterOffsets, share::DeleteOffsets,
                             streams::Heartbeat, streams::Describe, routing::SwapCheckpoint,
                             CopyOffsets, share::CopyOffsets>;
using Outcome =
    std::variant<Done, Verdicts, Joined, Synced, Reconciled, FetchOffsets::Outcome, List::Outcome,
                 Description, share::LoadedState, share::DescribeOffsets::Outcome,
                 streams::Reconciled, streams::Description, routing::Checkpoint>;
using Turn = coordinator::Turn<State, Outcome>;

}  // namespace weir::coordinator::group

// SPDX-License-Identifier: Apache-2.0
// The commands that only share groups take, each with its outcome. group::List, Describe and Delete
// apply to share groups too. GROUP_ID_NOT_FOUND: there is no such group, or it has another type.
#pragma once

#include <concepts>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "storage/coordinator/core/mirrored_offsets.h"
#include "storage/coordinator/core/topic_partition.h"
#include "storage/coordinator/core/turn.h"
#include "storage/coordinator/share/state.h"

namespace weir::coordinator::share {

// The epoch 0 joins, and -1 leaves. A field that is absent has not changed.
struct Heartbeat {
  using Outcome = group::Reconciled;
  MemberId member;
  int32_t epoch = 0;
  group::Client client;
  std::optional<std::string> rack;
  std::optional<std::set<std::string>> topics;
};

struct Page {
  int64_t index = 0;
  // Empty in a write: the page is deleted.
  std::string records;
  bool operator==(const Page&) const = default;
};

// These two are the methods of proto/node/share_state.proto, which explains the fields.
struct LoadedState {
  std::optional<Progress> progress;
  std::vector<Page> pages;
  int64_t next_page = 0;
  bool begins_topic = false;
};
struct LoadState {
  using Outcome = LoadedState;
  PartitionId partition;
  Writer writer;
  bool creates_group = false;
  int64_t first_page = 0;
};
struct WriteState {
  using Outcome = Done;
  PartitionId partition;
  Writer writer;
  int64_t sequence = 0;
  std::optional<Progress> progress;
  std::vector<Page> pages;
  std::map<PartitionIndex, Offset> other_starts = {};
};

struct PartitionProgress {
  PartitionId partition;
  // Nothing: it is assigned to a member, and the group has not begun it.
  std::optional<Progress> progress;
  // Of the leader that has loaded it last.
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
};
// The existing partitions that the group has begun or is assigned, ordered by their ids.
struct DescribeOffsets {
  using Outcome = std::vector<PartitionProgress>;
};

// The group starts over at these offsets, and is created if necessary. NON_EMPTY_GROUP: it has
// members.
struct AlterOffsets {
  using Outcome = group::Verdicts;
  std::vector<std::pair<TopicPartition, Offset>> offsets;
  // The command is checked as a whole. Nothing is written, and there are no verdicts.
  bool validate_only = false;
  // In a restore: a mirror had set the offsets of these, and may go on changing them.
  std::set<TopicPartition> mirrored = {};
  // In a restore, after all offsets: the whole progress of partitions, or some of its pages.
  struct State {
    PartitionId partition;
    Progress progress;
    std::vector<Page> pages;
  };
  std::vector<State> states = {};
  // In a restore: the group reads these from their start, also if they are created later.
  std::vector<std::string> read_topics = {};
};

// The group forgets its progress in these topics. NON_EMPTY_GROUP: it has members. The verdict is
// UNKNOWN_TOPIC_OR_PARTITION for a topic in which it has none.
struct DeleteOffsets {
  using Outcome = group::Verdicts;
  std::vector<std::string> topics;
};

// A mirror sets the start offsets, and creates the group if necessary. The verdicts are those of
// CheckCopy. NON_EMPTY_GROUP: it has members.
struct CopyOffsets {
  using Outcome = group::Verdicts;
  MirroredOffsets copy;
};

template <class T>
concept Command =
    std::same_as<T, Heartbeat> || std::same_as<T, LoadState> || std::same_as<T, WriteState> ||
    std::same_as<T, DescribeOffsets> || std::same_as<T, AlterOffsets> ||
    std::same_as<T, DeleteOffsets> || std::same_as<T, CopyOffsets>;

}  // namespace weir::coordinator::share

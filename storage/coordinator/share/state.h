// SPDX-License-Identifier: Apache-2.0
// The share groups (KIP-932) in one partition of __consumer_offsets: their members, and their
// progress in each partition that they read. Each record sets one part of this state and depends on
// no other record, so compaction cannot change the result.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "common/collections/persistent_map.h"
#include "storage/coordinator/group/member.h"

namespace weir::coordinator::share {

using group::MemberId;
using group::Partitions;

struct Subscription {
  std::string rack;
  group::Client client;
  std::set<std::string> topics;
  bool operator==(const Subscription&) const = default;
};

// What a member was last told to read.
struct Assignment {
  int32_t epoch = 0;
  int32_t previous_epoch = 0;
  Partitions partitions;
  bool operator==(const Assignment&) const = default;
};

// The ShareSummary of proto/node/share_state.proto, which explains the fields.
struct Progress {
  Offset start_offset;
  Offset frontier;
  int64_t unfinished_count = 0;
  int64_t delayed_count = 0;
  int64_t dead_letter_count = 0;
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  int64_t expired_count = 0;
  std::string dead_letter_plan;
  bool operator==(const Progress&) const = default;

  // The records that are neither finished nor deleted. It is an upper bound while retention has
  // deleted records that the pages still list.
  int64_t Lag(Offset log_start, Offset high_watermark) const {
    const int64_t retained = std::max<int64_t>(frontier.value() - log_start.value(), 0);
    const int64_t unread = high_watermark.value() - std::max(frontier, log_start).value();
    return std::min(unfinished_count, retained) + std::max<int64_t>(unread, 0);
  }
  // The deleted records that `expired_count` lacks. It is a lower bound where Lag is an upper one.
  int64_t Expired(Offset log_start) const {
    return std::max<int64_t>(unfinished_count + (log_start - frontier), 0);
  }
};

// A partition's leader, in one of its attempts to load the state. A later one compares greater.
struct Writer {
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  int64_t load_number = 0;
  auto operator<=>(const Writer&) const = default;
};

struct Checkpoint {
  // The latest one that has loaded the state, and the number of its last write.
  Writer writer;
  int64_t sequence = 0;
  // An operator has changed or deleted the progress. `writer` is fenced, and all pages are void.
  bool is_reset = false;
  // Nothing: the group has not begun the partition.
  std::optional<Progress> progress;
  // Only of a mirrored topic, as in OffsetOrigin.
  std::optional<WallTime> mirrored_at;
  std::optional<WallTime> claimed_at;
  bool operator==(const Checkpoint&) const = default;
};

struct PartitionState {
  std::optional<Checkpoint> checkpoint;
  // By index. Only the partition's leader decodes them.
  PersistentMap<int64_t, std::string> pages;
  bool operator==(const PartitionState&) const = default;
};

struct GroupState {
  // Rises whenever a member, a subscription or a subscribed topic changes.
  int32_t epoch = 0;
  int64_t topics_hash = 0;
  // The epoch for which the targets were computed, and when.
  int32_t target_epoch = 0;
  WallTime targeted_at;
  PersistentMap<MemberId, Subscription> members;
  PersistentMap<MemberId, Partitions> targets;
  PersistentMap<MemberId, Assignment> assignments;
  // May include partitions of deleted topics, until the next sweep.
  PersistentMap<PartitionId, PartitionState> partitions;
  // The names of the topics that it reads, which outlast those topics. Each value is true.
  PersistentMap<std::string, bool> topics;
  bool operator==(const GroupState&) const = default;

  // Otherwise the group was deleted, and its remaining records are being erased.
  bool exists() const { return epoch > 0; }
};

// By group id.
using State = PersistentMap<std::string, GroupState>;

// Null if there is no such share group.
inline const GroupState* FindGroup(const State& state, const std::string& id) {
  const GroupState* found = state.Find(id);
  return found != nullptr && found->exists() ? found : nullptr;
}

// A record that does not belong to a share group changes nothing.
void ApplyRecord(State& state, std::string_view key, std::optional<std::string_view> value);

}  // namespace weir::coordinator::share

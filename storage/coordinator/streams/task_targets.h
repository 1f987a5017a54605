// SPDX-License-Identifier: Apache-2.0
// Keeps the epoch and the target assignment of one streams group in step with its members, its
// topics and its settings. Pure.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "common/metadata/streams_config.h"
#include "storage/coordinator/group/commands.h"
#include "storage/coordinator/streams/topic_plan.h"

namespace weir::coordinator::streams {

class TaskTargets {
 public:
  explicit TaskTargets(std::string group) : group_(std::move(group)) {}

  // For the group's topology and the turn's image. Valid until the next call of any method.
  const TopicPlan& Plan(group::Turn& turn);

  // A member has joined, left or changed.
  void Outdate() { is_outdated_ = true; }
  // Members that start together get their tasks in one assignment.
  void DelayUntil(Instant at) { delayed_until_ = at; }
  Instant delayed_until() const { return delayed_until_; }

  // Writes the next epoch if anything has changed, and the targets for it unless they must wait.
  void Refresh(group::Turn& turn, const metadata::StreamsGroupConfig& config,
               const PersistentMap<MemberId, ReportedOffsets>& reported);

 private:
  const GroupState& In(group::Turn& turn) const { return At(turn.state().streams, group_); }
  void Assign(group::Turn& turn, const PersistentMap<MemberId, ReportedOffsets>& reported);

  std::string group_;
  bool is_outdated_ = false;
  Instant delayed_until_;
  // A large group is not reassigned before this time.
  Instant next_assignment_;

  TopicPlan plan_;
  // What the plan was made from.
  std::shared_ptr<const Topology> planned_;
  int64_t topics_hash_ = 0;
  LogIndex seen_{-1};
};

}  // namespace weir::coordinator::streams

// SPDX-License-Identifier: Apache-2.0
// A streams group (KIP-1071) while this node coordinates it. The coordinator assigns tasks, and
// each member reaches its target by itself. The timers, the reported offsets and a request to shut
// the application down are not in the log. Pure.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "common/metadata/streams_config.h"
#include "storage/coordinator/core/deadlines.h"
#include "storage/coordinator/group/membership.h"
#include "storage/coordinator/streams/task_targets.h"

namespace weir::coordinator::streams {

// Replaces a classic group without members, or none. Its offsets stay.
void CreateGroup(group::Turn& turn, const std::string& id);
// Replaces a streams group without members by a classic one. Its offsets stay.
void ConvertToClassic(group::Turn& turn, const std::string& id);

class StreamsGroup : public group::WithoutClassicMembers {
 public:
  // Each member gets a whole session.
  StreamsGroup(std::string id, const GroupState& stored, const Surroundings& around);

  // The heartbeat has passed Validate.
  Answer<Reconciled> Run(group::Turn& turn, const Heartbeat& heartbeat);
  Description DescribeTasks(group::Turn& turn);
  Answer<void> MayFetch(group::Turn& turn, const group::Claim& claim) const;

  // As in ClassicGroup.
  Answer<void> MayCommit(group::Turn& turn, const group::Commit& commit) const;
  std::optional<std::set<std::string>> SubscribedTopics(group::Turn& turn) const;
  void Tick(group::Turn& turn);
  Instant NextDeadline() const { return std::min(sessions_.next(), revocations_.next()); }
  bool is_idle() const { return sessions_.size() == 0; }
  group::Summary Summarize(group::Turn& turn) const;
  group::Description Describe(group::Turn& turn) const;

 private:
  const GroupState& In(group::Turn& turn) const { return At(turn.state().streams, id_); }
  void RefreshConfig(const metadata::Image& image);
  Answer<void> CheckKnown(group::Turn& turn, const group::Claim& claim) const;
  Answer<void> CheckEpoch(group::Turn& turn, const Heartbeat& heartbeat) const;
  Answer<void> CheckReport(group::Turn& turn, const Heartbeat& heartbeat);

  Answer<void> Join(group::Turn& turn, const Heartbeat& heartbeat);
  // A static member takes the place of the one that had its instance id.
  void Succeed(group::Turn& turn, const MemberId& predecessor, const Heartbeat& heartbeat);
  void Update(group::Turn& turn, const Heartbeat& heartbeat);
  Answer<Reconciled> Leave(group::Turn& turn, const Heartbeat& heartbeat);
  void Remove(group::Turn& turn, const MemberId& member);
  void Erase(group::Turn& turn, const MemberId& member);

  Reconciled Advance(group::Turn& turn, const Heartbeat& heartbeat);
  void AddStatuses(group::Turn& turn, const MemberId& member, Reconciled& reconciled);
  void AddEndpoints(group::Turn& turn, int32_t known_epoch, Reconciled& reconciled);

  std::string id_;
  metadata::StreamsGroupConfig config_;
  // Of the image that the settings were read from.
  LogIndex configured_at_{-1};
  TaskTargets targets_;
  // Invariant: one for each member.
  Deadlines sessions_;
  // Until when a member must have revoked what it was told to.
  Deadlines revocations_;
  PersistentMap<MemberId, ReportedOffsets> reported_;
  // It holds until the last member has left.
  std::optional<MemberId> shutdown_requester_;

  std::shared_ptr<const Endpoints> endpoints_;
  int32_t endpoints_epoch_ = 0;
  // What the endpoints were derived from.
  GroupState endpoints_source_;
};

}  // namespace weir::coordinator::streams

// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/streams/streams_group.h"

#include <chrono>
#include <utility>

#include "storage/coordinator/group/consumer_protocol.h"
#include "storage/coordinator/group/migration.h"
#include "storage/coordinator/group/records.h"
#include "storage/coordinator/streams/reconciliation.h"
#include "storage/coordinator/streams/records.h"
#include "storage/coordinator/streams/task_partitions.h"

namespace weir::coordinator::streams {
namespace {

// A member that waits for tasks asks this often, and has them soon after they are released.
constexpr Duration kWaitingHeartbeatInterval = std::chrono::milliseconds(200);

Member UpdatedMember(Member member, const Heartbeat& heartbeat) {
  if (heartbeat.claim.epoch == 0) {
    member = {.instance = heartbeat.claim.instance,
              .topology_epoch = heartbeat.topology->epoch,
              .process = heartbeat.process.value_or(heartbeat.claim.member)};
  }
  member.client = heartbeat.client;
  if (heartbeat.rack) member.rack = heartbeat.rack;
  if (heartbeat.rebalance_timeout) member.rebalance_timeout = *heartbeat.rebalance_timeout;
  if (heartbeat.endpoint) member.endpoint = heartbeat.endpoint;
  if (heartbeat.tags) member.tags = *heartbeat.tags;
  return member;
}

// A member that joins again keeps its tasks only where it has their state and can run them.
bool CanKeepTasks(const Member& before, const Heartbeat& join) {
  const Member after = UpdatedMember({}, join);
  return before.process == after.process && before.topology_epoch == after.topology_epoch;
}

Answer<void> CheckTopology(const GroupState& stored, const Topology& topology) {
  const Topology* current = stored.topology.value.get();
  if (stored.members.empty() || current == nullptr) return {};
  if (topology.epoch < current->epoch || topology == *current) return {};
  return Refuse(ErrorCode::kInvalidRequest,
                "the group's members run another topology: stop all of them before starting the "
                "new version, or give it another application.id");
}

std::unexpected<Refusal> RefuseStaleEpoch() {
  return Refuse(ErrorCode::kStaleMemberEpoch,
                "the member has another epoch: retry after its next heartbeat");
}

}  // namespace

void CreateGroup(group::Turn& turn, const std::string& id) {
  group::EraseGroup(turn, id);
  // As in Kafka, a new group begins at 1, which its first members have until they get tasks.
  turn.Write(EpochRecord(id, 1, AssignmentInputs()));
  turn.Write(TargetEpochRecord(id, 1, turn.wall));
}

void ConvertToClassic(group::Turn& turn, const std::string& id) {
  group::EraseGroup(turn, id);
  const group::Generation empty{.protocol_type = group::kConsumerType, .since = turn.wall};
  turn.Write(group::GenerationRecord(id, &empty));
}

StreamsGroup::StreamsGroup(std::string id, const GroupState& stored, const Surroundings& around)
    : id_(std::move(id)), targets_(id_) {
  if (!stored.members.empty()) RefreshConfig(around.image);
  for (const auto& [member, its] : stored.members) {
    sessions_.Set(member, around.now + config_.session_timeout);
  }
}

void StreamsGroup::RefreshConfig(const metadata::Image& image) {
  if (std::exchange(configured_at_, image.index) == image.index) return;
  config_ = metadata::StreamsGroupConfigOf(image, id_);
}

Answer<void> StreamsGroup::CheckKnown(group::Turn& turn, const group::Claim& claim) const {
  const auto& members = In(turn).members;
  return group::CheckMember(members, members.Find(claim.member), claim);
}

Answer<void> StreamsGroup::CheckEpoch(group::Turn& turn, const Heartbeat& heartbeat) const {
  RETURN_IF_ERROR(CheckKnown(turn, heartbeat.claim));
  const Assignment& its = At(In(turn).assignments, heartbeat.claim.member);
  if (heartbeat.claim.epoch == its.epoch) return {};
  const auto is_held = [&](const auto& task) {
    return its.assigned.contains(task.first) || its.revoking.contains(task.first);
  };
  const bool has_lost_a_response = heartbeat.claim.epoch == its.previous_epoch && heartbeat.owned &&
                                   std::ranges::all_of(*heartbeat.owned, is_held);
  if (has_lost_a_response) return {};
  return Refuse(
      ErrorCode::kFencedMemberEpoch,
      "the member's epoch is " + std::to_string(its.epoch) + ": close all tasks, and join again");
}

Answer<void> StreamsGroup::CheckReport(group::Turn& turn, const Heartbeat& heartbeat) {
  RETURN_IF_ERROR(CheckEpoch(turn, heartbeat));
  const MemberId& member = heartbeat.claim.member;
  if (heartbeat.process && heartbeat.process != At(In(turn).members, member).process) {
    return Refuse(ErrorCode::kInvalidRequest, "a member changes its process id only when it joins");
  }
  const TopicPlan& plan = targets_.Plan(turn);
  if (!heartbeat.owned || plan.obstacle) return {};
  for (const auto& [task, role] : *heartbeat.owned) {
    const auto tasks = plan.tasks.find(task.subtopology);
    const int32_t count = tasks == plan.tasks.end() ? 0 : tasks->second.count;
    if (0 <= task.partition && task.partition < count) continue;
    // Its topic may have been recreated with fewer partitions.
    if (At(In(turn).holders, task).contains(member)) continue;
    return Refuse(ErrorCode::kInvalidRequest, "the topology has no task " + task.subtopology + "_" +
                                                  std::to_string(task.partition));
  }
  return {};
}

Answer<Reconciled> StreamsGroup::Run(group::Turn& turn, const Heartbeat& heartbeat) {
  RefreshConfig(turn.image);
  const group::Claim& claim = heartbeat.claim;
  if (claim.epoch < 0) return Leave(turn, heartbeat);
  const auto admitted = claim.epoch == 0 ? Join(turn, heartbeat) : CheckReport(turn, heartbeat);
  if (!admitted) return std::unexpected(admitted.error());
  Update(turn, heartbeat);
  targets_.Refresh(turn, config_, reported_);
  Reconciled reconciled = Advance(turn, heartbeat);
  AddStatuses(turn, claim.member, reconciled);
  AddEndpoints(turn, heartbeat.endpoints_epoch, reconciled);
  return reconciled;
}

Answer<void> StreamsGroup::Join(group::Turn& turn, const Heartbeat& heartbeat) {
  const GroupState& stored = In(turn);
  const MemberId& member = heartbeat.claim.member;
  const Member* known = stored.members.Find(member);
  auto predecessor = group::MemberWith(stored.members, heartbeat.claim.instance);
  if (predecessor == member) predecessor.reset();
  if (predecessor && (known || At(stored.assignments, *predecessor).epoch != group::kAwayEpoch)) {
    return Refuse(ErrorCode::kUnreleasedInstanceId,
                  "another member has this group.instance.id: stop it, or wait until its session "
                  "has expired");
  }
  if (!known && !predecessor && stored.members.size() >= config_.members_max) {
    return group::RefuseCrowd(config_.members_max);
  }
  RETURN_IF_ERROR(CheckTopology(stored, *heartbeat.topology));

  const Topology* topology = stored.topology.value.get();
  if (topology == nullptr || (stored.members.empty() && *topology != *heartbeat.topology)) {
    turn.Write(TopologyRecord(id_, *heartbeat.topology));
  }
  if (stored.members.empty()) targets_.DelayUntil(turn.now + config_.initial_delay);
  if (predecessor) Succeed(turn, *predecessor, heartbeat);
  if (known && !CanKeepTasks(*known, heartbeat)) Erase(turn, member);
  return {};
}

void StreamsGroup::Succeed(group::Turn& turn, const MemberId& predecessor,
                           const Heartbeat& heartbeat) {
  const GroupState& stored = In(turn);
  const Member& member = At(stored.members, predecessor);
  Erase(turn, predecessor);
  if (!CanKeepTasks(member, heartbeat)) return;
  const Assignment inherited{.assigned = At(stored.assignments, predecessor).assigned};
  turn.Write(MemberRecord(id_, heartbeat.claim.member, &member));
  turn.Write(TargetRecord(id_, heartbeat.claim.member, &At(stored.targets, predecessor)));
  turn.Write(AssignmentRecord(id_, heartbeat.claim.member, &inherited));
}

void StreamsGroup::Update(group::Turn& turn, const Heartbeat& heartbeat) {
  const MemberId& id = heartbeat.claim.member;
  const Member* before = In(turn).members.Find(id);
  const Member after = UpdatedMember(before ? *before : Member(), heartbeat);
  if (!before || *before != after) turn.Write(MemberRecord(id_, id, &after));
  if (!before) targets_.Outdate();
  if (heartbeat.offsets || heartbeat.end_offsets) {
    ReportedOffsets report = At(reported_, id);
    if (heartbeat.offsets) report.offsets = *heartbeat.offsets;
    if (heartbeat.end_offsets) report.end_offsets = *heartbeat.end_offsets;
    reported_.Set(id, std::move(report));
  }
  if (heartbeat.shuts_down_application && !shutdown_requester_) shutdown_requester_ = id;
  sessions_.Set(id, turn.now + config_.session_timeout);
}

Reconciled StreamsGroup::Advance(group::Turn& turn, const Heartbeat& heartbeat) {
  const MemberId& member = heartbeat.claim.member;
  const GroupState& stored = In(turn);
  const Assignment& before = At(stored.assignments, member);
  const Assignment after = Reconcile(stored, member, heartbeat.owned);
  if (after != before) turn.Write(AssignmentRecord(id_, member, &after));
  if (after.revoking != before.revoking) revocations_.Clear(member);
  if (!after.revoking.empty()) {
    revocations_.SetIfNone(member, turn.now + At(stored.members, member).rebalance_timeout);
  }
  Reconciled reconciled{.epoch = after.epoch,
                        .next_heartbeat = config_.heartbeat_interval,
                        .acceptable_recovery_lag = config_.acceptable_recovery_lag,
                        .task_offset_interval = config_.task_offset_interval};
  if (after.progress == Assignment::Progress::kUnreleased) {
    reconciled.next_heartbeat = std::min(reconciled.next_heartbeat, kWaitingHeartbeatInterval);
  }
  // A member whose response was lost reports its tasks, and may not know the latest ones.
  if (heartbeat.claim.epoch == 0 || after.assigned != before.assigned ||
      (heartbeat.owned && *heartbeat.owned != after.tasks())) {
    reconciled.tasks = after.tasks();
  }
  return reconciled;
}

void StreamsGroup::AddStatuses(group::Turn& turn, const MemberId& member, Reconciled& reconciled) {
  const GroupState& stored = In(turn);
  const Topology* topology = stored.topology.value.get();
  std::vector<Status>& statuses = reconciled.statuses;
  if (topology != nullptr && At(stored.members, member).topology_epoch < topology->epoch) {
    statuses.push_back({Status::Code::kStaleTopology,
                        "the member gets no tasks, because the group's topology has the later "
                        "epoch " +
                            std::to_string(topology->epoch)});
  }
  const TopicPlan& plan = targets_.Plan(turn);
  if (const Duration delay = targets_.delayed_until() - turn.now; delay > Duration::zero()) {
    statuses.push_back({Status::Code::kAssignmentDelayed,
                        "the first assignment waits for more members "
                        "(streams.initial.rebalance.delay.ms)"});
    // Kafka Streams gives up on missing topics after two heartbeat intervals.
    if (!plan.obstacle) {
      const Duration wait = std::max(delay, kWaitingHeartbeatInterval);
      reconciled.next_heartbeat = std::min(reconciled.next_heartbeat, wait);
    }
  }
  if (plan.obstacle) statuses.push_back(*plan.obstacle);
  reconciled.missing_topics = plan.missing;
  if (shutdown_requester_) {
    statuses.push_back({Status::Code::kShutdownApplication,
                        "member " + *shutdown_requester_ +
                            " had a fatal error, and has asked the whole application to stop"});
  }
}

void StreamsGroup::AddEndpoints(group::Turn& turn, int32_t known_epoch, Reconciled& reconciled) {
  const GroupState& stored = In(turn);
  if (!endpoints_ || stored.epoch != endpoints_source_.epoch ||
      stored.members != endpoints_source_.members ||
      stored.assignments != endpoints_source_.assignments) {
    endpoints_ = std::make_shared<const Endpoints>(EndpointsOf(stored, turn.image));
    endpoints_epoch_ = EpochOf(*endpoints_);
  }
  // Equal maps are compared fastest when they are the same.
  endpoints_source_ = stored;
  reconciled.endpoints_epoch = endpoints_epoch_;
  if (known_epoch != endpoints_epoch_) reconciled.endpoints = endpoints_;
}

Answer<Reconciled> StreamsGroup::Leave(group::Turn& turn, const Heartbeat& heartbeat) {
  const group::Claim& claim = heartbeat.claim;
  RETURN_IF_ERROR(CheckKnown(turn, claim));
  if (heartbeat.shuts_down_application && !shutdown_requester_) shutdown_requester_ = claim.member;
  if (claim.epoch == group::kAwayEpoch) {
    const Assignment away{.epoch = group::kAwayEpoch,
                          .assigned = At(In(turn).assignments, claim.member).assigned};
    turn.Write(AssignmentRecord(id_, claim.member, &away));
    revocations_.Clear(claim.member);
  } else {
    Remove(turn, claim.member);
  }
  return Reconciled{.epoch = claim.epoch};
}

void StreamsGroup::Remove(group::Turn& turn, const MemberId& member) {
  RefreshConfig(turn.image);
  Erase(turn, member);
  targets_.Outdate();
  targets_.Refresh(turn, config_, reported_);
}

void StreamsGroup::Erase(group::Turn& turn, const MemberId& member) {
  for (Record& record : MemberTombstones(id_, member)) turn.Write(std::move(record));
  sessions_.Clear(member);
  revocations_.Clear(member);
  reported_.Erase(member);
}

void StreamsGroup::Tick(group::Turn& turn) {
  if (const auto silent = sessions_.TakeDue(turn.now)) {
    turn.Remark("member " + *silent + " is removed: its session has expired");
    Remove(turn, *silent);
  } else if (const auto slow = revocations_.TakeDue(turn.now)) {
    turn.Remark("member " + *slow + " is removed: it kept tasks beyond max.poll.interval.ms");
    Remove(turn, *slow);
  }
}

Answer<void> StreamsGroup::MayCommit(group::Turn& turn, const group::Commit& commit) const {
  const group::Claim& claim = commit.claim;
  const GroupState& stored = In(turn);
  if (claim.epoch < 0 && stored.members.empty()) return {};
  RETURN_IF_ERROR(CheckKnown(turn, claim));
  if (!commit.knows_member_epochs) {
    return Refuse(ErrorCode::kUnsupportedVersion,
                  "a member of a streams group commits with OffsetCommit version 9 or later");
  }
  // KIP-1251: a commit that a new epoch has overtaken is valid for the tasks that the member kept.
  const Assignment& its = At(stored.assignments, claim.member);
  const auto is_kept = [&](const auto& offset) {
    return HasReadSince(stored, its, offset.first, claim.epoch);
  };
  if (claim.epoch == its.epoch || std::ranges::all_of(commit.offsets, is_kept)) return {};
  return RefuseStaleEpoch();
}

Answer<void> StreamsGroup::MayFetch(group::Turn& turn, const group::Claim& claim) const {
  if (claim.epoch < 0 && claim.member.empty()) return {};
  RETURN_IF_ERROR(CheckKnown(turn, claim));
  if (At(In(turn).assignments, claim.member).epoch != claim.epoch) return RefuseStaleEpoch();
  return {};
}

std::optional<std::set<std::string>> StreamsGroup::SubscribedTopics(group::Turn& turn) const {
  const GroupState& stored = In(turn);
  TopicNames names;
  if (stored.members.empty() || !stored.topology.value) return names;
  for (const auto& [id, each] : stored.topology.value->subtopologies) names.merge(each.inputs());
  return names;
}

group::Summary StreamsGroup::Summarize(group::Turn& turn) const {
  return {.id = id_,
          .type = group::GroupType::kStreams,
          .state = StateNameOf(In(turn)),
          .protocol_type = group::TypeName(group::GroupType::kStreams),
          .member_count = In(turn).members.size()};
}

group::Description StreamsGroup::Describe(group::Turn& turn) const {
  const GroupState& stored = In(turn);
  group::Description all{Summarize(turn), kAssignorName, stored.epoch, stored.target_epoch};
  for (const auto& [id, member] : stored.members) {
    const Assignment& its = At(stored.assignments, id);
    all.members.push_back(
        {.id = id,
         .subscription = {.instance = member.instance, .client = member.client},
         .epoch = its.epoch,
         .assigned = ActivePartitionsOf(stored, its.tasks(), turn.image),
         .target = ActivePartitionsOf(stored, At(stored.targets, id), turn.image)});
  }
  return all;
}

Description StreamsGroup::DescribeTasks(group::Turn& turn) {
  return {StateNameOf(In(turn)), In(turn), targets_.Plan(turn).partition_counts, reported_};
}

}  // namespace weir::coordinator::streams

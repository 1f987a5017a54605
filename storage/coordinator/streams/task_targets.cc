// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/streams/task_targets.h"

#include <vector>

#include "storage/coordinator/group/membership.h"
#include "storage/coordinator/streams/records.h"
#include "storage/coordinator/streams/sticky_assignor.h"

namespace weir::coordinator::streams {
namespace {

// Up to this size a group is reassigned at once, whatever streams.assignment.interval.ms says.
constexpr size_t kSmallGroupMembersMax = 100;

}  // namespace

const TopicPlan& TaskTargets::Plan(group::Turn& turn) {
  const std::shared_ptr<const Topology>& topology = In(turn).topology.value;
  if (!topology || (topology == planned_ && seen_ == turn.image.index)) return plan_;
  const int64_t hash = TopicsHashOf(*topology, turn.image);
  if (topology != planned_ || hash != topics_hash_) plan_ = PlanTopics(*topology, turn.image);
  planned_ = topology;
  topics_hash_ = hash;
  seen_ = turn.image.index;
  return plan_;
}

void TaskTargets::Refresh(group::Turn& turn, const metadata::StreamsGroupConfig& config,
                          const PersistentMap<MemberId, ReportedOffsets>& reported) {
  const bool is_ready = !Plan(turn).obstacle && planned_;
  const AssignmentInputs inputs{topics_hash_, is_ready ? planned_->epoch : -1,
                                config.standby_replicas};
  if (std::exchange(is_outdated_, false) || inputs != In(turn).inputs) {
    turn.Write(EpochRecord(group_, group::EpochAfter(In(turn).epoch), inputs));
  }
  const GroupState& stored = In(turn);
  const bool is_resting =
      stored.members.size() > kSmallGroupMembersMax && turn.now < next_assignment_;
  const bool is_delayed = !stored.members.empty() && turn.now < delayed_until_;
  if (stored.target_epoch == stored.epoch || is_resting || is_delayed) return;
  Assign(turn, reported);
  next_assignment_ = turn.now + config.assignment_interval;
}

void TaskTargets::Assign(group::Turn& turn,
                         const PersistentMap<MemberId, ReportedOffsets>& reported) {
  const GroupState& stored = In(turn);
  std::vector<const MemberId*> ids;
  std::vector<Assignee> assignees;
  for (const auto& [id, member] : stored.members) {
    // With an older topology, it would take the tasks' ids to mean something else.
    if (planned_ && member.topology_epoch < planned_->epoch) continue;
    ids.push_back(&id);
    assignees.push_back({member.process, At(stored.targets, id), At(reported, id).offsets});
  }
  const std::vector<Tasks> targets =
      AssignTasks(plan_.tasks, assignees, stored.inputs.standby_replicas);
  for (size_t i = 0; i < ids.size(); ++i) {
    if (targets[i] != assignees[i].previous) turn.Write(TargetRecord(group_, *ids[i], &targets[i]));
  }
  turn.Write(TargetEpochRecord(group_, stored.epoch, turn.wall));
  turn.Remark("epoch " + std::to_string(stored.epoch) +
              (plan_.obstacle ? " has no tasks: " + plan_.obstacle->detail
                              : " is assigned; members: " + std::to_string(ids.size())));
}

}  // namespace weir::coordinator::streams

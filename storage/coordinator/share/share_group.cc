// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/share/share_group.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/codec/crc32c.h"
#include "common/metadata/share_config.h"
#include "storage/coordinator/share/obsolete_records.h"
#include "storage/coordinator/share/records.h"

namespace weir::coordinator::share {
namespace {

// Smaller groups are reassigned at once, whatever share.assignment.interval.ms says.
constexpr size_t kLargeGroup = 100;
// For a member whose target has not been computed yet.
constexpr Duration kEagerHeartbeat = std::chrono::milliseconds(200);

int64_t HashOf(const PartitionCounts& counts) {
  std::string all;
  for (const auto& [topic, count] : counts) all += topic.ToBytes() + std::to_string(count) + ';';
  return static_cast<int64_t>(all.size() << 32 | codec::Crc32c(all));
}

}  // namespace

Answer<void> CreateGroup(group::Turn& turn, const std::string& id) {
  const GroupState& earlier = At(turn.state().shares, id);
  if (!earlier.partitions.empty() || !earlier.topics.empty()) return RefuseUntilErased();
  turn.Write(EpochRecord(id, 1, 0));
  turn.Write(TargetEpochRecord(id, 1, turn.wall));
  return {};
}

void DeleteGroup(group::Turn& turn, const std::string& id) {
  turn.Write(Tombstone(kTargetEpochRecord, id));
  turn.Write(Tombstone(kEpochRecord, id));
}

ShareGroup::ShareGroup(std::string id, const GroupState& stored, const Surroundings& around)
    : id_(std::move(id)) {
  // A group without members is restored for each write of its progress.
  if (stored.members.empty()) return;
  const Duration session = metadata::ShareGroupConfigOf(around.image, id_).session_timeout;
  for (const auto& [member, subscription] : stored.members) {
    sessions_.Set(member, around.now + session);
  }
}

Answer<void> ShareGroup::CheckMember(group::Turn& turn, const Heartbeat& heartbeat,
                                     size_t members_max) const {
  const GroupState& stored = In(turn);
  if (!stored.members.Contains(heartbeat.member)) {
    if (heartbeat.epoch != 0) return group::RefuseStranger();
    if (stored.members.size() >= members_max) return group::RefuseCrowd(members_max);
  }
  const Assignment& assignment = At(stored.assignments, heartbeat.member);
  // A member that has lost a response is still in its previous epoch.
  if (heartbeat.epoch <= 0 || heartbeat.epoch == assignment.epoch ||
      heartbeat.epoch == assignment.previous_epoch) {
    return {};
  }
  return Refuse(ErrorCode::kFencedMemberEpoch, "the member is in epoch " +
                                                   std::to_string(assignment.epoch) +
                                                   ": join the group again with epoch 0");
}

Answer<group::Reconciled> ShareGroup::Run(group::Turn& turn, const Heartbeat& heartbeat) {
  const metadata::ShareGroupConfig config = metadata::ShareGroupConfigOf(turn.image, id_);
  if (auto may = CheckMember(turn, heartbeat, config.members_max); !may) {
    return std::unexpected(std::move(may.error()));
  }
  const MemberId& member = heartbeat.member;
  if (heartbeat.epoch < 0) {
    Remove(turn, member);
    return group::Reconciled{member, heartbeat.epoch};
  }
  sessions_.Set(member, turn.now + config.session_timeout);
  Refresh(turn, Subscribe(turn, heartbeat));

  const GroupState& stored = In(turn);
  const Assignment& before = At(stored.assignments, member);
  const Assignment after{stored.target_epoch, heartbeat.epoch, At(stored.targets, member)};
  if (after.epoch != before.epoch) turn.Write(AssignmentRecord(id_, member, &after));
  group::Reconciled reconciled{member, after.epoch, config.heartbeat_interval};
  if (stored.target_epoch != stored.epoch && after.partitions.empty()) {
    reconciled.next_heartbeat = std::min(reconciled.next_heartbeat, kEagerHeartbeat);
  }
  if (heartbeat.topics || heartbeat.epoch != before.epoch ||
      after.partitions != before.partitions) {
    reconciled.assignment = after.partitions;
  }
  return reconciled;
}

bool ShareGroup::Subscribe(group::Turn& turn, const Heartbeat& heartbeat) {
  const Subscription* before = In(turn).members.Find(heartbeat.member);
  Subscription after = before != nullptr ? *before : Subscription();
  after.client = heartbeat.client;
  if (heartbeat.rack) after.rack = *heartbeat.rack;
  if (heartbeat.topics) after.topics = *heartbeat.topics;
  if (before == nullptr || *before != after) {
    turn.Write(SubscriptionRecord(id_, heartbeat.member, &after));
  }
  const bool has_changed = before == nullptr || before->topics != after.topics;
  if (has_changed) AwaitTopics(turn, id_, after.topics);
  return has_changed;
}

void ShareGroup::Remove(group::Turn& turn, const MemberId& member) {
  turn.Write(AssignmentRecord(id_, member, nullptr));
  turn.Write(TargetRecord(id_, member, nullptr));
  turn.Write(SubscriptionRecord(id_, member, nullptr));
  sessions_.Clear(member);
  Refresh(turn, true);
}

void ShareGroup::Refresh(group::Turn& turn, bool have_members_changed) {
  const GroupState& stored = In(turn);
  const bool may_assign = turn.now >= next_assignment_ || stored.members.size() <= kLargeGroup;
  const bool is_behind = stored.target_epoch != stored.epoch;
  if (is_behind ? !may_assign : !have_members_changed && seen_ == turn.image.index) return;
  seen_ = turn.image.index;
  PartitionCounts counts;
  std::vector<Subscriber> subscribers;
  for (const auto& [member, subscription] : stored.members) {
    subscribers.push_back({.target = At(stored.targets, member)});
    for (const std::string& name : subscription.topics) {
      const TopicId* topic = turn.image.topic_ids.Find(name);
      if (topic == nullptr) continue;
      subscribers.back().topics.insert(*topic);
      if (!counts.contains(*topic)) counts[*topic] = turn.image.PartitionCount(*topic);
    }
  }
  const int64_t hash = HashOf(counts);
  const bool has_changed = have_members_changed || hash != stored.topics_hash;
  if (has_changed) turn.Write(EpochRecord(id_, group::EpochAfter(stored.epoch), hash));
  if ((has_changed || is_behind) && may_assign) Assign(turn, counts, std::move(subscribers));
}

void ShareGroup::Assign(group::Turn& turn, const PartitionCounts& counts,
                        std::vector<Subscriber> subscribers) {
  const GroupState& stored = In(turn);
  AssignSimply(counts, subscribers);
  auto next = subscribers.begin();
  for (const auto& [member, subscription] : stored.members) {
    const Partitions& target = (next++)->target;
    if (target != At(stored.targets, member)) turn.Write(TargetRecord(id_, member, &target));
  }
  turn.Write(TargetEpochRecord(id_, stored.epoch, turn.wall));
  turn.Remark("share group epoch " + std::to_string(stored.epoch) +
              " is assigned; members: " + std::to_string(stored.members.size()));
  next_assignment_ = turn.now + metadata::ShareGroupConfigOf(turn.image, id_).assignment_interval;
}

void ShareGroup::Tick(group::Turn& turn) {
  const auto expired = sessions_.TakeDue(turn.now);
  if (!expired) return;
  turn.Remark("member " + *expired + " is removed: no heartbeat within share.session.timeout.ms");
  Remove(turn, *expired);
}

group::Summary ShareGroup::Summarize(group::Turn& turn) const {
  const size_t member_count = In(turn).members.size();
  return {.id = id_,
          .type = group::GroupType::kShare,
          .state = member_count == 0 ? "Empty" : "Stable",
          .protocol_type = group::TypeName(group::GroupType::kShare),
          .member_count = member_count};
}

group::Description ShareGroup::Describe(group::Turn& turn) const {
  const GroupState& stored = In(turn);
  group::Description described{Summarize(turn), kSimpleAssignor, stored.epoch, stored.target_epoch};
  for (const auto& [member, subscription] : stored.members) {
    const Assignment& assignment = At(stored.assignments, member);
    const auto& [rack, client, topics] = subscription;
    described.members.push_back({.id = member,
                                 .subscription = {.rack = rack, .client = client, .topics = topics},
                                 .epoch = assignment.epoch,
                                 .assigned = assignment.partitions,
                                 .target = At(stored.targets, member)});
  }
  return described;
}

}  // namespace weir::coordinator::share

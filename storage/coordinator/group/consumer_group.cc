// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/group/consumer_group.h"

#include <chrono>
#include <utility>

#include "common/metadata/group_config.h"
#include "storage/coordinator/core/pattern.h"
#include "storage/coordinator/group/consumer_protocol.h"
#include "storage/coordinator/group/membership.h"
#include "storage/coordinator/group/migration.h"
#include "storage/coordinator/group/reconciliation.h"
#include "storage/coordinator/group/records.h"

namespace weir::coordinator::group {
namespace {

// Whoever waits for partitions asks so often, and has them soon after they are free.
constexpr Duration kEagerHeartbeat = std::chrono::milliseconds(200);

std::unexpected<Refusal> Invalid(std::string why) {
  return Refuse(ErrorCode::kInvalidRequest, std::move(why));
}

std::unexpected<Refusal> RefuseStale() {
  return Refuse(ErrorCode::kStaleMemberEpoch,
                "the member is in another epoch: try again after its next heartbeat");
}

// As it does when it joins, and after an answer was lost.
bool SaysAll(const ConsumerHeartbeat& heartbeat) {
  return heartbeat.rebalance_timeout && (heartbeat.topics || heartbeat.regex) && heartbeat.owned;
}

Subscription Updated(Subscription its, const ConsumerHeartbeat& heartbeat) {
  if (heartbeat.claim.epoch == 0) its = {.instance = heartbeat.claim.instance};
  its.client = heartbeat.client;
  if (heartbeat.rack) its.rack = *heartbeat.rack;
  if (heartbeat.rebalance_timeout) its.rebalance_timeout = *heartbeat.rebalance_timeout;
  if (heartbeat.topics) its.topics = *heartbeat.topics;
  if (heartbeat.regex) its.regex = *heartbeat.regex;
  if (heartbeat.assignor) its.assignor = *heartbeat.assignor;
  return its;
}

bool WantTheSame(const Subscription& a, const Subscription& b) {
  return a.topics == b.topics && a.regex == b.regex && a.assignor == b.assignor && a.rack == b.rack;
}

// KIP-1251: an epoch that moves on takes nothing from a member that keeps the partition.
bool HasHeldSince(const Assignment& assignment, const PartitionId& partition, int32_t epoch) {
  const auto& held =
      assignment.assigned.contains(partition) ? assignment.assigned : assignment.revoking;
  const auto since = held.find(partition);
  return since != held.end() && since->second <= epoch && epoch <= assignment.epoch;
}

}  // namespace

Answer<void> Validate(const ConsumerHeartbeat& heartbeat) {
  const Claim& claim = heartbeat.claim;
  if (claim.instance == "") return Invalid("a group.instance.id is not empty");
  if (heartbeat.rack == "") return Invalid("a client.rack is not empty");
  if (claim.epoch < (claim.instance ? kAwayEpoch : -1)) {
    return Invalid("a member epoch is -1 or more, or -2 for a static member that will be back");
  }
  if (claim.epoch == 0 && (!SaysAll(heartbeat) || !heartbeat.owned->empty())) {
    return Invalid("who joins says its rebalance timeout, its topics, and that it owns nothing");
  }
  if (heartbeat.assignor && heartbeat.assignor != kUniform && heartbeat.assignor != kRange) {
    return Refuse(ErrorCode::kUnsupportedAssignor, "group.remote.assignor is uniform or range");
  }
  if (!heartbeat.regex) return {};
  if (auto pattern = PatternOf(*heartbeat.regex); !pattern) return std::unexpected(pattern.error());
  return {};
}

ConsumerGroup::ConsumerGroup(std::string id, const Consumers& consumers, const Surroundings& around)
    : id_(std::move(id)), targets_(id_) {
  for (const auto& [member, subscription] : consumers.members) Renew(around, member, subscription);
}

Answer<void> ConsumerGroup::CheckKnown(Turn& turn, const Claim& claim) const {
  const auto& members = In(turn).members;
  return CheckMember(members, members.Find(claim.member), claim);
}

Answer<void> ConsumerGroup::CheckEpoch(Turn& turn, const ConsumerHeartbeat& heartbeat) const {
  const Claim& claim = heartbeat.claim;
  if (auto known = CheckKnown(turn, claim); !known) return known;
  const Assignment& its = At(In(turn).assignments, claim.member);
  if (claim.epoch == its.epoch) return {};
  const bool has_lost_an_answer = claim.epoch == its.previous_epoch && heartbeat.owned &&
                                  std::ranges::includes(its.partitions(), *heartbeat.owned);
  if (has_lost_an_answer) return {};
  return Refuse(ErrorCode::kFencedMemberEpoch, "the member is in epoch " +
                                                   std::to_string(its.epoch) +
                                                   ": give up all partitions, and join anew");
}

Answer<void> ConsumerGroup::CheckClassic(Turn& turn, const Claim& claim) const {
  if (auto known = CheckKnown(turn, claim); !known) return known;
  if (!At(In(turn).members, claim.member).is_classic()) return RefuseStranger();
  if (At(In(turn).assignments, claim.member).epoch != claim.epoch) return RefuseGeneration();
  return {};
}

Answer<Reconciled> ConsumerGroup::Hear(Turn& turn, const ConsumerHeartbeat& heartbeat) {
  Claim claim = heartbeat.claim;
  if (claim.epoch < 0) return LetGo(turn, claim);
  if (claim.member.empty()) claim.member = turn.chance.ToString();
  const auto may = claim.epoch == 0 ? MakeRoom(turn, claim, false) : CheckEpoch(turn, heartbeat);
  if (!may) return std::unexpected(may.error());
  const Consumers& before = In(turn);
  const Subscription subscription = Updated(At(before.members, claim.member), heartbeat);
  if (turn.authorizer && !subscription.regex.empty()) {
    targets_.Identify(claim.member, heartbeat.requester);
  }
  const Assignment after = Advance(turn, claim.member, subscription, heartbeat.owned);
  const bool has_changed = after.assigned != At(before.assignments, claim.member).assigned;
  if (after.revoking.empty() || has_changed) duties_.Clear(claim.member);
  if (!after.revoking.empty()) {
    duties_.SetIfNone(claim.member, turn.now + subscription.rebalance_timeout);
  }
  Reconciled reconciled{claim.member, after.epoch,
                        metadata::GroupConfigOf(turn.image, turn.config, id_).heartbeat_interval};
  if (after.progress == Assignment::Progress::kUnreleased) {
    reconciled.next_heartbeat = std::min(reconciled.next_heartbeat, kEagerHeartbeat);
  }
  if (has_changed || SaysAll(heartbeat)) reconciled.assignment = after.partitions();
  return reconciled;
}

Answer<void> ConsumerGroup::MakeRoom(Turn& turn, const Claim& claim, bool evicts) {
  const Consumers& group = In(turn);
  const auto before = MemberWith(group.members, claim.instance);
  if (before == claim.member) return {};
  const bool is_known = group.members.Contains(claim.member);
  if (!before) {
    const size_t most = turn.config.consumer_members_max;
    if (!is_known && group.members.size() >= most) return RefuseCrowd(most);
    return {};
  }
  const Subscription& subscription = At(group.members, *before);
  Assignment assignment = At(group.assignments, *before);
  // A classic one never says that it leaves.
  const bool is_released = evicts || assignment.epoch == kAwayEpoch || subscription.is_classic();
  if (is_known || !is_released) {
    return Refuse(ErrorCode::kUnreleasedInstanceId,
                  "another member has this group.instance.id, until it leaves or its session ends");
  }
  Erase(turn, *before);
  assignment.epoch = 0;
  turn.Write(SubscriptionRecord(id_, claim.member, &subscription));
  turn.Write(TargetRecord(id_, claim.member, &At(group.targets, *before)));
  turn.Write(AssignmentRecord(id_, claim.member, &assignment));
  return {};
}

Assignment ConsumerGroup::Advance(Turn& turn, const MemberId& member,
                                  const Subscription& subscription,
                                  const std::optional<Partitions>& owned) {
  const Subscription* before = In(turn).members.Find(member);
  if (!before || *before != subscription) {
    turn.Write(SubscriptionRecord(id_, member, &subscription));
  }
  if (!before || !WantTheSame(*before, subscription)) targets_.Outdate();
  targets_.Refresh(turn);
  Assignment next = Reconcile(In(turn), member, owned);
  if (next != At(In(turn).assignments, member)) turn.Write(AssignmentRecord(id_, member, &next));
  Renew(turn, member, subscription);
  return next;
}

Answer<Reconciled> ConsumerGroup::LetGo(Turn& turn, const Claim& claim) {
  if (auto known = CheckKnown(turn, claim); !known) return std::unexpected(known.error());
  if (claim.epoch == kAwayEpoch) {
    const Assignment away{.epoch = kAwayEpoch,
                          .assigned = At(In(turn).assignments, claim.member).assigned};
    turn.Write(AssignmentRecord(id_, claim.member, &away));
    duties_.Clear(claim.member);
  } else {
    Remove(turn, claim.member);
  }
  return Reconciled{claim.member, claim.epoch};
}

void ConsumerGroup::Remove(Turn& turn, const MemberId& member) {
  Erase(turn, member);
  targets_.Outdate();
  targets_.Refresh(turn);
}

void ConsumerGroup::Erase(Turn& turn, const MemberId& member) {
  EraseMember(turn, id_, member);
  targets_.Forget(member);
  sessions_.Clear(member);
  duties_.Clear(member);
}

void ConsumerGroup::Renew(const Surroundings& around, const MemberId& member,
                          const Subscription& subscription) {
  const Duration session =
      subscription.is_classic()
          ? subscription.classic_session
          : metadata::GroupConfigOf(around.image, around.config, id_).session_timeout;
  sessions_.Set(member, around.now + session);
}

Answer<void> ConsumerGroup::Admit(Turn& turn, Ticket ticket, const Join& join) {
  const auto hosted = AsConsumer(turn.image, join.protocol_type, join.member);
  if (!hosted || !SharedProtocol(In(turn), &join.member.protocols)) return RefuseProtocol();
  const bool is_new = join.id.empty();
  const Claim claim{is_new ? NewMemberId(turn, join.member) : join.id, join.member.instance};
  if (is_new && !claim.instance && join.can_be_named_first) {
    turn.Reply(ticket, Joined{.member = claim.member, .is_only_named = true});
    return {};
  }
  auto may = claim.instance && !is_new ? CheckKnown(turn, claim) : MakeRoom(turn, claim, true);
  if (!may) return may;
  // What a newcomer believes that it owns is of an earlier life.
  const Partitions owned = is_new ? Partitions() : hosted->owned;
  const Assignment assignment = Advance(turn, claim.member, hosted->subscription, owned);
  duties_.Set(claim.member, turn.now + join.member.rebalance_timeout);
  turn.Reply(ticket, Joined{.member = claim.member,
                            .generation = assignment.epoch,
                            .protocol_type = kConsumerType,
                            .protocol = join.member.protocols.front().name});
  return {};
}

Answer<void> ConsumerGroup::Admit(Turn& turn, Ticket ticket, const Sync& sync) {
  if (auto current = CheckClassic(turn, sync.claim); !current) return current;
  const MemberId& member = sync.claim.member;
  const Subscription& subscription = At(In(turn).members, member);
  const Assignment& assignment = At(In(turn).assignments, member);
  // One that has partitions to give up learns here which.
  if (assignment.epoch != In(turn).target_epoch && assignment.revoking.empty()) {
    return RefuseRebalancing();
  }
  Renew(turn, member, subscription);
  duties_.Clear(member);
  turn.Reply(ticket, Synced{kConsumerType,
                            sync.protocol.value_or(subscription.classic_protocols.front().name),
                            WriteAssignment(NamesOf(turn.image, assignment.partitions()))});
  return {};
}

Answer<void> ConsumerGroup::Hear(Turn& turn, const Claim& claim) {
  if (auto current = CheckClassic(turn, claim); !current) return current;
  targets_.Refresh(turn);
  const Consumers& group = In(turn);
  const Subscription& subscription = At(group.members, claim.member);
  Renew(turn, claim.member, subscription);
  if (Reconcile(group, claim.member, Partitions()) == At(group.assignments, claim.member)) {
    return {};
  }
  duties_.SetIfNone(claim.member, turn.now + subscription.rebalance_timeout);
  return RefuseRebalancing();
}

Verdicts ConsumerGroup::Dismiss(Turn& turn, const Leave& leave) {
  Verdicts verdicts;
  for (const Claim& said : leave.members) {
    const Claim claim = Completed(In(turn).members, said);
    const auto known = CheckKnown(turn, claim);
    verdicts.push_back(known ? ErrorCode::kNone : known.error().code);
    if (known) Remove(turn, claim.member);
  }
  return verdicts;
}

Answer<void> ConsumerGroup::MayCommit(Turn& turn, const Commit& commit) const {
  const Claim& claim = commit.claim;
  const Consumers& group = In(turn);
  if (claim.epoch < 0 && group.members.empty()) return {};
  if (auto known = CheckKnown(turn, claim); !known) return known;
  const bool is_classic = At(group.members, claim.member).is_classic();
  if (!is_classic && !commit.knows_member_epochs) {
    return Refuse(ErrorCode::kUnsupportedVersion,
                  "a member of the consumer protocol commits with OffsetCommit 9 or later");
  }
  const Assignment& its = At(group.assignments, claim.member);
  auto is_still_its = [&](const auto& offset) {
    const auto partition = offset.first.IdIn(turn.image);
    return partition && HasHeldSince(its, *partition, claim.epoch);
  };
  if (claim.epoch == its.epoch || std::ranges::all_of(commit.offsets, is_still_its)) return {};
  return is_classic ? RefuseGeneration() : RefuseStale();
}

Answer<void> ConsumerGroup::MayFetch(Turn& turn, const Claim& claim) const {
  if (claim.epoch < 0 && claim.member.empty()) return {};
  if (auto known = CheckKnown(turn, claim); !known) return known;
  if (At(In(turn).assignments, claim.member).epoch != claim.epoch) return RefuseStale();
  return {};
}

void ConsumerGroup::Tick(Turn& turn) {
  if (const auto silent = sessions_.TakeDue(turn.now)) {
    turn.Remark("member " + *silent + " is removed: it was silent for too long");
    Remove(turn, *silent);
  } else if (const auto slow = duties_.TakeDue(turn.now)) {
    turn.Remark("member " + *slow + " is removed: it has not followed within max.poll.interval.ms");
    Remove(turn, *slow);
  }
}

std::optional<std::set<std::string>> ConsumerGroup::SubscribedTopics(Turn& turn) {
  std::set<std::string> names;
  for (const auto& [id, member] : In(turn).members) {
    for (const TopicId& topic : targets_.TopicsOf(turn.image, member)) {
      names.insert(At(turn.image.topics, topic).name);
    }
  }
  return names;
}

Summary ConsumerGroup::Summarize(Turn& turn) const {
  const Consumers& group = In(turn);
  const char* state = IsReconciled(group) ? "Stable" : "Reconciling";
  if (group.target_epoch != group.epoch) state = "Assigning";
  if (group.members.empty()) state = "Empty";
  return {.id = id_,
          .type = GroupType::kConsumer,
          .state = state,
          .protocol_type = kConsumerType,
          .member_count = group.members.size()};
}

Description ConsumerGroup::Describe(Turn& turn) const {
  const Consumers& group = In(turn);
  Description all{Summarize(turn), Targets::AssignorOf(group), group.epoch, group.target_epoch};
  for (const auto& [id, subscription] : group.members) {
    const Assignment& its = At(group.assignments, id);
    all.members.push_back({.id = id,
                           .subscription = subscription,
                           .epoch = its.epoch,
                           .assigned = its.partitions(),
                           .target = At(group.targets, id),
                           .metadata = WriteSubscription(subscription.topics),
                           .assignment = WriteAssignment(NamesOf(turn.image, its.partitions()))});
  }
  return all;
}

}  // namespace weir::coordinator::group

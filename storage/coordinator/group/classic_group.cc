// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/group/classic_group.h"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "storage/coordinator/group/consumer_protocol.h"
#include "storage/coordinator/group/membership.h"
#include "storage/coordinator/group/records.h"

namespace weir::coordinator::group {
namespace {

std::optional<std::set<std::string>> TopicsOf(const Generation& generation,
                                              const ClassicMember& member) {
  if (generation.protocol_type != kConsumerType) return std::nullopt;
  auto subscription = ReadSubscription(member.protocols.front().metadata);
  if (!subscription) return std::nullopt;
  return std::move(subscription->topics);
}

}  // namespace

ClassicGroup::ClassicGroup(std::string id, Generation generation, Instant now)
    : id_(std::move(id)), generation_(std::move(generation)) {
  for (const auto& [member, its] : generation_.members) Renew(now, member);
}

Answer<void> ClassicGroup::CheckKnown(const Claim& claim) const {
  const auto& members = generation_.members;
  const auto named = members.find(claim.member);
  return CheckMember(members, named == members.end() ? nullptr : &named->second, claim);
}

Answer<void> ClassicGroup::CheckCurrent(const Claim& claim) const {
  if (auto known = CheckKnown(claim); !known) return known;
  if (claim.epoch != generation_.number) return RefuseGeneration();
  return {};
}

std::optional<std::string> ClassicGroup::Elect(const ClassicMember* newcomer,
                                               const MemberId& instead_of) const {
  std::vector<const std::vector<Protocol>*> all;
  if (newcomer) all.push_back(&newcomer->protocols);
  for (const auto& [id, member] : generation_.members) {
    if (!newcomer || id != instead_of) all.push_back(&member.protocols);
  }
  return ElectProtocol(all);
}

Answer<void> ClassicGroup::Admit(Turn& turn, Ticket ticket, const Join& join) {
  const auto& members = generation_.members;
  const Claim claim = Completed(members, {join.id, join.member.instance});
  const bool is_of_its_type = members.empty() || join.protocol_type == generation_.protocol_type;
  if (!is_of_its_type || !Elect(&join.member, claim.member)) return RefuseProtocol();
  if (claim.member.empty()) return Welcome(turn, ticket, join);
  if (join.id.empty()) {
    Replace(turn, ticket, claim.member, join);
    return {};
  }
  if (named_.Has(join.id) && !claim.instance) {
    Enter(turn, ticket, join.id, join);
    return {};
  }
  if (auto known = CheckKnown(claim); !known) return known;
  // A leader that joins again has seen topics change. Anybody else has lost its answer.
  const bool may_repeat =
      phase_ == Phase::kSyncing || (phase_ == Phase::kStable && join.id != generation_.leader);
  if (may_repeat && members.at(join.id).protocols == join.member.protocols) {
    Renew(turn.now, join.id);
    turn.Reply(ticket, JoinedAs(join.id));
  } else {
    Enter(turn, ticket, join.id, join);
  }
  return {};
}

Answer<void> ClassicGroup::Welcome(Turn& turn, Ticket ticket, const Join& join) {
  const size_t most = turn.config.classic_members_max;
  if (generation_.members.size() + named_.size() >= most) return RefuseCrowd(most);
  const MemberId id = NewMemberId(turn, join.member);
  if (join.can_be_named_first && !join.member.instance) {
    named_.Set(id, turn.now + join.member.session_timeout);
    turn.Reply(ticket, Joined{.member = id, .is_only_named = true});
  } else {
    Enter(turn, ticket, id, join);
  }
  return {};
}

// A static member has started again. Where it wants what it wanted, nobody else hears of it.
void ClassicGroup::Replace(Turn& turn, Ticket ticket, const MemberId& before, const Join& join) {
  const MemberId id = NewMemberId(turn, join.member);
  const ClassicMember was = generation_.members.at(before);
  const MemberId leader = generation_.leader;
  Remove(turn, before, RefuseReplaced());
  generation_.members.emplace(id, join.member).first->second.assignment = was.assignment;
  if (leader == before) generation_.leader = id;
  const bool is_as_before = phase_ == Phase::kStable && Elect() == generation_.protocol &&
                            TopicsOf(generation_, was) == TopicsOf(generation_, join.member);
  if (!is_as_before) return Enter(turn, ticket, id, join);
  Renew(turn.now, id);
  Save(turn);
  Joined joined = JoinedAs(id);
  joined.skips_assignment = leader == before && join.can_skip_assignment;
  if (!joined.skips_assignment) {
    // An older client must not learn that it leads: it would assign, and nobody would hear of it.
    joined.leader = leader;
    joined.members.clear();
  }
  turn.Reply(ticket, std::move(joined));
}

void ClassicGroup::Enter(Turn& turn, Ticket ticket, const MemberId& id, const Join& join) {
  auto& members = generation_.members;
  if (members.empty()) generation_.protocol_type = join.protocol_type;
  if (members.empty() || (gathering_until_ && !members.contains(id))) {
    gathering_until_ = turn.now + turn.config.initial_delay;
  }
  named_.Clear(id);
  ClassicMember& member = members[id];
  member.assignment = std::exchange(member, join.member).assignment;
  SaveStaticId(turn, id, member.instance);
  Rebalance(turn);
  Park(turn, ticket, id);
  EndJoiningIfDue(turn);
}

// The member learns its new id before the next generation is written. A coordinator that took over
// in between would find the old id under its group.instance.id, and fence it. The old subscription
// is kept, so that such a coordinator sees the change and rebalances.
void ClassicGroup::SaveStaticId(Turn& turn, const MemberId& id,
                                const std::optional<std::string>& instance) {
  if (!instance) return;
  const Generation& stored = At(turn.state().classic, id_);
  const auto old_id = MemberWith(stored.members, instance);
  if (!old_id || *old_id == id) return;
  Generation renamed = stored;
  auto member = renamed.members.extract(*old_id);
  member.key() = id;
  renamed.members.insert(std::move(member));
  if (renamed.leader == *old_id) renamed.leader = id;
  turn.Write(GenerationRecord(id_, &renamed));
}

void ClassicGroup::Park(Turn& turn, Ticket ticket, const MemberId& id) {
  turn.Reply(std::exchange(parked_[id], ticket), RefuseRebalancing());
  sessions_.Clear(id);
}

void ClassicGroup::Remove(Turn& turn, const MemberId& id, const std::unexpected<Refusal>& why) {
  if (const auto parked = parked_.extract(id)) turn.Reply(parked.mapped(), why);
  sessions_.Clear(id);
  unsynced_.Clear(id);
  generation_.members.erase(id);
}

void ClassicGroup::Rebalance(Turn& turn) {
  if (std::exchange(phase_, Phase::kJoining) == Phase::kJoining) return;
  Dissolve(turn);
  unsynced_ = {};
  joining_until_ = turn.now + RebalanceTimeout();
}

void ClassicGroup::Dissolve(Turn& turn) {
  for (const auto& [id, ticket] : std::exchange(parked_, {})) {
    Renew(turn.now, id);
    turn.Reply(ticket, RefuseRebalancing());
  }
}

// Unlike Kafka it does not wait for those who were only named: one whose answer was lost never
// comes, and would hold up all others for a session.
void ClassicGroup::EndJoiningIfDue(Turn& turn) {
  if (phase_ != Phase::kJoining) return;
  const auto& members = generation_.members;
  if (gathering_until_ <= turn.now || members.empty()) gathering_until_.reset();
  const bool has_all = parked_.size() == members.size() && !gathering_until_;
  if (!has_all && turn.now < joining_until_) return;
  std::vector<MemberId> late;
  for (const auto& [id, member] : members) {
    if (!parked_.contains(id) && !member.instance) late.push_back(id);
  }
  for (const MemberId& id : late) {
    turn.Remark("member " + id +
                " is removed: it has not joined again within max.poll.interval.ms");
    Remove(turn, id, RefuseStranger());
  }
  if (!parked_.empty() || members.empty()) return BeginGeneration(turn);
  // Static members stay for their sessions, and none is here to lead.
  joining_until_ = turn.now + RebalanceTimeout();
}

void ClassicGroup::BeginGeneration(Turn& turn) {
  generation_.number = EpochAfter(generation_.number);
  generation_.protocol = Elect().value_or("");
  joining_until_ = Instant::Never();
  gathering_until_.reset();
  if (generation_.members.empty()) {
    generation_.leader.clear();
    return Settle(turn, {});
  }
  phase_ = Phase::kSyncing;
  if (!parked_.contains(generation_.leader)) generation_.leader = parked_.begin()->first;
  const Instant due = turn.now + RebalanceTimeout();
  for (const auto& [id, ticket] : std::exchange(parked_, {})) {
    Renew(turn.now, id);
    unsynced_.Set(id, due);
    turn.Reply(ticket, JoinedAs(id));
  }
}

Answer<void> ClassicGroup::Admit(Turn& turn, Ticket ticket, const Sync& sync) {
  if (auto current = CheckCurrent(sync.claim); !current) return current;
  if ((sync.protocol_type && sync.protocol_type != generation_.protocol_type) ||
      (sync.protocol && sync.protocol != generation_.protocol)) {
    return RefuseProtocol();
  }
  if (phase_ == Phase::kJoining) return RefuseRebalancing();
  const MemberId& id = sync.claim.member;
  unsynced_.Clear(id);
  if (phase_ == Phase::kStable) {
    Renew(turn.now, id);
    turn.Reply(ticket, SyncedAs(id));
    return {};
  }
  Park(turn, ticket, id);
  if (id == generation_.leader) Settle(turn, sync.assignments);
  return {};
}

void ClassicGroup::Settle(Turn& turn, const std::map<MemberId, std::string>& assignments) {
  phase_ = Phase::kStable;
  for (auto& [id, member] : generation_.members) {
    const auto its = assignments.find(id);
    member.assignment = its == assignments.end() ? "" : its->second;
  }
  Save(turn);
  for (const auto& [id, ticket] : std::exchange(parked_, {})) {
    Renew(turn.now, id);
    turn.Reply(ticket, SyncedAs(id));
  }
}

void ClassicGroup::Save(Turn& turn) {
  generation_.since = turn.wall;
  turn.Remark("generation " + std::to_string(generation_.number) +
              " stands; members: " + std::to_string(generation_.members.size()));
  turn.Write(GenerationRecord(id_, &generation_));
}

Answer<void> ClassicGroup::Hear(Turn& turn, const Claim& claim) {
  if (auto current = CheckCurrent(claim); !current) return current;
  Renew(turn.now, claim.member);
  if (phase_ == Phase::kJoining) return RefuseRebalancing();
  return {};
}

Verdicts ClassicGroup::Dismiss(Turn& turn, const Leave& leave) {
  Verdicts verdicts;
  for (const Claim& said : leave.members) {
    const Claim claim = Completed(generation_.members, said);
    const auto known = CheckKnown(claim);
    verdicts.push_back(known || named_.Has(claim.member) ? ErrorCode::kNone : known.error().code);
    named_.Clear(claim.member);
    if (!known) continue;
    Remove(turn, claim.member, RefuseStranger());
    Rebalance(turn);
  }
  EndJoiningIfDue(turn);
  return verdicts;
}

Answer<void> ClassicGroup::MayCommit(Turn& turn, const Commit& commit) {
  if (commit.claim.epoch < 0 && generation_.members.empty()) return {};
  if (auto current = CheckCurrent(commit.claim); !current) return current;
  if (commit.producer) return {};
  if (phase_ == Phase::kSyncing) return RefuseRebalancing();
  Renew(turn.now, commit.claim.member);
  return {};
}

void ClassicGroup::Tick(Turn& turn) {
  named_.TakeDue(turn.now);
  std::set<MemberId> gone;
  while (auto id = sessions_.TakeDue(turn.now)) gone.insert(*id);
  while (auto id = unsynced_.TakeDue(turn.now)) gone.insert(*id);
  for (const MemberId& id : gone) {
    turn.Remark("member " + id + " is removed: it was silent for too long");
    Remove(turn, id, RefuseStranger());
  }
  if (!gone.empty()) Rebalance(turn);
  EndJoiningIfDue(turn);
}

Instant ClassicGroup::NextDeadline() const {
  return std::min({sessions_.next(), named_.next(), unsynced_.next(), joining_until_,
                   gathering_until_.value_or(Instant::Never())});
}

void ClassicGroup::Renew(Instant now, const MemberId& id) {
  if (!parked_.contains(id)) sessions_.Set(id, now + generation_.members.at(id).session_timeout);
}

Duration ClassicGroup::RebalanceTimeout() const {
  Duration longest = std::chrono::milliseconds(100);
  for (const auto& [id, member] : generation_.members) {
    longest = std::max(longest, member.rebalance_timeout);
  }
  return longest;
}

Joined ClassicGroup::JoinedAs(const MemberId& id) const {
  Joined joined{.member = id,
                .generation = generation_.number,
                .protocol_type = generation_.protocol_type,
                .protocol = generation_.protocol,
                .leader = generation_.leader};
  if (id != generation_.leader) return joined;
  for (const auto& [other, member] : generation_.members) {
    joined.members.push_back(
        {other, member.instance, std::string(member.MetadataFor(generation_.protocol))});
  }
  return joined;
}

Synced ClassicGroup::SyncedAs(const MemberId& id) const {
  return {generation_.protocol_type, generation_.protocol, generation_.members.at(id).assignment};
}

std::optional<std::set<std::string>> ClassicGroup::SubscribedTopics(Turn&) const {
  std::set<std::string> all;
  for (const auto& [id, member] : generation_.members) {
    auto topics = TopicsOf(generation_, member);
    if (!topics) return std::nullopt;
    all.merge(*topics);
  }
  return all;
}

Summary ClassicGroup::Summarize(Turn&) const {
  const char* state = generation_.members.empty() ? "Empty" : "Stable";
  if (phase_ == Phase::kJoining) state = "PreparingRebalance";
  if (phase_ == Phase::kSyncing) state = "CompletingRebalance";
  return {.id = id_,
          .state = state,
          .protocol_type = generation_.protocol_type,
          .member_count = generation_.members.size()};
}

Description ClassicGroup::Describe(Turn& turn) const {
  const bool is_stable = phase_ == Phase::kStable;
  Description all{Summarize(turn), is_stable ? generation_.protocol : "", generation_.number};
  for (const auto& [id, member] : generation_.members) {
    all.members.push_back(
        {.id = id, .subscription = {.instance = member.instance, .client = member.client}});
    if (!is_stable) continue;
    Description::Member& described = all.members.back();
    described.metadata = member.MetadataFor(generation_.protocol);
    described.assignment = member.assignment;
    if (generation_.protocol_type != kConsumerType) continue;
    if (const auto read = ReadAssignment(member.assignment)) {
      described.assigned = IdsOf(turn.image, read->partitions);
    }
  }
  return all;
}

}  // namespace weir::coordinator::group

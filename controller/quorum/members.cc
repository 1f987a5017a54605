// SPDX-License-Identifier: Apache-2.0
#include "controller/quorum/members.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

namespace weir::quorum {
namespace {

// How often it is said that a learner has caught up, while nothing comes of it.
constexpr Duration kCaughtUpPause = std::chrono::milliseconds(100);
// A learner that is no further behind than this votes without holding up a commit for long.
constexpr int64_t kCaughtUpEntries = 100;

}  // namespace

Members::Members(const LocalVoter& voter, PeerEvents& events)
    : voter_(voter), events_(events), endpoints_(voter.config.moved) {}

// By the snapshot, and by the entries after what the log begins with. Where the log begins before
// its snapshot, nobody asks any more what was in force at its begin.
Result<std::vector<raft::MembershipAt>> Members::Learn(const Remembered& remembered,
                                                       const StoredSnapshot& snapshot) {
  std::vector<raft::MembershipAt> memberships;
  if (snapshot.last.index > LogIndex(0)) {
    auto voters = voter_.config.voters_in(snapshot.state.view());
    if (!voters) return std::unexpected(voters.error());
    endpoints_.Learn(remembered.begin.index, *voters);
    memberships.push_back({remembered.begin.index, MembershipOf(*voters)});
  }
  for (const LogEntry& entry : remembered.voters) {
    auto voters = VotersIn(entry.payload.view());
    if (!voters) return std::unexpected(voters.error());
    endpoints_.Learn(entry.index, **voters);
    memberships.push_back({entry.index, MembershipOf(**voters)});
  }
  return memberships;
}

// An entry that the core did not take, of a leader that was deposed, says nothing.
void Members::Learn(const raft::Save& save, const std::vector<LogEntry>& payloads) {
  if (save.truncate_from) endpoints_.ForgetFrom(*save.truncate_from);
  if (!save.append) return;
  for (const LogEntry& entry : payloads) {
    if (entry.index < save.append->first || entry.index > save.append->last) continue;
    auto voters = VotersIn(entry.payload.view());
    CHECK(voters) << "an entry that was judged before: " << voters.error();
    if (*voters) endpoints_.Learn(entry.index, **voters);
  }
}

void Members::LearnAnew(LogIndex last, const std::vector<Voter>& voters) {
  endpoints_.ForgetFrom(last);
  endpoints_.Learn(last, voters);
}

void Members::MeetLeader(Voter leader) {
  leader.endpoint = endpoints_.Moved(leader.endpoint);
  if (leader.endpoint == EndpointOf(leader.id)) return;
  leader_met_ = std::move(leader);
  Follow();
}

void Members::Follow() {
  if (leader_met_ && leader_met_->endpoint == endpoints_.Of(leader_met_->id)) leader_met_.reset();
  const QuorumConfig& config = voter_.config;
  const raft::Membership& membership = voter_.raft->membership();
  LOG(INFO) << "controller " << config.self.controller << ": the quorum is " << membership;
  std::erase_if(peers_, [&](const auto& peer) {
    return !membership.Has(peer.first) || peer.second->endpoint() != EndpointOf(peer.first);
  });
  for (Voter member : All()) {
    if (member.id == config.self || peers_.contains(member.id)) continue;
    member.endpoint = EndpointOf(member.id);
    peers_[member.id] = std::make_unique<Peer>(voter_.host, config.cluster, member,
                                               config.reconnect_min, config.reconnect_max, events_);
  }
}

Peer* Members::Find(const raft::VoterId& id) const {
  auto peer = peers_.find(id);
  return peer == peers_.end() ? nullptr : peer->second.get();
}

host::Endpoint Members::EndpointOf(const raft::VoterId& id) const {
  return leader_met_ && leader_met_->id == id ? leader_met_->endpoint : endpoints_.Of(id);
}

std::vector<Voter> Members::All() const {
  const raft::Membership& membership = voter_.raft->membership();
  std::vector<Voter> members;
  for (const raft::VoterId& id : membership.voters) members.push_back({id, endpoints_.Of(id)});
  for (const raft::VoterId& id : membership.learners) {
    members.push_back({id, endpoints_.Of(id), /*is_learner=*/true});
  }
  std::ranges::sort(members, {}, &Voter::id);
  return members;
}

void Members::TellCaughtUp() {
  const raft::Raft& raft = *voter_.raft;
  const auto& learners = raft.membership().learners;
  if (!voter_.is_leader() || !voter_.config.caught_up || learners.empty()) return;
  if (!raft.is_membership_committed() || voter_.Now() < caught_up_told_ + kCaughtUpPause) return;
  auto id = std::ranges::find_if(learners, [this](const auto& id) { return IsCaughtUp(id); });
  if (id == learners.end()) return;
  caught_up_told_ = voter_.Now();
  voter_.host.strand.Post(
      lifetime_.Bind([this, learner = Voter{*id, endpoints_.Of(*id), /*is_learner=*/true}] {
        if (voter_.is_leader()) voter_.config.caught_up(learner);
      }));
}

bool Members::IsCaughtUp(const raft::VoterId& learner) const {
  if (learner == voter_.config.self) return false;
  const raft::Progress& progress = voter_.raft->progress()->at(learner);
  bool is_near = !progress.probing && progress.match + kCaughtUpEntries >= voter_.raft->last();
  return is_near && progress.match != LogIndex(0);
}

}  // namespace weir::quorum

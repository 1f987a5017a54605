// SPDX-License-Identifier: Apache-2.0
#include "controller/quorum/quorum.h"

#include <glog/logging.h>

#include <algorithm>
#include <string>
#include <utility>

#include "common/base/planted_bug.h"

namespace weir::quorum {
namespace {

// Entries that go to a peer in one message, or one that is larger.
constexpr size_t kMessageBytesMax = size_t{1} << 20;

std::string NameOf(const raft::VoterId& id) {
  return "controller " + std::to_string(id.controller.value()) + " with directory " +
         id.directory.ToString();
}

host::CallStatus Refused(std::string why) {
  return {.code = host::StatusCode::kFailedPrecondition, .message = std::move(why), .details = {}};
}

}  // namespace

Quorum::Quorum(host::Host host, QuorumLog& log, QuorumConfig config, machine::LogEvents& events,
               Callback<void(Error)> failed)
    : voter_{.host = host,
             .log = log,
             .config = std::move(config),
             .fail = [this](Error error) { Fail(std::move(error)); }},
      failed_(std::move(failed)),
      copies_(voter_.config.self),
      members_(voter_, *this),
      incoming_(*this),
      log_writer_(voter_, copies_,
                  [this](uint64_t number, const auto& held) { Saved(number, held); }),
      delivery_(voter_, log_writer_.cache(), events, [this] { AllTold(); }),
      held_snapshot_(voter_),
      snapshot_writer_(voter_, events, delivery_, held_snapshot_,
                       [this](const auto& last, LogIndex begin) { Compacted(last, begin); }),
      reads_(host.strand, [this] { StartRead(); }),
      uncommitted_(voter_.config.waiting_entries_max, voter_.config.waiting_bytes_max) {}

Quorum::~Quorum() {
  voter_.host.strand.Cancel(timer_);
  voter_.host.strand.Cancel(transfer_timer_);
}

void Quorum::Start(Remembered remembered, StoredSnapshot snapshot) {
  CHECK(!voter_.raft) << "a quorum starts once";
  CHECK(remembered.snapshot == snapshot.last);
  auto memberships = members_.Learn(remembered, snapshot);
  if (!memberships) return Fail(memberships.error().While("reading who takes part in the quorum"));
  host::Random& random = voter_.host.random;
  raft::Config config{
      .self = voter_.config.self, .timing = voter_.config.timing, .seed = random.Next()};
  voter_.raft.emplace(
      std::move(config),
      raft::Origin{remembered.hard_state, remembered.begin, remembered.snapshot,
                   std::move(remembered.terms), remembered.last, std::move(*memberships)},
      Now());
  copies_.Start({random.Next() | 1, remembered.writes, remembered.writes},
                std::move(remembered.known_writes));
  snapshot_writer_.Replaced(snapshot.state.size());
  delivery_.Start(std::move(snapshot));
  FollowMembership();
  CarryOut();
}

std::optional<int64_t> Quorum::Append(int64_t epoch, Bytes entry) {
  if (!is_leader() || voter_.raft->term() != Term(epoch)) return std::nullopt;
  if (!uncommitted_.HasRoomFor(entry.size())) return std::nullopt;
  const bool brings_voters = BringsVoters(entry.view());
  auto index = brings_voters ? ProposeVoters(entry) : Gather(entry);
  if (!index) return std::nullopt;
  uncommitted_.Add(*index, entry.size(), Now());
  if (brings_voters)
    CarryOut({.entries = {LogEntry{*index, voter_.raft->term(), std::move(entry)}}});
  return index->value();
}

// Proposed together with all others of this turn of the strand: what the core does, the messages
// and the save are then theirs in common. Its index is known: until it is proposed, which is before
// the core hears of anything else, nothing makes this voter lead no more, or appends before it.
std::optional<LogIndex> Quorum::Gather(Bytes entry) {
  if (voter_.raft->is_transferring()) return std::nullopt;
  const LogIndex index = voter_.raft->last() + static_cast<int64_t>(gathered_.size()) + 1;
  gathered_.push_back({index, voter_.raft->term(), std::move(entry)});
  if (gathered_.size() == 1) {
    voter_.host.strand.Post(lifetime_.Bind([this] { ProposeGathered(); }));
  }
  return index;
}

// Comes before whatever else is told to the core.
void Quorum::ProposeGathered() {
  if (gathered_.empty() || voter_.is_stopped) return;
  auto first = voter_.raft->Propose(static_cast<int64_t>(gathered_.size()), Now());
  CHECK(first == gathered_.front().index) << "an entry was promised another index";
  CarryOut({.entries = std::exchange(gathered_, {})});
}

std::optional<LogIndex> Quorum::ProposeVoters(const Bytes& entry) {
  ProposeGathered();
  auto voters = VotersIn(entry.view());
  CHECK(voters) << "an entry of our own: " << voters.error();
  CHECK(*voters);
  return voter_.raft->ProposeMembership(MembershipOf(**voters), Now());
}

std::optional<Quorum::Leader> Quorum::leader() const {
  auto id = voter_.raft && !voter_.is_stopped ? voter_.raft->leader() : std::nullopt;
  if (!id) return std::nullopt;
  host::Endpoint endpoint = members_.EndpointOf(*id);
  if (endpoint.empty()) return std::nullopt;
  return Leader{id->controller, std::move(endpoint), voter_.raft->term()};
}

Quorum::Description Quorum::Describe() const {
  if (!voter_.raft) return {};
  Description description{.leader = leader(),
                          .term = voter_.raft->term(),
                          .commit = voter_.raft->commit(),
                          .last = voter_.raft->last(),
                          .snapshot = voter_.raft->snapshot().index,
                          .begin = voter_.raft->begin().index,
                          .is_changing = !voter_.raft->is_membership_committed(),
                          .voters = {},
                          .uncommitted_age = uncommitted_.Age(Now()),
                          .commit_stall = uncommitted_.Stall(Now())};
  const auto* progress = voter_.raft->progress();
  for (const Voter& member : members_.All()) {
    const raft::VoterId& id = member.id;
    VoterDescription described{.voter = member};
    if (progress != nullptr && id == voter_.config.self) described.match = voter_.raft->saved();
    if (progress != nullptr && id != voter_.config.self) {
      described.match = progress->at(id).match;
      described.silence = Now() - progress->at(id).last_heard;
    }
    description.voters.push_back(std::move(described));
  }
  return description;
}

std::optional<Term> Quorum::TermAt(LogIndex index) const {
  return voter_.raft ? voter_.raft->TermAt(index) : std::nullopt;
}

void Quorum::TransferLeadership(Callback<void(bool)> done, std::optional<raft::VoterId> successor) {
  ProposeGathered();
  bool leads = is_leader();
  if (!leads || !voter_.raft->TransferLeadership(Now(), successor)) {
    voter_.host.strand.Post(
        lifetime_.Bind([done = std::move(done), leads]() mutable { done(!leads); }));
    return;
  }
  transfers_.push_back(std::move(done));
  if (transfer_timer_ == 0) {
    transfer_timer_ = voter_.host.strand.RunAt(Now() + voter_.config.timing.election_timeout,
                                               lifetime_.Bind([this] { FinishTransfer(); }));
  }
  CarryOut();
}

void Quorum::FinishTransfer() {
  voter_.host.strand.Cancel(std::exchange(transfer_timer_, 0));
  for (auto& done : std::exchange(transfers_, {})) {
    voter_.host.strand.Post(
        lifetime_.Bind([done = std::move(done), leads = is_leader()]() mutable { done(!leads); }));
  }
}

void Quorum::ReadSnapshot(Callback<void(Result<std::optional<StoredSnapshot>>)> done) {
  voter_.log.ReadSnapshot(lifetime_.Bind(std::move(done)));
}

std::optional<host::CallStatus> Quorum::Judge(const WireMessage& message) const {
  if (voter_.is_stopped) {
    return host::CallStatus{
        host::StatusCode::kUnavailable, "this controller has left the quorum: its log failed", {}};
  }
  if (message.cluster != voter_.config.cluster) {
    return Refused("this controller belongs to cluster " + voter_.config.cluster.ToString() +
                   ", the message to cluster " + message.cluster.ToString());
  }
  const raft::VoterId& to = message.message.to;
  if (to != voter_.config.self) {
    return Refused("this is " + NameOf(voter_.config.self) + ", the message is for " + NameOf(to));
  }
  const raft::VoterId& from = message.message.from;
  const bool is_member = members_.Has(from);
  // A leader that was removed hands over when its successor has the entry that removed it.
  bool hands_over = std::holds_alternative<raft::TimeoutNow>(message.message.body) &&
                    voter_.raft->leader() == from;
  if (!is_member && !IsRequest(message.message) && !hands_over) {
    return Refused(NameOf(from) + " is not a member of this quorum");
  }
  if (auto older = copies_.Judge(message, is_member)) {
    return Refused(std::move(*older));
  }
  auto wrong = voter_.raft->Judge(message.message);
  if (!wrong) return std::nullopt;
  LOG_EVERY_N(ERROR, 20) << NameOf(from) << " says what no member can: " << *wrong;
  return Refused("no member can say this: " + *wrong);
}

void Quorum::Take(WireMessage message) {
  if (voter_.is_stopped) return;
  const raft::VoterId& from = message.message.from;
  if (members_.Has(from)) {
    if (copies_.WasPutBack(message)) {
      return Fail(
          {Error::Kind::kCorrupt,
           "this process was put back to an earlier moment, as by a snapshot of its virtual "
           "machine, and has forgotten what it promised since: start it again, and its data "
           "folder will be judged"});
    }
    copies_.Learn(message, voter_.raft->membership());
  }
  ProposeGathered();
  voter_.raft->Step(message.message, Now());
  // Not of a late offer, which comes from who leads no more.
  bool leads = voter_.raft->leader() == from;
  if (leads && !message.endpoint.empty()) members_.MeetLeader({from, message.endpoint});
  CarryOut({.entries = std::move(message.entries)});
  members_.TellCaughtUp();
}

void Quorum::OnAnswer(const Bytes& bytes) {
  auto message = Decode(bytes);
  if (message && !Judge(*message)) Take(std::move(*message));
}

// Only the stream from a leader says that it may be dead: ours to it may fail for our own sake.
void Quorum::OnPeerLost(const raft::VoterId& peer) {
  if (is_leader()) OnCallerLost(peer);
}

void Quorum::OnCallerLost(const raft::VoterId& peer) {
  if (voter_.is_stopped) return;
  ProposeGathered();
  voter_.raft->PeerLost(peer, Now());
  CarryOut();
}

void Quorum::ReadForPeer(LogIndex from, LogIndex to,
                         Callback<void(Result<std::vector<LogEntry>>)> done) {
  // Only what is saved can be read; the rest is in memory.
  voter_.log.ReadEntries(from, std::min(to, voter_.raft->saved()), kMessageBytesMax,
                         std::move(done));
}

std::optional<std::vector<LogEntry>> Quorum::FindForPeer(LogIndex from, LogIndex to) {
  return log_writer_.cache().Read(from, to, kMessageBytesMax);
}

void Quorum::StartRead() {
  ProposeGathered();
  if (PLANTED_BUG("quorum: a read without a quorum") && is_leader()) {
    reads_.Ready({.read = 0, .index = delivery_.delivered()});
    return reads_.Release(delivery_.delivered());
  }
  auto number = is_leader() ? voter_.raft->Read(Now()) : std::nullopt;
  if (!number) return reads_.Fail();
  reads_.Begun(*number);
  CarryOut();
}

void Quorum::AllTold() {
  reads_.Release(delivery_.delivered());
  snapshot_writer_.MaybeBegin();
}

void Quorum::Saved(uint64_t number, const std::vector<raft::Message>& held) {
  Send(held);
  ProposeGathered();
  voter_.raft->Saved(number, Now());
  CarryOut();
  log_writer_.Trim(std::min(voter_.raft->saved(), delivery_.delivered()));
  snapshot_writer_.MaybeBegin();
}

void Quorum::Compacted(const raft::LogPosition& last, LogIndex begin) {
  ProposeGathered();
  voter_.raft->Compacted(last, begin);
  held_snapshot_.ForgetBefore(voter_.raft->begin().index);
  CarryOut();
}

void Quorum::Fetched(StoredSnapshot snapshot) {
  if (voter_.is_stopped) return;
  auto voters = voter_.config.voters_in(snapshot.state.view());
  if (!voters) {
    LOG(ERROR) << "a snapshot that was fetched cannot be used: " << voters.error();
    return;
  }
  ProposeGathered();
  if (voter_.raft->InstallSnapshot(snapshot.last, MembershipOf(*voters), Now())) {
    members_.LearnAnew(snapshot.last.index, *voters);
    snapshot_writer_.Replaced(snapshot.state.size());
    held_snapshot_.ForgetBefore(voter_.raft->begin().index);
    delivery_.TellSnapshot(snapshot);
  }
  CarryOut({.snapshot = std::move(snapshot)});
}

// Does what the core asks for after an input; `payloads` are what it speaks of.
void Quorum::CarryOut(Payloads payloads) {
  raft::Effects effects = voter_.raft->TakeEffects();
  if (effects.membership) {
    if (effects.save) members_.Learn(*effects.save, payloads.entries);
    FollowMembership();
  }
  if (effects.role) ChangeRole(*effects.role);
  if (effects.save) log_writer_.Save(*effects.save, std::move(payloads));
  Send(effects.send);
  Send(log_writer_.HoldUntilSaved(std::move(effects.send_when_saved)));
  if (effects.commit_to) {
    // What is being fetched may have come with the log.
    if (fetch_ && fetch_->last().index <= *effects.commit_to) fetch_.reset();
    uncommitted_.CommittedTo(*effects.commit_to, Now());
    delivery_.TellCommitted(*effects.commit_to);
  }
  for (const raft::ReadReady& ready : effects.reads) reads_.Ready(ready);
  reads_.Release(delivery_.delivered());
  if (effects.fetch) Fetch(*effects.fetch);
  SetTimer();
}

void Quorum::FollowMembership() {
  copies_.KeepOnly(voter_.raft->membership());
  members_.Follow();
}

void Quorum::Send(const std::vector<raft::Message>& messages) {
  for (raft::Message message : messages) {
    auto* offer = std::get_if<raft::SnapshotOffer>(&message.body);
    if (offer != nullptr) offer->last = held_snapshot_.last().value_or(offer->last);
    if (Peer* peer = members_.Find(message.to)) {
      peer->Send(std::move(message));
    } else {
      AnswerStranger(message);
    }
  }
}

// Whoever asks is answered, though it is no member as far as is known here: it may be one by an
// entry that has not come yet. The answer takes the way that the question came.
void Quorum::AnswerStranger(const raft::Message& message) {
  WireMessage answer{voter_.config.cluster, message, {}, {}};
  AddCounts(answer);
  incoming_.Answer(answer);
}

void Quorum::Fetch(const raft::Fetch& offered) {
  host::Endpoint from = members_.EndpointOf(offered.from);
  if (from.empty()) return;
  if (!fetch_) {
    fetch_ = std::make_unique<SnapshotFetch>(
        voter_.host, voter_.config.cluster, lifetime_.Bind([this](StoredSnapshot snapshot) {
          // Not within a call of what it replaces.
          voter_.host.strand.Post(lifetime_.Bind([this, snapshot = std::move(snapshot)]() mutable {
            fetch_.reset();
            Fetched(std::move(snapshot));
          }));
        }));
  }
  fetch_->Offered(offered.last, from);
}

void Quorum::ChangeRole(const raft::RoleChange& change) {
  LOG(INFO) << "controller " << voter_.config.self.controller << " is " << change;
  std::optional<Term> leading;
  if (change.role == raft::RoleName::kLeader) leading = change.term;
  if (leading == leading_) return;
  leading_ = leading;
  uncommitted_.Clear();
  delivery_.TellRole(leading);
  if (leading) return;
  FinishTransfer();
  reads_.Fail();
}

void Quorum::SetTimer() {
  Instant due = voter_.raft->NextDeadline();
  // A deadline that moves out is looked at when the old one comes: most do, with each heartbeat.
  if (timer_ != 0 && timer_at_ <= due) return;
  voter_.host.strand.Cancel(timer_);
  timer_at_ = due;
  timer_ = voter_.host.strand.RunAt(due, lifetime_.Bind([this] {
    timer_ = 0;
    if (voter_.is_stopped) return;
    ProposeGathered();
    if (voter_.raft->NextDeadline() <= Now()) voter_.raft->TimeReached(Now());
    CarryOut();
  }));
}

void Quorum::Fail(Error error) {
  if (std::exchange(voter_.is_stopped, true)) return;
  gathered_.clear();
  LOG(ERROR) << "controller " << voter_.config.self.controller << " leaves the quorum: " << error;
  voter_.host.strand.Cancel(std::exchange(timer_, 0));
  members_.Leave();
  if (leading_) delivery_.TellRole(std::nullopt);
  leading_.reset();
  FinishTransfer();
  reads_.Fail();
  fetch_.reset();
  snapshot_writer_.Stop();
  if (failed_) std::exchange(failed_, {})(std::move(error));
}

}  // namespace weir::quorum

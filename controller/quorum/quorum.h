// SPDX-License-Identifier: Apache-2.0
// One member of the metadata quorum: drives raft::Raft over a QuorumLog and a stream to each peer.
// It is the log behind the metadata machine. Who takes part is said by the snapshot, and by the
// entries after it that bring voters (voters_entry.h); Append recognises one.
//
// Lives on the host's strand. Everything a listener hears comes on that strand, never within a call
// to Append; it may append from there, but not destroy the quorum. Destroying it at any other
// moment is a crash: nothing that was promised is lost.
#pragma once

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "common/host/host.h"
#include "common/machine/machine_log.h"
#include "controller/quorum/delivery.h"
#include "controller/quorum/held_snapshot.h"
#include "controller/quorum/incoming_streams.h"
#include "controller/quorum/local_voter.h"
#include "controller/quorum/log_writer.h"
#include "controller/quorum/members.h"
#include "controller/quorum/older_copies.h"
#include "controller/quorum/peer.h"
#include "controller/quorum/quorum_config.h"
#include "controller/quorum/quorum_log.h"
#include "controller/quorum/reads.h"
#include "controller/quorum/snapshot_fetch.h"
#include "controller/quorum/snapshot_writer.h"
#include "controller/quorum/uncommitted.h"
#include "controller/raft/raft.h"

namespace weir::quorum {

class Quorum final : public machine::MachineLog, private PeerEvents, private IncomingEvents {
 public:
  struct Leader {
    ControllerId id;
    host::Endpoint endpoint;
    Term term;
  };
  struct VoterDescription {
    Voter voter;
    LogIndex match;
    // Since when the leader has not heard of it; zero for the leader.
    Duration silence{};

    // It was heard of lately, and answers what it is asked.
    bool answers() const { return silence < std::chrono::milliseconds(600); }
  };
  struct Description {
    std::optional<Leader> leader;
    Term term;
    LogIndex commit;
    LogIndex last;
    // Where the newest snapshot ends, and what the log follows upon.
    LogIndex snapshot;
    LogIndex begin;
    // An entry that brings voters is appended and not committed.
    bool is_changing = false;
    // Where this process does not lead, matches and silences are not known, and zero.
    std::vector<VoterDescription> voters;
    // As in Uncommitted; zero where this process does not lead.
    Duration uncommitted_age{};
    Duration commit_stall{};
  };

  // `failed` is told once if the log cannot be written or read any more: the process should stop,
  // for this voter does nothing from then on. All references outlive this.
  Quorum(host::Host host, QuorumLog& log, QuorumConfig config, machine::LogEvents& events,
         Callback<void(Error)> failed);
  ~Quorum() override;
  Quorum(const Quorum&) = delete;
  Quorum& operator=(const Quorum&) = delete;

  // Begins with what the log remembers: OnSnapshot is told first, then what commits after it. A
  // snapshot that ends at 0 is none: this controller was asked to join, and waits for one.
  void Start(Remembered remembered, StoredSnapshot snapshot);

  std::optional<int64_t> Append(int64_t epoch, Bytes entry) override;
  bool hands_over() const override { return !is_leader() || voter_.raft->is_transferring(); }

  // Who leads, as far as this voter knows; this process itself too.
  std::optional<Leader> leader() const;
  bool is_leader() const { return voter_.is_leader(); }
  raft::RoleName role() const {
    return voter_.raft ? voter_.raft->role() : raft::RoleName::kFollower;
  }
  LogIndex commit() const { return delivery_.delivered(); }
  Description Describe() const;
  // Of an entry that this voter has, saved or not; nothing for one that it lacks or has compacted.
  std::optional<Term> TermAt(LogIndex index) const;

  // Calls back once everything is told that was committed, by whomever, when this was called: then
  // what the machine knows is new enough to answer who asked. False: this voter does not lead, or
  // not any more.
  void AwaitReadable(Callback<void(bool)> done) { reads_.Await(std::move(done)); }

  // Hands leadership to `successor`, or to the voter that is furthest. `done` hears whether this
  // process no longer leads: at once if it did not, and at the latest after an election timeout.
  void TransferLeadership(Callback<void(bool)> done,
                          std::optional<raft::VoterId> successor = std::nullopt);

  // Committed entries from `from` on, up to `max_bytes` of payload but at least one; none when
  // there are none yet. Refused with kNotFound if the log begins after `from`.
  void ReadEntries(LogIndex from, size_t max_bytes,
                   Callback<void(Result<std::vector<LogEntry>>)> done) {
    delivery_.ReadEntries(from, max_bytes, std::move(done));
  }

  // The newest snapshot that is on disk, whole; nothing where there is none yet.
  void ReadSnapshot(Callback<void(Result<std::optional<StoredSnapshot>>)> done);

  // A peer has opened a stream to this voter, or asks for a piece of a snapshot (PeerService).
  std::shared_ptr<host::StreamEvents> Accept(std::shared_ptr<host::Stream> stream) {
    return incoming_.Accept(std::move(stream));
  }
  void ServeSnapshot(const Bytes& request, host::Reply reply) {
    held_snapshot_.Give(request, std::move(reply));
  }

 private:
  void OnPeerLost(const raft::VoterId& peer) override;
  void OnAnswer(const Bytes& message) override;
  host::Endpoint OwnEndpoint() const override { return members_.EndpointOf(voter_.config.self); }
  void AddCounts(WireMessage& message) const override { copies_.AddCounts(message); }
  void ReadForPeer(LogIndex from, LogIndex to,
                   Callback<void(Result<std::vector<LogEntry>>)> done) override;
  std::optional<std::vector<LogEntry>> FindForPeer(LogIndex from, LogIndex to) override;

  std::optional<host::CallStatus> Judge(const WireMessage& message) const override;
  void Take(WireMessage message) override;
  void OnCallerLost(const raft::VoterId& peer) override;

  Instant Now() const { return voter_.Now(); }
  std::optional<LogIndex> Gather(Bytes entry);
  void ProposeGathered();
  std::optional<LogIndex> ProposeVoters(const Bytes& entry);
  void StartRead();
  void AllTold();
  void Saved(uint64_t number, const std::vector<raft::Message>& held);
  void Compacted(const raft::LogPosition& last, LogIndex begin);
  void Fetched(StoredSnapshot snapshot);

  void CarryOut(Payloads payloads = {});
  void FollowMembership();
  void ChangeRole(const raft::RoleChange& change);
  void Send(const std::vector<raft::Message>& messages);
  void AnswerStranger(const raft::Message& message);
  void Fetch(const raft::Fetch& offered);
  void SetTimer();
  void FinishTransfer();
  void Fail(Error error);

  LocalVoter voter_;
  Callback<void(Error)> failed_;

  OlderCopies copies_;
  Members members_;
  IncomingStreams incoming_;
  LogWriter log_writer_;
  Delivery delivery_;
  HeldSnapshot held_snapshot_;
  SnapshotWriter snapshot_writer_;
  Reads reads_;
  std::unique_ptr<SnapshotFetch> fetch_;

  // The term in which this voter leads; the listener is told in its turn.
  std::optional<Term> leading_;
  Uncommitted uncommitted_;
  // Appended in this turn of the strand, and not proposed yet.
  std::vector<LogEntry> gathered_;

  host::Strand::TimerId timer_ = 0;
  Instant timer_at_ = Instant::Never();
  std::vector<Callback<void(bool)>> transfers_;
  host::Strand::TimerId transfer_timer_ = 0;
  Lifetime lifetime_;
};

}  // namespace weir::quorum

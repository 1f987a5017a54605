// SPDX-License-Identifier: Apache-2.0
// Who takes part in the quorum, as the log says it, and where each is reached: a Peer for each
// other member.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "controller/quorum/known_endpoints.h"
#include "controller/quorum/local_voter.h"
#include "controller/quorum/peer.h"

namespace weir::quorum {

class Members {
 public:
  // References outlive this.
  Members(const LocalVoter& voter, PeerEvents& events);

  // What the disk says of them, for the core to begin with.
  Result<std::vector<raft::MembershipAt>> Learn(const Remembered& remembered,
                                                const StoredSnapshot& snapshot);
  // What the core does to the log is done to what the log says.
  void Learn(const raft::Save& save, const std::vector<LogEntry>& payloads);
  // A snapshot that ends at `last` has taken the place of the log.
  void LearnAnew(LogIndex last, const std::vector<Voter>& voters);
  // It leads, and says itself where it is reached: the log may not say that yet.
  void MeetLeader(Voter leader);

  // Peers for those who are members now, where they are reached now.
  void Follow();
  void Leave() { peers_.clear(); }

  // Whether there is a peer for it.
  bool Has(const raft::VoterId& id) const { return peers_.contains(id); }
  Peer* Find(const raft::VoterId& id) const;
  // Empty where it is not known.
  host::Endpoint EndpointOf(const raft::VoterId& id) const;
  // All who take part now, this voter too, by their ids.
  std::vector<Voter> All() const;

  // Where this voter leads: says now and then which learner has the whole log.
  void TellCaughtUp();

 private:
  bool IsCaughtUp(const raft::VoterId& learner) const;

  const LocalVoter& voter_;
  PeerEvents& events_;
  KnownEndpoints endpoints_;
  // Until the log says the same.
  std::optional<Voter> leader_met_;
  std::map<raft::VoterId, std::unique_ptr<Peer>> peers_;
  Instant caught_up_told_;
  Lifetime lifetime_;
};

}  // namespace weir::quorum

// SPDX-License-Identifier: Apache-2.0
// The storage nodes' sessions at the active controller: registers, pushes what commits, fences who
// is gone, and carries what nodes ask to the metadata machine. One strand.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "controller/decide/liveness.h"
#include "controller/decide/metadata_machine.h"
#include "controller/recovery/longest_logs.h"
#include "controller/service/active.h"
#include "controller/service/clock_watch.h"
#include "controller/service/degradation_watch.h"
#include "controller/service/fencing.h"
#include "controller/service/metadata_driver.h"
#include "controller/service/shared_snapshot.h"
#include "proto/node/session.pb.h"

namespace weir::service {

class Sessions : public machine::MachineObserver<metadata::Image> {
 public:
  // `active` outlives this.
  Sessions(host::Host host, const ActiveController* active);
  ~Sessions() override;

  // Before the machine runs; it outlives this.
  void Serve(MetadataDriver* machine) {
    machine_ = machine;
    fencing_.Serve(machine);
    clocks_.Serve(machine);
    degradation_.Serve(machine);
  }

  host::StreamMethod Method();

  // An entry has committed; it is encoded once and pushed to every session.
  void OnPublished(const metadata::Image& before, const metadata::Image& after,
                   machine::Position position, const Bytes& entry) override;
  void OnRestored(const metadata::Image& before, const metadata::Image& after,
                  machine::Position position) override;
  // This controller decides from here on: known nodes get their reconnect window.
  void OnActive(int64_t epoch) override;
  // It does not any more: every session ends, and its nodes look for the one that does.
  void OnInactive() override;

  size_t size() const { return sessions_.size(); }
  const ClockWatch& clocks() const { return clocks_; }
  const DegradationWatch& degradation() const { return degradation_; }

  // What a node that has a session says of its disks; null: it has none.
  const std::vector<node::v1::Disk>* DisksOf(NodeId node) const;
  // The node has connected, and its registration has yet to commit.
  bool IsRegistering(NodeId node) const { return sessions_.contains(node) && !DisksOf(node); }
  // As in the node's last heartbeat.
  bool HasOutdatedControllers(NodeId node) const;
  // As in decide::LogsCompared, from this process's start until the feature level can store them.
  const std::map<PartitionId, Offset>& unrecorded_losses() const { return unrecorded_losses_; }
  bool WantsToStop(NodeId node) const;
  // Whether the node has no session, or lacks metadata that committed a while ago.
  bool Lags(NodeId node) const;

 private:
  class Session;

  // As it committed, and not as it was pushed: whoever leads next pushes it with a term of its own.
  struct Recent {
    machine::Position position;
    Bytes entry;
    Instant committed_at;
  };

  void Registered(const std::shared_ptr<Session>& session, const node::v1::Register& hello);
  void Register(const std::shared_ptr<Session>& session, decide::RegisterNode command,
                LogIndex applied);
  void Admitted(const std::shared_ptr<Session>& session, LogIndex applied,
                const decide::NodeRegistered& as);
  bool HasSuffix(LogIndex index) const;
  void NoteAlive(const Session& session);
  void Heard(Session& session, const node::v1::Heartbeat& heartbeat);
  bool WaitsForUnfencing(const Session& session) const;
  bool WaitsForMarking(const Session& session) const;
  void Unfence(const std::shared_ptr<Session>& session);
  void ChangeIsr(const std::shared_ptr<Session>& session, const node::v1::ChangeIsr& change);
  void AllocateProducerIds(Session& session);
  void FailDirectory(Session& session, const node::v1::FailDirectory& failed);
  void FailReplica(Session& session, const node::v1::FailReplica& failed);
  void CompareLogs(const Session& session, const node::v1::LogEnds& ends);
  void StoreLosses();
  void ElectByLogs(const std::shared_ptr<Session>& session, const node::v1::LogReports& reports);
  void AskedToStop(const std::shared_ptr<Session>& session, const node::v1::Stop& stop);
  bool AllWantToStop() const;
  void StopNode(const std::shared_ptr<Session>& session);
  void EndRemoved(const metadata::Image& image);
  void Ended(Session& session);
  void Dismiss(uint64_t stranger);
  void CheckStops();
  void SetTimer();
  void TimeReached();
  void Ask(const decide::Command& command, MetadataDriver::Done done);
  // For what is asked of our own accord: a refusal is only logged.
  void Submit(const decide::Command& command);

  host::Host host_;
  MetadataDriver* machine_ = nullptr;
  const ActiveController* const active_;
  std::optional<Term> term_;
  decide::Liveness liveness_;
  Fencing fencing_;
  ClockWatch clocks_;
  DegradationWatch degradation_;
  std::map<PartitionId, Offset> unrecorded_losses_;
  recovery::LongestLogs longest_logs_;
  // Active, and yet to be given the rest of what nobody leads.
  std::set<NodeId> half_unfenced_;
  // The newest session of each node.
  std::map<NodeId, std::shared_ptr<Session>> sessions_;
  // The last mark that each node told in its last session, which may be over.
  std::map<NodeId, decide::ReportedMark> marks_;
  // By number: those that have not registered yet.
  std::map<uint64_t, std::weak_ptr<Session>> strangers_;
  uint64_t last_session_ = 0;
  // What committed last: a node that was away for a moment needs no snapshot.
  std::deque<Recent> recent_;
  size_t recent_bytes_ = 0;
  SharedSnapshot snapshot_;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::service

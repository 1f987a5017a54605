// SPDX-License-Identifier: Apache-2.0
// A storage node's session with the active controller: it finds the controller, registers, folds
// what is pushed into the image, and carries what the node asks. A broken session is opened again,
// with the next controller or the one that the last named; the image stands meanwhile.
//
// One strand. Events never come within a call.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/host/agreed_clock.h"
#include "common/host/host.h"
#include "common/metadata/image.h"
#include "proto/node/session.pb.h"

namespace weir::session {

struct SessionConfig {
  NodeId node;
  // Nil on a node that never joined a cluster: the first session tells.
  ClusterId cluster;
  Incarnation incarnation;
  // The epoch that a clean stop left behind; 0 otherwise.
  NodeEpoch previous_epoch;
  std::vector<host::Endpoint> controllers;
  // Where to ask for their direct addresses; none: their names must do.
  std::vector<host::Endpoint> seeds;
  std::string rack;
  std::vector<DirectoryId> directories;
  // Of each of them, in their order, what it can show (identity::FolderMarks).
  std::vector<LogIndex> marks;
  std::string version;
  // As in node::v1::Register.
  std::vector<Incarnation> unused_incarnations = {};
};

class SessionEvents {
 public:
  virtual ~SessionEvents() = default;
  // A session is open, with this epoch; what was asked in an earlier one may be lost.
  virtual void OnRegistered(NodeEpoch epoch) = 0;
  // This directory is an older copy of what it was, and nothing in it counts until it has caught
  // up.
  virtual void OnOutdated(const DirectoryId& directory) = 0;
  // Whether a snapshot may become the image. If not, the session begins anew.
  virtual bool Admits(const metadata::Image&) { return true; }
  // The image moved, by one entry or by a snapshot.
  virtual void OnImage(const metadata::Image& before, const metadata::Image& after) = 0;
  virtual void OnIsrRefused(PartitionId partition, PartitionEpoch epoch,
                            const Refusal& refusal) = 0;
  virtual void OnLogVerdicts(const node::v1::LogVerdicts&) {}
  // Up to where all that lives by the image has applied it: the heartbeat says so. Nothing: a part
  // of this process does not answer, and it is as silent as one that stands still.
  virtual std::optional<LogIndex> AppliedIndex(const metadata::Image& image) const {
    return image.index;
  }
  // Adds to the next heartbeat what else the controller should know of this node.
  virtual void AddTo(node::v1::Heartbeat&) {}
  // What is known of the time that the cluster's clocks show.
  virtual void OnClusterTime(const host::ClusterTime&) {}
  // The node has been without a session for a whole lease, or has caught up since.
  virtual void OnCutOff(bool /*is_cut_off*/) {}
  // No controller responds to the wish to stop, so the node may have to go without a handover.
  virtual void OnStopUnanswered() {}
  // A stop in order is complete, or was waited for in vain.
  virtual void OnMayStop() = 0;
  // This node cannot be part of the cluster: another one has its id, or the cluster is another.
  virtual void OnRefused(const Refusal& refusal) = 0;
};

class Session {
 public:
  Session(host::Host host, SessionConfig config, SessionEvents* events);
  ~Session();

  // Begins to look for the active controller, and tells it where this node listens.
  void Start(std::vector<metadata::v1::Listener> listeners);
  // Ends the session for good; no events come after.
  void Close();

  const SessionConfig& config() const;
  const metadata::Image& image() const;
  // kNoNodeEpoch until registered.
  NodeEpoch epoch() const;
  Duration lease() const;
  // Where the controller of the open session answers; empty while there is none.
  host::Endpoint active_controller() const;
  std::vector<host::Endpoint> controllers() const;

  // Sends a heartbeat: AppliedIndex is higher than the last one said, or AddTo has urgent news.
  void TellApplied();
  // Says with every heartbeat whether the node's replicas are open and it wants to serve.
  void SetReady(bool ready);
  // Says with every heartbeat, at once where it is another, what all directories that work can
  // show.
  void SetMark(LogIndex mark);
  // Sent if a session is open, otherwise dropped: whoever asks asks again after OnRegistered.
  void ChangeIsr(node::v1::ChangeIsr change);
  void ReportLogs(node::v1::LogReports reports);
  void AllocateProducerIds();
  void TellLogEnds(node::v1::LogEnds ends);
  // The record of this leader epoch counts on a replica here whose log has failed; `is_lost`: for
  // good. Dropped as well where no session is open: it is said again by and by.
  void FailReplica(const PartitionId& partition, LeaderEpoch leader_epoch, bool is_lost);
  // Said again, on this session and later ones, until the image has it.
  void FailDirectory(const DirectoryId& directory);
  // Asks to be relieved of its leaderships; repeated on a new session until OnMayStop. It lets
  // itself be held for `wait`, and does without an answer after `patience`.
  void Stop(Duration wait, Duration patience);

 private:
  class State;
  std::shared_ptr<State> state_;
};

}  // namespace weir::session

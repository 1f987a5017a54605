// SPDX-License-Identifier: Apache-2.0
// Nodes that are gone, on their way out of every ISR. One at a time, the next when the one before
// is answered: each decision sees what the last has done, and the strand is free in between. One
// strand.
#pragma once

#include <map>
#include <optional>
#include <utility>

#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "controller/service/metadata_driver.h"

namespace weir::service {

class Fencing {
 public:
  explicit Fencing(host::Host host) : host_(host), again_(host.strand, [this] { FenceNext(); }) {}

  // Before the machine runs; it outlives this.
  void Serve(MetadataDriver* machine) { machine_ = machine; }

  // The node learns of no change from now until it comes back.
  void Disconnected(NodeId node);
  // It is fenced in its turn, however long that takes, unless it comes back before.
  // `mark`: the last one that it told.
  void Gone(NodeId node, LogIndex mark);
  void CameBack(NodeId node);
  // It has left some ISRs, but the metadata still shows it as unfenced.
  bool IsHalfFenced(NodeId node) const { return begun_ && begun_->first == node; }
  // This controller does not decide any more.
  void Stop();

 private:
  // Which life of a node is over, and how far its directories had come.
  struct Life {
    NodeEpoch epoch;
    LogIndex mark;
    PersistentMap<PartitionId, metadata::Partition> partitions_seen;
  };
  using Departure = std::pair<const NodeId, Life>;

  void FenceNext();
  void Answered(const Departure& departure, const MetadataDriver::Told& told);

  host::Host host_;
  MetadataDriver* machine_ = nullptr;
  std::map<NodeId, Life> gone_;
  // The partitions as they were when each unfenced node lost its session.
  std::map<NodeId, PersistentMap<PartitionId, metadata::Partition>> disconnected_;
  bool asked_ = false;
  // A part of it is decided. That is ended even if the node is back: only who is fenced is given
  // again, as a whole, what it had.
  std::optional<Departure> begun_;
  host::DeadlineTimer again_;
  Lifetime lifetime_;
};

}  // namespace weir::service

// SPDX-License-Identifier: Apache-2.0
// One replica's move to another data directory (docs/design/storage-node.md). The replica is copied
// while it serves, and is paused for the last records and the switch. Only the metadata says
// whether the switch has happened, so the replica stays paused until it does. One strand.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "common/host/once_per_turn.h"
#include "storage/broker/moves/future_replica.h"
#include "storage/broker/replicas/partitions.h"

namespace weir::broker {

// Calls an internal method of the active controller.
using ControllerCall = std::function<void(std::string method, Bytes request, host::Reply reply)>;

class DirectoryMove {
 public:
  // What the moves of a shard share. It outlives them.
  struct Environment {
    host::Host host;
    Partitions& partitions;
    ControllerCall call_controller;
    partition::ByteRate throttle = {};
  };

  // `ended` is called when has_ended() has become true, never within a call.
  DirectoryMove(Environment& environment, PartitionId id, Directory& source, Directory& target,
                std::function<void()> ended);

  // The metadata or the throttle has changed.
  void Review() { step_soon_.Ask(); }
  // Forgets a failure. Has no other effect once the controller was asked for the switch.
  void Cancel();

  const Directory& target() const { return target_; }
  const FutureReplica& future() const { return future_; }
  bool has_ended() const { return phase_ == Phase::kEnded; }
  // It has ended, or will, without reaching its target, and not because it was cancelled.
  bool has_failed() const { return has_failed_; }

 private:
  enum class Phase { kCopying, kPaused, kSealing, kSwitching, kDiscarding, kEnded };

  void Step();
  std::optional<std::string> WhyAbandon() const;
  void Abandon(const std::string& why);
  void Copy();
  void CopyTail();
  void Switch();
  void Discard();
  void Enter(Phase phase);
  void CallController(bool validate_only);
  bool IsPauseOverdue() const;
  const metadata::Image& image() const { return environment_.partitions.kept().image(); }
  NodeId self() const { return environment_.partitions.kept().self(); }
  partition::Partition* SourceReplica() const;
  // Of this node's replica in the metadata; nothing if it has none.
  std::optional<DirectoryId> AssignedDirectory() const;

  Environment& environment_;
  const PartitionId id_;
  Directory& source_;
  Directory& target_;
  const std::function<void()> ended_;
  host::OncePerTurn step_soon_;
  host::DeadlineTimer timer_;
  FutureReplica future_;
  Phase phase_ = Phase::kCopying;
  bool has_failed_ = false;
  Instant paused_at_;
  bool is_calling_ = false;
  Instant call_not_before_;
  Lifetime lifetime_;
};

}  // namespace weir::broker

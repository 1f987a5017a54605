// SPDX-License-Identifier: Apache-2.0
// Loads what a replica needs to restart its log at the remote end before it leads: the producer
// state there. A log that may have the last copy of a damaged object is extended to the remote end
// instead. It keeps trying for as long as the bucket fails. One strand.
#pragma once

#include <functional>
#include <optional>

#include "common/host/deadline_timer.h"
#include "storage/partition/local_replica.h"

namespace weir::partition {

class RemoteRestart {
 public:
  // `changed` is called when Prepare is worth calling again, never within a call.
  RemoteRestart(LocalReplica& replica, std::function<void()> changed);

  // The replica is to lead, and its log, which is open, lacks the remote end or may lack it.
  bool IsNeeded() const;
  // Whether the log can restart now. Otherwise a load is under way or due.
  bool Prepare();
  // Prepare has just returned true.
  log::Producers TakeProducers();

 private:
  bool LacksRemoteEnd() const;
  // After a quorum recovery, the bucket can have records beyond the remote log and the local one.
  bool MustSearch() const;
  void Searched(LeaderEpoch epoch, Result<LaterUploads> found);
  void AwaitBucket(const Error& error);
  // False if the log cannot be extended, and must restart.
  bool Extend();
  // Nothing while the bucket has not said so.
  std::optional<bool> IsFrontOfRemoteLog(RemoteReader& reader) const;
  void Loaded(Offset end, Result<log::Producers> producers);
  log::Producers OwnRoutes() const;

  LocalReplica& replica_;
  const std::function<void()> changed_;
  bool is_waiting_ = false;
  int damaged_loads_ = 0;
  // The producer state at `loaded_end_`.
  std::optional<log::Producers> producers_;
  Offset loaded_end_;
  host::DeadlineTimer retry_timer_;
  Lifetime lifetime_;
};

}  // namespace weir::partition

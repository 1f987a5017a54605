// SPDX-License-Identifier: Apache-2.0
// Replicas whose log failed while the rest of their disk goes on: for want of something that comes
// back, such as room, or because the log cannot be believed. The controller hears of each while the
// partition's record counts on it for what its log has lost, and only then is it opened again. One
// strand.
#pragma once

#include <functional>
#include <map>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "storage/broker/replicas/kept_replicas.h"

namespace weir::broker {

class FailedReplicas {
 public:
  // Tells the controller that the record of this leader epoch counts on a replica here for what its
  // log has lost, or that all of that is lost. It is said again until another record has come.
  using Tell = std::function<void(const PartitionId&, LeaderEpoch, bool is_lost)>;

  // What becomes of a replica whose time has come. Each takes it away at once.
  struct Ways {
    std::function<void(const PartitionId&)> open_again;
    // What cannot be opened is dropped, and begins anew, empty: others have it.
    std::function<void(const PartitionId&)> begin_anew;
  };

  // `kept` outlives this.
  FailedReplicas(host::Host host, const KeptReplicas& kept, Tell tell, Ways ways);

  // One that is here has failed.
  void Add(const PartitionId& id);
  // It is not here any more, or its whole disk has failed.
  void Forget(const PartitionId& id) { due_.erase(id); }
  void ForgetAll() { due_.clear(); }

 private:
  void TryAgain();
  // Not while its record counts on it as it was.
  bool MayOpen(const KeptReplica& failed) const;
  // Whether its record counts on it for what its log has lost. Then the controller is told.
  bool TellIfCountedOn(const partition::Partition& failed) const;

  host::Host host_;
  const KeptReplicas& kept_;
  const Tell tell_;
  const Ways ways_;
  // When they are to be opened again.
  std::map<PartitionId, Instant> due_;
  host::DeadlineTimer timer_;
};

}  // namespace weir::broker

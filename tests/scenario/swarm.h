// SPDX-License-Identifier: Apache-2.0
// Draws and carries out the faults of one run over a whole cluster: controllers, storage nodes, and
// the links between all of them and the client. The schedule rests on the seed alone, so that a
// part of it can be run again.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tests/checker/everything.h"
#include "tests/cluster/cluster.h"
#include "tests/scenario/lost_disks.h"
#include "tests/scenario/settings.h"
#include "tests/scenario/storage_faults.h"
#include "tests/sim/faults.h"
#include "tests/sim/sim_bucket.h"

namespace weir::scenario {

// What faults may be drawn: `over=nodes` or `over=controllers` strikes these alone, `links=nodes`,
// `links=controllers` or `links=servers` links between these, or both, while clients reach all;
// `down=N` says how many of a kind may be down at once, drawn from 1 to all if not given;
// `kinds=kill,pause` or `without=cut`, all if not given; `gap=2s` between two on average, and
// `length=1s` of each, are upper bounds of what is drawn. The kind `bucket` stands for all faults
// of the bucket, which are drawn only if there is one. `corrupt-crash` and `corrupt-segment` are
// drawn only if they are named, and do not go with `wipe` or `older-copy`. With `outages=2` there
// are no other faults than that all nodes crash, twice, and return with corrupt files.
std::vector<sim::Fault> DrawSwarm(uint64_t seed, Duration time, const Settings& settings,
                                  const cluster::Cluster& cluster, bool has_bucket);

// Carries a schedule out. A disk is only lost where what was promised is elsewhere; where it is
// not, its process dies and comes back, or nothing happens. All outlive this, and this the run.
class Swarm {
 public:
  Swarm(cluster::Cluster& cluster, checker::Everything& everything, sim::SimBucket* bucket);

  void Begin(const std::vector<sim::Fault>& faults);
  // All that was lost is replaced.
  bool idle() const { return lost_disks_.idle(); }
  // Runs the world until all corruption is repaired. Returns what is not, in words.
  std::vector<std::string> AwaitRepairs();
  // A fault of a link impairs the clients' own network now.
  bool impairs_clients() const { return client_faults_ > 0; }
  // What should not have gone on, and did, in words.
  const std::vector<std::string>& wrong() const { return wrong_; }

 private:
  void Hear(const sim::Fault& fault, bool begins);
  void HearOfQuorumDisk(const sim::Fault& fault, bool begins);
  void HearOfBucket(const sim::Fault& fault, bool begins);
  void HearOfCorruption(const sim::Fault& fault, bool begins);
  void RememberBefore(const sim::Fault& crash);
  void StartAgainLater(sim::Process& process);
  void TakeCopy(const std::string& name);
  void PutCopyBack(const std::string& name);
  void FlipBit(const std::string& name);
  void ReplaceFlipped(const std::string& name);
  // A process may end by itself while its disk fails, and a little later.
  bool IsExcused(const std::string& name) const;

  cluster::Cluster& cluster_;
  // Null if the cluster has none.
  sim::SimBucket* const bucket_;
  LostDisks lost_disks_;
  StorageFaults storage_faults_;
  int client_faults_ = 0;
  std::set<std::string> flipped_;
  // Of the disks of nodes, taken as a fault began.
  std::map<std::string, sim::FileTree> copies_;
  std::vector<std::string> wrong_;
  // Until when the disk of a process is an excuse.
  std::map<std::string, Instant> bad_disks_;
};

}  // namespace weir::scenario

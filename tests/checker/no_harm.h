// SPDX-License-Identifier: Apache-2.0
// While no fault is injected and no operator acts, the cluster does nothing of its own accord at
// any load: it fences, marks, repairs and reassigns nothing, changes no leader, and blames no
// hardware. A follower may still leave the ISR by its lag.
#pragma once

#include "common/base/callback.h"
#include "common/metadata/image.h"
#include "tests/checker/findings.h"
#include "tests/cluster/cluster.h"

namespace weir::checker {

// What the cluster did between two images, of which `before` is the earlier one.
void FindAutomaticActions(const metadata::Image& before, const metadata::Image& after,
                          Findings& findings);

class NoHarm {
 public:
  // The cluster outlives this. It is checked from now on.
  explicit NoHarm(cluster::Cluster& cluster);

  // After each event of the world, with the newest committed image.
  void Look(const metadata::Image& image);
  const Findings& findings() const { return findings_; }

 private:
  void AskForHealth();
  void LookForRepairs();

  cluster::Cluster& cluster_;
  metadata::Image image_;
  Findings findings_;
  Lifetime lifetime_;
};

}  // namespace weir::checker

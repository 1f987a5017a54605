// SPDX-License-Identifier: Apache-2.0
// Reads a cluster's configuration through the admin API. A denial is no failure: the state says
// what is missing.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "cli/command/cluster.h"
#include "cli/manifest/plan/cluster_state.h"

namespace weir::cli::manifest {

struct Query {
  // All objects of these are listed.
  std::set<Kind> kinds;
  // The settings of a topic, queue or group take a call each, so only these are read.
  std::set<Id> named;
  std::vector<Selector> selected;
};

host::Task<client::Outcome<ClusterState>> ReadCluster(Cluster& cluster, Query query);

// Sentences about the objects that `selectors` match and `state` may lack.
std::vector<std::string> GapsIn(const ClusterState& state, const std::vector<Selector>& selectors);

}  // namespace weir::cli::manifest

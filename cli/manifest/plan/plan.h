// SPDX-License-Identifier: Apache-2.0
// Compares a manifest with a cluster, and lists the changes that make them agree. Pure: it gets
// secrets through a function, and only those that a change needs.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "cli/manifest/plan/change.h"
#include "cli/manifest/plan/cluster_state.h"

namespace weir::cli::manifest {

enum class Mode : uint8_t {
  kApply,
  // A secret that cannot be read is only a warning.
  kDryRun,
  // No secret is read or needed.
  kCheck,
};

struct PlanOptions {
  Mode mode = Mode::kApply;
  std::vector<Selector> prune;
  // Nothing is pruned of these, whatever selects them.
  std::vector<Selector> keep;
  // Resets the settings that the manifest's objects do not list, and deletes no object.
  bool prunes_settings = false;
  bool updates_secrets = false;
  // Returns the content of the file or the variable.
  std::function<Result<std::string>(const SecretReference&)> read_secret;
};

struct Plan {
  // In the order of their stages.
  Changes changes;
  // If there are any, no change may be made.
  Diagnostics mistakes;
  Diagnostics warnings;
  std::string cluster_id;
};

Plan PlanChanges(const Objects& wanted, const ClusterState& state, const PlanOptions& options);

}  // namespace weir::cli::manifest

// SPDX-License-Identifier: Apache-2.0
// Runs seeds of the combined simulation (docs/design/simulation.md). One thread.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

namespace weir::combined {

struct Outcome {
  // What the operator did, and when.
  std::vector<std::string> story;
  // Each begins with its kind: the ledger's, "stalled" or "crashed".
  std::vector<std::string> violations;
  // As ReachedPairs names them.
  std::set<std::string> pairs;
  // The numbers of records, reads and deliveries, and the hash of the trace.
  std::string summary;
};

// In this process. `tell` hears the story as it happens. With `traces`, each event goes to the
// standard error.
Outcome RunSeed(uint64_t seed, bool has_storage_faults,
                const std::function<void(const std::string&)>& tell, bool traces);

// In a forked process, so that a CHECK that fails is one more violation.
Outcome RunSeedApart(uint64_t seed, bool has_storage_faults = false);

// The story, the violations and the command that replays the seed.
std::string DescribeFailure(uint64_t seed, const Outcome& outcome, bool has_storage_faults = false);

}  // namespace weir::combined

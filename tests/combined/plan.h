// SPDX-License-Identifier: Apache-2.0
// What a seed chooses before its run begins: the features, and what the operator does. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <set>
#include <string_view>
#include <vector>

namespace weir::combined {

enum class Feature : uint8_t {
  kTransactions,
  kCompaction,
  kTiering,
  kQueues,
  kRoutes,
  kSecurity,
  kThreads,
  kDirectories,
  kSchemas,
  kForwarding,
  kMirroring,
};

inline constexpr auto kFeatureNames = std::to_array<std::string_view>(
    {"transactions", "compaction", "tiering", "queues", "routes", "security", "threads",
     "directories", "schemas", "forwarding", "mirroring"});

enum class Action : uint8_t {
  kAddPartitions,
  kChangeSettings,
  kTrim,
  kRecreate,
  kReassign,
  kTurnSecurityOn,
  kTurnSecurityOff,
  kTurnTieringOn,
  kTurnTieringOff,
  kDeleteRemoteLog,
  kElectUncleanly,
  kPurge,
  kRestore,
  kReplaySlowly,
  kKill,
  kBreakBucket,
  kStall,
  kPartitionNetwork,
  kRedrive,
  kRecoverQuorum,
};

inline constexpr auto kActionNames = std::to_array<std::string_view>({"add partitions",
                                                                      "change settings",
                                                                      "trim",
                                                                      "recreate",
                                                                      "reassign",
                                                                      "turn security on",
                                                                      "turn security off",
                                                                      "turn tiering on",
                                                                      "turn tiering off",
                                                                      "delete the remote log",
                                                                      "elect uncleanly",
                                                                      "purge",
                                                                      "destroy and restore",
                                                                      "replay slowly",
                                                                      "kill",
                                                                      "break the bucket",
                                                                      "stall",
                                                                      "partition the network",
                                                                      "redrive",
                                                                      "recover the quorum"});

inline std::string_view NameOf(Feature feature) {
  return kFeatureNames.at(static_cast<size_t>(feature));
}
inline std::string_view NameOf(Action action) {
  return kActionNames.at(static_cast<size_t>(action));
}

struct Plan {
  // At the start. Actions turn some of them on and off.
  std::set<Feature> features;
  std::vector<Action> actions;
  // How a run with a mirror ends. Without a failover, the copy is promoted.
  bool fails_over = false;
  bool fails_back = false;
  // Nodes that are killed return with corrupt files.
  bool has_storage_faults = false;

  bool Has(Feature feature) const { return features.contains(feature); }
};

Plan DrawPlan(uint64_t seed, bool has_storage_faults = false);

}  // namespace weir::combined

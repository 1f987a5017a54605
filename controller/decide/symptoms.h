// SPDX-License-Identifier: Apache-2.0
// What the nodes' latest reports show about one disk, or about one node's network, and whether load
// could explain it. Pure.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "common/base/time.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/image.h"

namespace weir::decide {

// A data directory, or with a nil one the node's network.
struct Place {
  NodeId node;
  DirectoryId directory;

  auto operator<=>(const Place&) const = default;
  bool is_network() const { return directory.is_nil(); }
  bool Holds(const metadata::Replica& replica) const {
    return replica.node == node && (is_network() || replica.directory == directory);
  }
  bool IsMarkedIn(const metadata::Image& image) const;
};

// As node.v1.DiskActivity.
struct DiskSymptoms {
  std::optional<Duration> latency = {};
  std::optional<Duration> probe = {};
  Duration stall{};
  int64_t pending_bytes = 0;
  int64_t bytes_per_second = 0;
  bool is_probe_old = false;

  Duration delay() const { return std::max(latency.value_or(Duration()), stall); }
};

struct Symptoms {
  std::map<DirectoryId, DiskSymptoms> disks = {};
  std::set<NodeId> unreachable = {};
  Instant heard = {};
  bool wants_to_stop = false;
};
// Of the nodes that have a session.
using NodeSymptoms = std::map<NodeId, Symptoms>;

struct Evidence {
  // The worst first.
  enum class Kind : uint8_t { kIsolated, kHung, kSlow, kBusy, kNone };

  Kind kind = Kind::kNone;
  // Other replicas are far better off, as far as anything is known of them.
  bool is_worse_than_peers = false;
  DiskSymptoms disk = {};
  // The median of the disks that share a partition with it. An idle disk has none.
  std::optional<Duration> peer_latency = {};
  // How many other nodes cannot reach it.
  size_t accusers = 0;

  bool is_fault() const { return kind < Kind::kBusy && is_worse_than_peers; }
};

class Examiner {
 public:
  // Returns evidence for each place of the active nodes that report.
  std::map<Place, Evidence> Examine(const metadata::Image& image, const NodeSymptoms& reports,
                                    const metadata::SelfHealingConfig& config);

 private:
  Evidence ExamineDisk(const metadata::Image& image, const NodeSymptoms& reports,
                       const metadata::SelfHealingConfig& config, const Place& place);
  const std::set<Place>& PeersOf(const metadata::Image& image, const Place& place);

  // Finding them takes a pass over all partitions, and many disks may be busy for a long time.
  std::map<Place, std::set<Place>> peers_;
  std::optional<LogIndex> peers_as_of_;
};

}  // namespace weir::decide

// SPDX-License-Identifier: Apache-2.0
// Which nodes are half failed, by what all of them report (docs/design/failover.md). It is soft
// state of the active controller. Pure.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "common/base/time.h"
#include "common/metadata/image.h"

namespace weir::decide {

class Degradation {
 public:
  static constexpr Duration kSlowLatencyMin = std::chrono::milliseconds(100);
  // A slow directory takes this many times as long as those of the other replicas.
  static constexpr int kSlowFactor = 10;
  static constexpr Duration kSlowFor = std::chrono::milliseconds(2500);
  // It is in addition to the second after which a node reports a peer.
  static constexpr Duration kIsolatedFor = std::chrono::milliseconds(1500);
  // How long a mark outlasts its cause. It doubles with each relapse.
  static constexpr Duration kProbationMin = std::chrono::seconds(10);
  static constexpr Duration kProbationMax = std::chrono::minutes(5);
  static constexpr Duration kRelapseWithin = std::chrono::minutes(10);

  struct Report {
    std::map<DirectoryId, Duration> latencies;
    std::set<NodeId> unreachable;
  };
  // Of the nodes that have a session.
  using Reports = std::map<NodeId, Report>;

  struct Marks {
    std::vector<DirectoryId> slow_directories;
    bool is_isolated = false;
  };

  // Returns the marks that each node should have, for the nodes that have or need one.
  std::map<NodeId, Marks> Review(const metadata::Image& image, const Reports& reports, Instant now);

 private:
  // A directory, or with a nil one the node's network.
  using Subject = std::pair<NodeId, DirectoryId>;

  struct History {
    bool is_bad = false;
    Instant since;
    bool was_marked = false;
    Duration probation = kProbationMin;
    std::optional<Instant> released_at = {};
  };

  bool NeedsMark(const Subject& subject, bool is_marked, bool is_bad, Instant now);

  std::map<Subject, History> histories_;
};

}  // namespace weir::decide

// SPDX-License-Identifier: Apache-2.0
// What must come back when nothing fails any more: every node active, every partition led and in
// sync, and every partition takes a record that all in sync have. Runs the world, and writes one
// record to each partition of each topic.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "controller/decide/symptoms.h"
#include "tests/checker/history.h"
#include "tests/cluster/cluster.h"

namespace weir::checker {

// How long the marks of half-failed nodes outlast their causes, by the rule of
// docs/design/failover.md and the marks that the metadata has had.
class Probations {
 public:
  // To be called whenever the metadata may have changed.
  void Look(const metadata::Image& image, Instant now);
  // That of the longest mark which stood at `since` or later, or zero.
  Duration LongestSince(Instant since) const;

 private:
  struct Mark {
    Duration probation{};
    std::optional<Instant> cleared_at = {};
  };

  std::map<decide::Place, Mark> marks_;
};

// Since now, when the last fault has ended. What was not well in time, in words. What it writes it
// notes in the topic's history, if there is one, and otherwise nowhere. To topics that another
// writes to and judges by itself, and to internal ones, it writes nothing. A mark keeps
// replicas out of the ISR, so the longest of `probations` is added to `time`.
std::vector<std::string> RecoverWithin(cluster::Cluster& cluster, Duration time,
                                       std::map<std::string, History>& histories,
                                       const std::set<std::string>& judged_elsewhere = {},
                                       const Probations& probations = {});

}  // namespace weir::checker

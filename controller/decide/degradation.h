// SPDX-License-Identifier: Apache-2.0
// Which nodes are half failed, by what all of them report, and which of those may be marked
// (docs/design/failover.md). It is soft state of the active controller. Pure.
#pragma once

#include <chrono>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "common/base/time.h"
#include "common/metadata/cluster_config.h"
#include "common/metadata/image.h"
#include "controller/decide/symptoms.h"

namespace weir::decide {

struct Diagnosis {
  enum class Action : uint8_t {
    kMarked,
    // The symptom is gone, and the mark stays for a while.
    kOnProbation,
    // Load may explain it, no other replica is better off, or it has not lasted long enough.
    kNoEvidence,
    kTurnedOff,
    kNodeLimit,
    kRateLimit,
    // Its replicas are needed in the place of worse ones.
    kNeeded,
  };

  Place place;
  Evidence evidence;
  Action action = Action::kNoEvidence;

  bool has_mark() const { return action == Action::kMarked || action == Action::kOnProbation; }
};

class Degradation {
 public:
  // How long a mark outlasts its cause. It doubles with each relapse.
  static constexpr Duration kProbationMin = std::chrono::seconds(10);
  static constexpr Duration kProbationMax = std::chrono::minutes(5);
  static constexpr Duration kRelapseWithin = std::chrono::minutes(10);
  // A disk that is only busy is not worth a diagnosis before then.
  static constexpr Duration kBusyFor = std::chrono::seconds(10);
  // Nor is a hang or an isolation that leads to no mark.
  static constexpr Duration kStandstillFor = std::chrono::seconds(5);

  // A symptom that a new controller hears of at once may have lasted for long, so it is diagnosed
  // without the usual wait. A mark still takes its time.
  void TakeOver(Instant now) { is_new_until_ = now + kStandstillFor; }

  // Returns what is wrong with the nodes that report, the worst first. A place without a diagnosis
  // that has_mark() should have no mark.
  std::vector<Diagnosis> Review(const metadata::Image& image, const NodeSymptoms& reports,
                                Instant now);

 private:
  // The directories of one device fail together, so a node's marks within moments count once.
  struct MarkCount {
    std::deque<std::pair<Instant, NodeId>> marks;

    bool HasJustCounted(NodeId node, Instant now) const;
    void Add(NodeId node, Instant now);
  };

  struct History {
    // Since when the symptom has lasted, has also been worse than the peers', and has been a fault.
    std::optional<Instant> since = {};
    std::optional<Instant> worse_since = {};
    std::optional<Instant> fault_since = {};
    // The latest symptom, which a moment without any does not end, and when it was seen.
    Evidence symptom = {};
    Instant symptom_at = {};
    // The latest evidence of a fault, and when it was seen.
    Evidence fault = {};
    Instant fault_at = {};
    bool was_marked = false;
    bool was_probe_slow = false;
    Duration probation = kProbationMin;
    std::optional<Instant> released_at = {};
  };

  std::optional<Diagnosis> Diagnose(const Place& place, Evidence evidence, bool is_marked,
                                    const metadata::SelfHealingConfig& config, Instant heard,
                                    Instant now);
  void NoteMark(NodeId node, History& history, bool is_marked, Instant now);
  void Limit(const metadata::Image& image, const NodeSymptoms& reports,
             const metadata::SelfHealingConfig& config, Instant now,
             std::vector<Diagnosis>& diagnoses) const;

  Examiner examiner_;
  Instant is_new_until_;
  std::map<Place, History> histories_;
  // When marks were set during the last hour, for slow disks and for all other causes.
  MarkCount slow_marks_;
  MarkCount other_marks_;
};

}  // namespace weir::decide

// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/degradation.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "common/metadata/topic_config.h"

namespace weir::decide {
namespace {

using Action = Diagnosis::Action;
using Kind = Evidence::Kind;

// A node reports a peer only when that has been unreachable for this long.
constexpr Duration kUnreachableAfter = std::chrono::seconds(1);

// The evidence of a disk's fault takes up to this long to appear.
constexpr Duration kDiskEvidenceAfter = std::chrono::milliseconds(2500);

// A disk that hangs again and again completes its backlog in between.
constexpr Duration kSymptomGapMax = std::chrono::seconds(1);

// Returns for how long `holds` has been true.
Duration Lasted(std::optional<Instant>& since, bool holds, Instant now) {
  since = holds ? std::optional(since.value_or(now)) : std::nullopt;
  return now - since.value_or(now);
}

// An isolated node that has left every ISR holds nothing up, and may still be able to follow.
bool IsAtAStandstill(const metadata::Image& image, const Diagnosis& diagnosis) {
  if (diagnosis.action != Action::kMarked) return false;
  if (diagnosis.evidence.kind != Kind::kIsolated) return diagnosis.evidence.kind == Kind::kHung;
  return std::ranges::any_of(image.partitions, [&](const auto& each) {
    return each.second.IsInSync(diagnosis.place.node);
  });
}

// Whether a replica in `leaving` can leave some ISR only if the one at `place` is in it.
bool IsNeeded(const metadata::Image& image, const Place& place, const std::vector<Place>& leaving) {
  if (leaving.empty()) return false;
  return std::ranges::any_of(image.partitions, [&](const auto& each) {
    const metadata::Partition& partition = each.second;
    const metadata::Replica* own = partition.ReplicaOn(place.node);
    if (own == nullptr || !place.Holds(*own)) return false;
    int staying = 0;
    bool has_leaving = false;
    for (const metadata::Replica& other : partition.replicas) {
      if (&other == own || !partition.IsInSync(other.node)) continue;
      const bool leaves = std::ranges::any_of(leaving, [&](auto at) { return at.Holds(other); });
      has_leaving = has_leaving || leaves;
      staying += leaves ? 0 : 1;
    }
    return has_leaving &&
           staying < metadata::EffectiveMinInsync(
                         metadata::ElectionConfigOf(image, each.first.topic), partition);
  });
}

}  // namespace

bool Degradation::MarkCount::HasJustCounted(NodeId node, Instant now) const {
  return std::ranges::any_of(marks, [&](const auto& mark) {
    return mark.second == node && now - mark.first < kProbationMin / 2;
  });
}

void Degradation::MarkCount::Add(NodeId node, Instant now) {
  if (!HasJustCounted(node, now)) marks.emplace_back(now, node);
}

std::vector<Diagnosis> Degradation::Review(const metadata::Image& image,
                                           const NodeSymptoms& reports, Instant now) {
  const metadata::SelfHealingConfig config = metadata::SelfHealingConfigOf(image);
  // A session that keeps breaking must not keep a fault from lasting.
  std::erase_if(histories_, [&](const auto& each) {
    const metadata::Node* node = image.nodes.Find(each.first.node);
    return !reports.contains(each.first.node) && (node == nullptr || !node->is_active());
  });
  for (MarkCount* count : {&slow_marks_, &other_marks_}) {
    std::erase_if(count->marks,
                  [now](const auto& mark) { return now - mark.first >= std::chrono::hours(1); });
  }
  std::vector<Diagnosis> diagnoses;
  for (const auto& [place, evidence] : examiner_.Examine(image, reports, config)) {
    // A disk's symptom lasts only as far as its own node has confirmed it.
    const Instant heard = place.is_network() ? now : reports.at(place.node).heard;
    const auto diagnosis = Diagnose(place, evidence, place.IsMarkedIn(image), config, heard, now);
    if (diagnosis) diagnoses.push_back(*diagnosis);
  }
  std::ranges::sort(diagnoses, {}, [&image](const Diagnosis& each) {
    return std::tuple(each.action, !IsAtAStandstill(image, each), !each.place.IsMarkedIn(image),
                      each.place);
  });
  Limit(image, reports, config, now, diagnoses);
  return diagnoses;
}

std::optional<Diagnosis> Degradation::Diagnose(const Place& place, Evidence evidence,
                                               bool is_marked,
                                               const metadata::SelfHealingConfig& config,
                                               Instant heard, Instant now) {
  History& history =
      histories_.try_emplace(place, History{.fault_at = now, .was_marked = is_marked})
          .first->second;
  NoteMark(place.node, history, is_marked, now);
  const Evidence reported = evidence;
  // An old probe counts only if the peers were far faster when it was new.
  if (!evidence.disk.is_probe_old) history.was_probe_slow = evidence.kind == Kind::kSlow;
  if (evidence.kind == Kind::kSlow && !history.was_probe_slow && !is_marked) {
    evidence.kind = Kind::kBusy;
  }
  // It takes a fast probe to show that load alone is behind the latency of a marked disk.
  if (is_marked && evidence.kind == Kind::kBusy && evidence.is_worse_than_peers &&
      evidence.peer_latency && !evidence.disk.probe) {
    evidence.kind = Kind::kSlow;
  }
  if (evidence.kind != Kind::kNone) {
    history.symptom = evidence;
    history.symptom_at = heard;
  }
  const bool recurs = !place.is_network() && heard - history.symptom_at < kSymptomGapMax;
  const Duration lasted =
      Lasted(history.since, evidence.kind != Kind::kNone || (history.since && recurs), heard);
  const Duration worse_for = Lasted(history.worse_since, evidence.is_worse_than_peers, heard);
  const Duration fault_for = Lasted(history.fault_since, evidence.is_fault(), heard);
  // Mere load can make a disk worse than its peers, so that time alone does not count.
  const bool has_lasted = place.is_network() ? worse_for >= config.after - kUnreachableAfter
                                             : worse_for >= config.after &&
                                                   fault_for >= config.after - kDiskEvidenceAfter;
  // A slow peer that has to take over makes the hang no better.
  const bool still_hangs = is_marked && evidence.kind == Kind::kHung;
  if (still_hangs || (evidence.is_fault() && (is_marked || has_lasted))) {
    history.fault = evidence;
    history.fault_at = now;
    return Diagnosis{place, evidence, Action::kMarked};
  }
  if (is_marked && now - history.fault_at < history.probation) {
    return Diagnosis{place, history.fault, Action::kOnProbation};
  }
  const bool stands_still = evidence.kind == Kind::kHung || evidence.kind == Kind::kIsolated;
  if ((stands_still || reported.is_fault()) && heard - lasted < is_new_until_)
    return Diagnosis{place, reported, Action::kNoEvidence};
  if (lasted < (stands_still ? kStandstillFor : kBusyFor)) return std::nullopt;
  return Diagnosis{place, history.symptom, Action::kNoEvidence};
}

void Degradation::NoteMark(NodeId node, History& history, bool is_marked, Instant now) {
  if (std::exchange(history.was_marked, is_marked) == is_marked) return;
  if (!is_marked) {
    history.released_at = now;
    return;
  }
  const bool is_recent = history.released_at && now - *history.released_at < kRelapseWithin;
  history.probation = is_recent ? std::min(2 * history.probation, kProbationMax) : kProbationMin;
  (history.fault.kind == Kind::kSlow ? slow_marks_ : other_marks_).Add(node, now);
}

// The diagnoses come with the worst first, so a lesser fault gives its mark up to a worse one.
void Degradation::Limit(const metadata::Image& image, const NodeSymptoms& reports,
                        const metadata::SelfHealingConfig& config, Instant now,
                        std::vector<Diagnosis>& diagnoses) const {
  const int64_t active =
      std::ranges::count_if(image.nodes, [](const auto& each) { return each.second.is_active(); });
  const int64_t nodes_max = std::max<int64_t>(1, active * config.nodes_percent_max / 100);
  std::vector<Place> leaving;
  for (const auto& [node, report] : reports) {
    if (report.wants_to_stop) leaving.push_back({node, DirectoryId()});
  }
  std::set<NodeId> marked;
  MarkCount slow_marks = slow_marks_;
  MarkCount other_marks = other_marks_;
  for (Diagnosis& each : diagnoses) {
    if (!each.has_mark()) continue;
    MarkCount& count = each.evidence.kind == Kind::kSlow ? slow_marks : other_marks;
    const bool is_new =
        !each.place.IsMarkedIn(image) && !count.HasJustCounted(each.place.node, now);
    if (!config.is_enabled) {
      each.action = Action::kTurnedOff;
    } else if (!IsAtAStandstill(image, each) && IsNeeded(image, each.place, leaving)) {
      each.action = Action::kNeeded;
    } else if (!marked.contains(each.place.node) && std::ssize(marked) >= nodes_max) {
      each.action = Action::kNodeLimit;
    } else if (is_new && std::ssize(count.marks) >= config.marks_per_hour_max) {
      each.action = Action::kRateLimit;
    } else {
      marked.insert(each.place.node);
      if (is_new) count.Add(each.place.node, now);
      if (IsAtAStandstill(image, each)) leaving.push_back(each.place);
    }
  }
}

}  // namespace weir::decide

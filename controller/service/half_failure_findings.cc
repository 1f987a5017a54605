// SPDX-License-Identifier: Apache-2.0
#include "controller/service/half_failure_findings.h"

#include <algorithm>
#include <chrono>
#include <string_view>

#include "common/base/concat.h"

namespace weir::service {
namespace {

using admin::v1::Finding;
using Action = decide::Diagnosis::Action;
using Kind = decide::Evidence::Kind;

int64_t Milliseconds(Duration duration) { return duration / std::chrono::milliseconds(1); }

std::string DiskMeasurements(const decide::Evidence& evidence) {
  const decide::DiskSymptoms& disk = evidence.disk;
  std::string text =
      evidence.kind == Kind::kHung
          ? Concat("has made no progress with a write or sync for ", Milliseconds(disk.stall),
                   " ms, with ", disk.pending_bytes >> 10, " KiB pending")
          : Concat("takes ", Milliseconds(disk.delay()), " ms for a sync at ",
                   disk.bytes_per_second >> 10, " KiB/s");
  if (disk.probe && evidence.kind != Kind::kHung) {
    text += Concat(", and ", Milliseconds(*disk.probe), " ms without load");
  }
  if (evidence.peer_latency) {
    text += Concat(" (the median of other replicas' disks: ", Milliseconds(*evidence.peer_latency),
                   " ms)");
  }
  return text;
}

bool IsSlowWithoutLoad(const decide::Evidence& evidence) {
  return evidence.disk.probe && 2 * *evidence.disk.probe >= evidence.disk.delay();
}

std::string_view AdviceForBusy(const decide::Evidence& evidence) {
  if (IsSlowWithoutLoad(evidence)) return "If that is not its usual speed, check the disk";
  return "To lower the latency, spread the load or use faster disks";
}

std::string_view Consequence(const decide::Diagnosis& diagnosis) {
  switch (diagnosis.action) {
    case Action::kMarked:
      return "Other replicas have taken over where they can";
    case Action::kOnProbation:
      return "That is no longer seen, and it gets its partitions back unless it happens again";
    case Action::kNoEvidence:
      if (diagnosis.evidence.is_fault()) {
        return "Nothing is moved until that has lasted for weir.self.healing.after.ms";
      }
      if (diagnosis.evidence.kind == Kind::kHung) {
        return "Nothing is moved, because no other replica is known to be better off";
      }
      if (IsSlowWithoutLoad(diagnosis.evidence)) {
        return "Nothing is moved, because most other replicas are not known to be much faster";
      }
      return diagnosis.evidence.disk.probe ? "Nothing is moved, because this does not show a fault"
                                           : "Nothing is moved, because it is never idle, so a "
                                             "fault cannot be told from load";
    case Action::kTurnedOff:
      return "Nothing is moved, because weir.self.healing.enable is false";
    case Action::kNodeLimit:
      return "Nothing is moved, because weir.self.healing.max.nodes.percent is reached";
    case Action::kRateLimit:
      return "Nothing is moved, because weir.self.healing.max.marks.per.hour is reached";
    case Action::kNeeded:
      return "It stays in sync, because min.insync.replicas needs it in the place of another "
             "replica";
  }
  return "";
}

std::string PathOf(const HealthFacts& facts, const decide::Place& place) {
  const auto disks = facts.disks.find(place.node);
  if (disks == facts.disks.end()) return "";
  const auto disk =
      std::ranges::find(disks->second, place.directory.ToBytes(), &node::v1::Disk::directory_id);
  return disk == disks->second.end() ? "" : disk->path();
}

// For example, an isolated leader has dropped its followers if it is marked late.
std::string StillLed(const metadata::Image& image, const decide::Diagnosis& diagnosis) {
  if (!diagnosis.has_mark()) return "";
  const decide::Place& place = diagnosis.place;
  const auto count = std::ranges::count_if(image.partitions, [&](const auto& each) {
    const metadata::Partition& partition = each.second;
    return partition.leader == place.node && place.Holds(*partition.ReplicaOn(place.node));
  });
  if (count == 0) return "";
  return Concat(", but it still leads ", count, count == 1 ? " partition" : " partitions",
                " in which no other replica is fit and in sync");
}

}  // namespace

std::string DescribeDiagnosis(const decide::Diagnosis& diagnosis, const std::string& path) {
  const decide::Evidence& evidence = diagnosis.evidence;
  std::string subject = Concat("node ", diagnosis.place.node);
  if (!diagnosis.place.is_network()) {
    subject = Concat(path.empty() ? "a data directory" : "data directory " + Legible(path), " of ",
                     subject);
  }
  std::string symptom = DiskMeasurements(evidence);
  if (evidence.kind == Kind::kIsolated) {
    symptom =
        Concat("cannot be reached at its internal listener by ", evidence.accusers, " other nodes");
  } else if (evidence.kind == Kind::kNone) {
    symptom = "was marked by an earlier controller";
  }
  return Concat(subject, " ", symptom, ". ", Consequence(diagnosis));
}

void FindHalfFailures(const HealthFacts& facts, Findings& findings) {
  for (const decide::Diagnosis& diagnosis : facts.diagnoses) {
    const decide::Place& place = diagnosis.place;
    const bool is_busy = diagnosis.evidence.kind == Kind::kBusy;
    const std::string text =
        DescribeDiagnosis(diagnosis, PathOf(facts, place)) + StillLed(facts.image, diagnosis);
    Finding& finding = findings.emplace_back();
    finding.set_severity(is_busy ? Finding::SEVERITY_WARNING : Finding::SEVERITY_UNHEALTHY);
    finding.set_subject(Concat("nodes/", place.node));
    if (place.is_network()) {
      finding.set_reason("node_isolated");
      finding.set_message(text + ". Check its network and firewall");
    } else if (is_busy) {
      finding.set_reason("disk_busy");
      finding.set_message(Concat(text, ". ", AdviceForBusy(diagnosis.evidence)));
    } else {
      finding.set_reason("disk_slow");
      finding.set_message(text + ". Check the disk");
    }
  }
}

}  // namespace weir::service

// SPDX-License-Identifier: Apache-2.0
#include "controller/service/degradation_watch.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "controller/service/half_failure_findings.h"

namespace weir::service {
namespace {

constexpr Duration kDegradationReviewEvery = std::chrono::milliseconds(250);
// A peer's number must not overflow a Duration.
constexpr int64_t kReportedLatencyMsMax = int64_t{365} * 24 * 3600 * 1000;

Duration Reported(int64_t ms) {
  return std::chrono::milliseconds(std::clamp<int64_t>(ms, 0, kReportedLatencyMsMax));
}

decide::DiskSymptoms SymptomsOf(const node::v1::Disk& disk) {
  const node::v1::DiskActivity& activity = disk.activity();
  decide::DiskSymptoms symptoms{.stall = Reported(activity.stall_ms()),
                                .pending_bytes = std::max<int64_t>(activity.pending_bytes(), 0),
                                .bytes_per_second = activity.bytes_per_second()};
  if (activity.has_latency_ms()) symptoms.latency = Reported(activity.latency_ms());
  if (activity.has_probe_ms()) symptoms.probe = Reported(activity.probe_ms());
  symptoms.is_probe_old = activity.is_probe_old();
  return symptoms;
}

}  // namespace

void DegradationWatch::Begin() { timer_.Set(host_.clock.Now() + kDegradationReviewEvery); }

void DegradationWatch::Stop() {
  timer_.Set(Instant::Never());
  degradation_ = {};
  reports_.clear();
  diagnoses_.clear();
  deciding_.clear();
}

void DegradationWatch::Heard(NodeId node, const node::v1::Heartbeat& heartbeat,
                             const std::vector<node::v1::Disk>& disks) {
  decide::Symptoms& report = reports_[node];
  const bool is_first = report.disks.empty();
  report = {.heard = host_.clock.Now(), .wants_to_stop = report.wants_to_stop};
  for (const int32_t peer : heartbeat.unreachable_nodes()) {
    if (machine_->committed().nodes.Contains(NodeId(peer))) report.unreachable.emplace(peer);
  }
  for (const node::v1::Disk& disk : disks) {
    const auto directory = DirectoryId::FromBytes(disk.directory_id());
    if (!directory || !disk.failure().empty()) continue;
    report.disks[*directory] = SymptomsOf(disk);
  }
  if (!is_first || report.disks.empty()) return;
  // Health counts this node as present from now on, and nobody has watched it without a session.
  degradation_.TakeOver(host_.clock.Now());
  Review();
}

void DegradationWatch::WantsToStop(NodeId node) {
  if (std::exchange(reports_[node].wants_to_stop, true)) return;
  deciding_.clear();
  Review();
}

void DegradationWatch::Review() {
  Begin();
  const metadata::Image image = machine_->committed();
  diagnoses_ = degradation_.Review(image, reports_, host_.clock.Now());
  for (const auto& [id, node] : image.nodes) {
    if (node.is_active() && reports_.contains(id)) Mark(node);
  }
}

std::vector<DirectoryId> DegradationWatch::HungDirectories() const {
  std::vector<DirectoryId> hung;
  for (const decide::Diagnosis& each : diagnoses_) {
    if (each.action == decide::Diagnosis::Action::kMarked &&
        each.evidence.kind == decide::Evidence::Kind::kHung) {
      hung.push_back(each.place.directory);
    }
  }
  return hung;
}

// A mark that stays is decided again: a new topic or a returning follower may allow more by then.
void DegradationWatch::Mark(const metadata::Node& node) {
  decide::MarkDegraded marks{node.id, node.epoch, {}};
  std::string why;
  for (const decide::Diagnosis& each : diagnoses_) {
    if (each.place.node != node.id || !each.has_mark()) continue;
    marks.is_isolated = marks.is_isolated || each.place.is_network();
    if (!each.place.is_network()) marks.slow_directories.push_back(each.place.directory);
    why += (why.empty() ? "" : "; ") + DescribeDiagnosis(each, "");
  }
  std::ranges::sort(marks.slow_directories);
  const bool is_news =
      marks.is_isolated != node.is_isolated || marks.slow_directories != node.slow_directories;
  if ((why.empty() && !is_news) || !deciding_.insert(node.id).second) return;
  LOG_IF(WARNING, is_news && !why.empty()) << why;
  LOG_IF(WARNING, why.empty()) << "node " << node.id << " is not marked as half failed any more";
  machine_->Submit(
      std::move(marks), {host_.clock.Now(), host_.clock.WallNow()},
      lifetime_.Bind([this, id = node.id](const MetadataDriver::Told& told) {
        deciding_.erase(id);
        if (!told.answer || !std::holds_alternative<decide::DecidedInPart>(*told.answer)) return;
        if (const metadata::Node* marked = machine_->tip().nodes.Find(id)) Mark(*marked);
      }));
}

}  // namespace weir::service

// SPDX-License-Identifier: Apache-2.0
#include "controller/service/degradation_watch.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/metadata/cluster_config.h"

namespace weir::service {
namespace {

constexpr Duration kDegradationReviewEvery = std::chrono::milliseconds(250);
// A peer's number must not overflow a Duration.
constexpr int64_t kReportedLatencyMsMax = int64_t{365} * 24 * 3600 * 1000;

}  // namespace

void DegradationWatch::Begin() { timer_.Set(host_.clock.Now() + kDegradationReviewEvery); }

void DegradationWatch::Stop() {
  timer_.Set(Instant::Never());
  degradation_ = {};
  reports_.clear();
  deciding_.clear();
}

void DegradationWatch::Heard(NodeId node, const node::v1::Heartbeat& heartbeat,
                             const std::vector<node::v1::Disk>& disks) {
  decide::Degradation::Report& report = reports_[node] = {};
  for (const int32_t peer : heartbeat.unreachable_nodes()) {
    if (reports_.contains(NodeId(peer))) report.unreachable.emplace(peer);
  }
  for (const node::v1::Disk& disk : disks) {
    const auto directory = DirectoryId::FromBytes(disk.directory_id());
    if (!directory || !disk.failure().empty()) continue;
    report.latencies[*directory] =
        std::chrono::milliseconds(std::clamp<int64_t>(disk.latency_ms(), 0, kReportedLatencyMsMax));
  }
}

void DegradationWatch::Review() {
  Begin();
  const metadata::Image image = machine_->committed();
  if (!metadata::HasDegradationLevel(image)) return;
  for (auto& [id, marks] : degradation_.Review(image, reports_, host_.clock.Now())) {
    Mark(*image.nodes.Find(id), std::move(marks));
  }
}

// A mark that stays is decided again: a new topic or a returning follower may allow more by then.
void DegradationWatch::Mark(const metadata::Node& node, decide::Degradation::Marks marks) {
  if (!deciding_.insert(node.id).second) return;
  if (marks.is_isolated != node.is_isolated || marks.slow_directories != node.slow_directories) {
    const bool has_slow = !marks.slow_directories.empty();
    LOG(WARNING) << "node " << node.id
                 << (marks.is_isolated ? " cannot be reached by most other nodes" : "")
                 << (marks.is_isolated && has_slow ? ", and" : "")
                 << (has_slow ? " has a slow disk" : "")
                 << (marks.is_isolated || has_slow ? ": other replicas take over"
                                                   : " has recovered");
  }
  machine_->Submit(
      decide::MarkDegraded{node.id, node.epoch, std::move(marks.slow_directories),
                           marks.is_isolated},
      {host_.clock.Now(), host_.clock.WallNow()},
      lifetime_.Bind([this, id = node.id](const MetadataDriver::Told&) { deciding_.erase(id); }));
}

}  // namespace weir::service

// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/symptoms.h"

#include <chrono>
#include <cstdint>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"

namespace weir::decide {
namespace {

constexpr Duration kHungAfter = std::chrono::seconds(2);
// The settings for slow disks do not apply to one that makes no progress at all.
constexpr Duration kStallNoticed = std::chrono::milliseconds(100);
constexpr int64_t kStallFactor = 10;
// A stall that its pending bytes cannot explain only needs peers that make progress.
constexpr int64_t kHungFactor = 2;
// Nodes report a shorter latency as 0.
constexpr Duration kLatencyResolution = std::chrono::milliseconds(1);

// A node that is cut off cannot reach the others either, so its own reports prove nothing.
std::map<NodeId, size_t> IsolatedNodes(const NodeSymptoms& reports) {
  std::map<NodeId, size_t> accusers;
  for (const auto& [node, report] : reports) {
    for (const NodeId accused : report.unreachable) accusers[accused] += accused != node ? 1 : 0;
  }
  const auto is_accused_by_most = [&](NodeId node) {
    return 2 * accusers[node] > reports.size() - 1;
  };
  std::map<NodeId, size_t> isolated;
  for (const auto& [node, report] : reports) {
    if (is_accused_by_most(node)) continue;
    for (const NodeId accused : report.unreachable) {
      if (reports.contains(accused) && is_accused_by_most(accused))
        isolated[accused] = accusers[accused];
    }
  }
  return isolated;
}

// A healthy disk may be silent for as long as it takes to get through what is pending.
bool IsHung(const DiskSymptoms& disk, const metadata::SelfHealingConfig& config) {
  const std::chrono::duration<double> busy_for(static_cast<double>(disk.pending_bytes) /
                                               static_cast<double>(config.disk_bytes_per_second));
  return disk.stall >= kHungAfter + busy_for;
}

enum class IdlePeers : uint8_t { kLeftOut, kFast };

std::optional<Duration> MedianLatency(const metadata::Image& image, const NodeSymptoms& reports,
                                      const std::set<Place>& places, Duration slow,
                                      IdlePeers idle) {
  std::vector<Duration> latencies;
  for (const Place& place : places) {
    const auto report = reports.find(place.node);
    if (report == reports.end() || place.IsMarkedIn(image)) continue;
    const auto disk = report->second.disks.find(place.directory);
    if (disk == report->second.disks.end()) continue;
    const bool is_measured = disk->second.latency || disk->second.stall >= slow;
    if (is_measured || idle == IdlePeers::kFast ||
        PLANTED_BUG("degradation: an idle disk counts as fast")) {
      latencies.push_back(disk->second.delay());
    }
  }
  if (latencies.empty()) return std::nullopt;
  std::ranges::sort(latencies);
  // Of two peers, both must be fast.
  return latencies[latencies.size() / 2];
}

}  // namespace

bool Place::IsMarkedIn(const metadata::Image& image) const {
  const metadata::Node* known = image.nodes.Find(node);
  if (known == nullptr) return false;
  return is_network() ? known->is_isolated
                      : std::ranges::count(known->slow_directories, directory) > 0;
}

std::map<Place, Evidence> Examiner::Examine(const metadata::Image& image,
                                            const NodeSymptoms& reports,
                                            const metadata::SelfHealingConfig& config) {
  const std::map<NodeId, size_t> isolated = IsolatedNodes(reports);
  std::map<Place, Evidence> found;
  for (const auto& [id, report] : reports) {
    const metadata::Node* node = image.nodes.Find(id);
    if (node == nullptr || !node->is_active()) continue;
    Evidence& network = found[{id, DirectoryId()}];
    if (const auto accusers = isolated.find(id); accusers != isolated.end()) {
      network = {.kind = Evidence::Kind::kIsolated,
                 .is_worse_than_peers = true,
                 .accusers = accusers->second};
    }
    for (const auto& [directory, disk] : report.disks) {
      if (!node->Offers(directory)) continue;
      found[{id, directory}] = ExamineDisk(image, reports, config, {id, directory});
    }
  }
  return found;
}

Evidence Examiner::ExamineDisk(const metadata::Image& image, const NodeSymptoms& reports,
                               const metadata::SelfHealingConfig& config, const Place& place) {
  const DiskSymptoms& disk = reports.at(place.node).disks.at(place.directory);
  const bool is_stalled = disk.stall >= kStallNoticed;
  const bool is_busy = disk.delay() >= config.disk_latency;
  if (!is_busy && !is_stalled) return {};
  const std::set<Place>& peers = PeersOf(image, place);
  const Duration slow = std::min(config.disk_latency, kStallNoticed);
  const auto peer = MedianLatency(image, reports, peers, slow, IdlePeers::kLeftOut);
  const auto exceeds = [](Duration latency, int64_t factor, std::optional<Duration> median) {
    return median && latency / factor >= std::max(*median, kLatencyResolution);
  };
  const auto is_far_slower = [&](Duration latency) {
    return latency >= config.disk_latency && exceeds(latency, config.disk_latency_factor, peer);
  };
  // The followers of a leader that hangs have nothing to write.
  const bool is_worse =
      is_far_slower(disk.delay()) ||
      (is_stalled && exceeds(disk.stall, IsHung(disk, config) ? kHungFactor : kStallFactor,
                             MedianLatency(image, reports, peers, slow, IdlePeers::kFast)));
  Evidence evidence{.kind = is_busy ? Evidence::Kind::kBusy : Evidence::Kind::kNone,
                    .is_worse_than_peers = peer ? is_worse : !peers.empty(),
                    .disk = disk,
                    .peer_latency = peer};
  // No load is behind a probe, and load only adds to the peers' latency. So equal disks never pass.
  const Duration unloaded = PLANTED_BUG("degradation: load counts as slowness")
                                ? disk.delay()
                                : disk.probe.value_or(Duration());
  if (is_far_slower(unloaded)) evidence.kind = Evidence::Kind::kSlow;
  if (IsHung(disk, config)) evidence.kind = Evidence::Kind::kHung;
  return evidence;
}

const std::set<Place>& Examiner::PeersOf(const metadata::Image& image, const Place& place) {
  if (std::exchange(peers_as_of_, image.index) != image.index) {
    peers_.clear();
    for (const auto& [id, partition] : image.partitions) {
      for (const metadata::Replica& own : partition.replicas) {
        std::set<Place>& peers = peers_[{own.node, own.directory}];
        for (const metadata::Replica& other : partition.replicas) {
          if (&other != &own) peers.insert({other.node, other.directory});
        }
      }
    }
  }
  return peers_[place];
}

}  // namespace weir::decide

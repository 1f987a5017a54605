// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/degradation.h"

#include <algorithm>

namespace weir::decide {
namespace {

using Reports = Degradation::Reports;
using Place = std::pair<NodeId, DirectoryId>;

// The latencies of the directories that hold another replica of one of its partitions. They take
// the same writes, unlike an idle disk elsewhere.
std::vector<Duration> PeerLatencies(const metadata::Image& image, const Reports& reports,
                                    const Place& place) {
  std::set<Place> peers;
  for (const auto& [id, partition] : image.partitions) {
    const metadata::Replica* own = partition.ReplicaOn(place.first);
    if (own == nullptr || own->directory != place.second) continue;
    for (const metadata::Replica& other : partition.replicas) {
      if (&other != own) peers.emplace(other.node, other.directory);
    }
  }
  std::vector<Duration> latencies;
  for (const auto& [node, directory] : peers) {
    const auto report = reports.find(node);
    if (report == reports.end()) continue;
    const auto latency = report->second.latencies.find(directory);
    if (latency != report->second.latencies.end()) latencies.push_back(latency->second);
  }
  return latencies;
}

bool IsSlow(const metadata::Image& image, const Reports& reports, const Place& place,
            Duration latency) {
  if (latency < Degradation::kSlowLatencyMin) return false;
  std::vector<Duration> peers = PeerLatencies(image, reports, place);
  if (peers.empty()) return false;
  std::ranges::sort(peers);
  return latency / Degradation::kSlowFactor >= peers[(peers.size() - 1) / 2];
}

// A node that is cut off cannot reach the others either, so its own reports prove nothing.
std::set<NodeId> IsolatedNodes(const Reports& reports) {
  std::map<NodeId, size_t> accusers;
  for (const auto& [node, report] : reports) {
    for (const NodeId accused : report.unreachable) accusers[accused] += accused != node ? 1 : 0;
  }
  const auto is_accused_by_most = [&](NodeId node) {
    return 2 * accusers[node] > reports.size() - 1;
  };
  std::set<NodeId> isolated;
  for (const auto& [node, report] : reports) {
    if (is_accused_by_most(node)) continue;
    for (const NodeId accused : report.unreachable) {
      if (is_accused_by_most(accused)) isolated.insert(accused);
    }
  }
  return isolated;
}

}  // namespace

std::map<NodeId, Degradation::Marks> Degradation::Review(const metadata::Image& image,
                                                         const Reports& reports, Instant now) {
  std::erase_if(histories_, [&](const auto& each) { return !reports.contains(each.first.first); });
  const std::set<NodeId> isolated = IsolatedNodes(reports);
  std::map<NodeId, Marks> wanted;
  for (const auto& [id, report] : reports) {
    const metadata::Node* node = image.nodes.Find(id);
    if (node == nullptr || !node->is_active()) continue;
    Marks marks{.is_isolated =
                    NeedsMark({id, DirectoryId()}, node->is_isolated, isolated.contains(id), now)};
    for (const auto& [directory, latency] : report.latencies) {
      if (!node->Offers(directory)) continue;
      const bool is_marked = std::ranges::count(node->slow_directories, directory) > 0;
      const Subject subject{id, directory};
      if (NeedsMark(subject, is_marked, IsSlow(image, reports, subject, latency), now)) {
        marks.slow_directories.push_back(directory);
      }
    }
    const bool has_marks = node->is_isolated || !node->slow_directories.empty();
    if (has_marks || marks.is_isolated || !marks.slow_directories.empty())
      wanted[id] = std::move(marks);
  }
  return wanted;
}

bool Degradation::NeedsMark(const Subject& subject, bool is_marked, bool is_bad, Instant now) {
  History& history = histories_.try_emplace(subject, is_bad, now, is_marked).first->second;
  if (std::exchange(history.is_bad, is_bad) != is_bad) history.since = now;
  if (std::exchange(history.was_marked, is_marked) != is_marked) {
    const bool is_recent = history.released_at && now - *history.released_at < kRelapseWithin;
    if (is_marked) {
      history.probation =
          is_recent ? std::min(2 * history.probation, kProbationMax) : kProbationMin;
    } else {
      history.released_at = now;
    }
  }
  const Duration lasted = now - history.since;
  if (is_marked) return is_bad || lasted < history.probation;
  return is_bad && lasted >= (subject.second.is_nil() ? kIsolatedFor : kSlowFor);
}

}  // namespace weir::decide

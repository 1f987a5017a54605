// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/lost_markers.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <ranges>
#include <utility>

namespace weir::partition {
namespace {

constexpr Duration kMarkersRetryDelay = std::chrono::seconds(1);

}  // namespace

LostMarkers::LostMarkers(LocalReplica& replica, std::function<void()> changed)
    : replica_(replica), changed_(std::move(changed)), retry_timer_(replica.host.strand, [this] {
        is_waiting_ = false;
        changed_();
      }) {}

// A log that was restarted at the remote end knows such a transaction only by its producer.
bool LostMarkers::IsOpenInBucket(ProducerId id) const {
  const Offset end = replica_.remote_end().end;
  if (const auto* open = replica_.log->transactions().OpenOf(id)) return open->first < end;
  const auto& producers = replica_.log->producers().by_id();
  const auto producer = producers.find(id);
  return producer != producers.end() && producer->second.is_in_transaction &&
         producer->second.last < end;
}

bool LostMarkers::MayLackAny() const {
  const metadata::RemoteLog* remote = replica_.remote_log();
  // A mirror copies the markers from its source.
  if (replica_.leading || replica_.wanted.assignment.leader != replica_.self ||
      replica_.wanted.is_mirrored || remote == nullptr ||
      (remote->is_empty() && replica_.later_uploads() == nullptr) ||
      replica_.home.tier == nullptr) {
    return false;
  }
  return std::ranges::any_of(replica_.log->producers().by_id() | std::views::keys,
                             [this](ProducerId id) { return IsOpenInBucket(id); });
}

std::optional<std::vector<records::Marker>> LostMarkers::Take() {
  if (!MayLackAny()) return std::vector<records::Marker>();
  const metadata::RemoteLog& remote = *replica_.remote_log();
  if (const LaterUploads* later = replica_.later_uploads()) {
    loaded_ = later->markers;
    loaded_end_ = remote.end;
  }
  if (loaded_ && loaded_end_ == remote.end) {
    std::erase_if(*loaded_, [this](const auto& each) { return !IsOpenInBucket(each.producer.id); });
    return std::exchange(loaded_, std::nullopt);
  }
  if (std::exchange(is_waiting_, true)) return std::nullopt;
  auto done = [this, end = remote.end](const Result<std::vector<records::Marker>>& markers) {
    if (!markers && !markers.error().is_missing_or_corrupt()) {
      LOG_EVERY_T(WARNING, 10) << replica_.id
                               << " waits for the bucket before it leads: " << markers.error();
      return retry_timer_.Set(replica_.Now() + kMarkersRetryDelay);
    }
    LOG_IF(ERROR, !markers) << replica_.id << " cannot end the transactions that are open at "
                            << "offset " << end << ": " << markers.error();
    is_waiting_ = false;
    loaded_ = markers.value_or(std::vector<records::Marker>());
    loaded_end_ = end;
    changed_();
  };
  replica_.home.tier->LoadMarkers(replica_.id, remote, lifetime_.Bind(done));
  return std::nullopt;
}

}  // namespace weir::partition

// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/replicas/downloader.h"

#include <algorithm>
#include <chrono>
#include <functional>

#include "storage/features/tiering/replicas/prefix_download.h"

namespace weir::tier {
namespace {

constexpr Duration kDownloadPollInterval = std::chrono::milliseconds(200);
constexpr Duration kDownloadBackoffMax = std::chrono::seconds(5);

}  // namespace

Downloader::Downloader(ReplicaServices& services, DamageReporter& reporter)
    : services_(services),
      reporter_(reporter),
      chore_(services.env.host, [this] { return Step(); }) {}

std::optional<Error> Downloader::ErrorOf(const PartitionId& id) const {
  const auto found = downloads_.find(id);
  return found == downloads_.end() ? std::nullopt : found->second.error;
}

// Only a replica that is in sync has the marker of every transaction in the bucket.
bool Downloader::IsDue(const PartitionId& id) const {
  partition::Partition* replica = services_.env.find(id);
  if (replica == nullptr || !replica->must_download() || !replica->shared_log().epoch()) {
    return false;
  }
  const auto known = downloads_.find(id);
  return replica->state().assignment.isr.contains(services_.env.peers.self()) &&
         (known == downloads_.end() || known->second.retry_at <= services_.Now());
}

host::Task<Chore::Pause> Downloader::Step() {
  running_.reset();
  std::erase_if(downloads_, [this](const auto& each) {
    const partition::Partition* replica = services_.env.find(each.first);
    return replica == nullptr || !replica->must_download();
  });
  std::vector<PartitionId> due;
  for (const auto& [id, marks] : services_.marks) {
    if (marks.is_draining && IsDue(id)) due.push_back(id);
  }
  for (const PartitionId& id : due) {
    if (IsDue(id)) co_await AddSegment(id);
  }
  if (!due.empty()) co_return Duration::zero();
  co_return services_.marks.empty() ? Chore::Pause() : kDownloadPollInterval;
}

host::Task<void> Downloader::AddSegment(PartitionId id) {
  Download& download = downloads_[id];
  running_ = id;
  const auto added = co_await DownloadPrefix(
      services_,
      {id, download.segment_starts, std::bind_front(&DamageReporter::Report, &reporter_)});
  running_.reset();
  download.error = added ? std::nullopt : std::optional(added.error());
  download.backoff =
      added ? Duration::zero()
            : std::clamp(download.backoff * 2, kDownloadPollInterval, kDownloadBackoffMax);
  download.retry_at = services_.Now() + download.backoff;
}

}  // namespace weir::tier

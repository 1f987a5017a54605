// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/later_epochs.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "storage/features/tiering/core/keys.h"
#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {
namespace {

constexpr size_t kConcurrentListings = 16;

// An inactive remote log can say which of the partition's objects are abandoned.
void EnsureRemoteLog(metadata::Image& image, const PartitionId& id) {
  if (!image.partitions.Contains(id) || image.remote_logs.Contains(id)) return;
  image.remote_logs.Set(id, metadata::RemoteLog{.generation = 1, .root = ""});
}

void SetCommonEpoch(metadata::Image& image, const TopicId& topic, LeaderEpoch epoch) {
  const metadata::Image saved = image;
  saved.ForEachPartition(topic, [&](const PartitionId&, const metadata::Partition& partition) {
    epoch = std::max(epoch, partition.leader_epoch);
  });
  saved.ForEachPartition(topic, [&](const PartitionId& id, metadata::Partition partition) {
    partition.leader_epoch = epoch;
    image.partitions.Set(id, std::move(partition));
  });
}

host::Task<Result<void>> RaiseEpochs(host::Host host, metadata::Image& image,
                                     std::vector<TopicId>& unlisted) {
  while (!unlisted.empty()) {
    const TopicId topic = unlisted.back();
    unlisted.pop_back();
    LeaderEpoch latest = kNoLeaderEpoch;
    const std::string folder = TopicFolder(image.bucket.origin, topic);
    for (ListingPages pages(*host.objects, {.prefix = folder}); pages.has_more();) {
      const auto page = co_await pages.Next();
      if (!page) co_return std::unexpected(page.error());
      for (const host::ListedObject& object : page->objects) {
        const auto key = ParseKey(object.key);
        if (!key || !key->base) continue;
        latest = std::max(latest, key->id.serial.epoch);
        EnsureRemoteLog(image, key->keys.partition);
      }
    }
    if (latest != kNoLeaderEpoch) EnsureRemoteLog(image, {topic, PartitionIndex(0)});
    SetCommonEpoch(image, topic, latest);
  }
  co_return Result<void>();
}

}  // namespace

host::Task<Result<void>> SkipLaterEpochs(host::Host host, Backup& backup) {
  // A topic may have been tiered, or got more partitions, only after the backup.
  std::vector<TopicId> unlisted;
  for (const auto& [id, topic] : backup.image.topics) unlisted.push_back(id);
  std::vector<host::Task<Result<void>>> workers;
  while (workers.size() < kConcurrentListings) {
    workers.push_back(RaiseEpochs(host, backup.image, unlisted));
  }
  for (const auto awaited = co_await host::All(std::move(workers));
       const Result<void>& raised : awaited) {
    if (!raised) co_return std::unexpected(raised.error().While("listing the topics' objects"));
  }
  co_return Result<void>();
}

}  // namespace weir::tier

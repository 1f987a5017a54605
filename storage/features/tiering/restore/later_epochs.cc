// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/restore/later_epochs.h"

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "storage/features/tiering/core/keys.h"
#include "storage/features/tiering/objects/unlisted_objects.h"

namespace weir::tier {
namespace {

constexpr size_t kConcurrentListings = 16;

host::Task<Result<void>> RaiseEpochs(host::Host host, metadata::Image& image,
                                     std::vector<PartitionId>& unlisted) {
  while (!unlisted.empty()) {
    const PartitionKeys keys{image.bucket.origin, unlisted.back()};
    unlisted.pop_back();
    const auto objects = co_await ListDataObjects(host, keys, Root(), std::nullopt);
    if (!objects) co_return std::unexpected(objects.error());
    if (objects->empty()) continue;
    metadata::Partition partition = *image.partitions.Find(keys.partition);
    partition.leader_epoch = std::max(partition.leader_epoch, objects->front().id.serial.epoch);
    image.partitions.Set(keys.partition, std::move(partition));
    if (!image.remote_logs.Contains(keys.partition)) {
      image.remote_logs.Set(keys.partition, metadata::RemoteLog{.generation = 1, .root = ""});
    }
  }
  co_return Result<void>();
}

}  // namespace

host::Task<Result<void>> SkipLaterEpochs(host::Host host, Backup& backup) {
  // A topic may have been tiered only after the backup.
  std::vector<PartitionId> unlisted;
  for (const auto& [id, partition] : backup.image.partitions) unlisted.push_back(id);
  std::vector<host::Task<Result<void>>> workers;
  while (workers.size() < kConcurrentListings) {
    workers.push_back(RaiseEpochs(host, backup.image, unlisted));
  }
  for (const Result<void>& raised : co_await host::All(std::move(workers))) {
    if (!raised) co_return std::unexpected(raised.error().While("listing the topics' objects"));
  }
  co_return Result<void>();
}

}  // namespace weir::tier

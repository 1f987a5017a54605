// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/replicas/folder_contents.h"

#include <algorithm>
#include <utility>

#include "storage/broker/replicas/partitions.h"

namespace weir::broker {

void FolderContents::Add(FolderContents part) {
  id = part.id;
  path = std::move(part.path);
  has_failed = has_failed || part.has_failed;
  if (part.room != RoomLeft()) room = part.room;
  replicas.insert(replicas.end(), part.replicas.begin(), part.replicas.end());
  std::ranges::sort(replicas, {}, &ReplicaSize::id);
  if (has_failed) replicas.clear();
}

FolderContents ContentsOf(const Directory& directory, const Partitions& partitions) {
  FolderContents contents{.id = directory.id(),
                          .path = directory.path(),
                          .has_failed = !directory.works(),
                          .room = directory.is_owner() ? directory.room() : RoomLeft()};
  if (contents.has_failed) return contents;
  partitions.ForEachIn(directory, [&](const partition::Partition& partition) {
    if (!partition.is_open()) return;
    const log::Log& log = *partition.log();
    contents.replicas.push_back(
        {.id = partition.id(),
         .bytes = log.bytes(),
         .lag = std::max<int64_t>(0, partition.high_watermark().value() - log.end().value())});
  });
  return contents;
}

}  // namespace weir::broker

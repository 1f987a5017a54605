// SPDX-License-Identifier: Apache-2.0
// A data folder and what lies there, for those who look after disks. A value.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "storage/broker/directories/directory.h"

namespace weir::broker {

class Partitions;

struct ReplicaSize {
  PartitionId id;
  // Of its records.
  uint64_t bytes = 0;
  // So many committed records it does not have yet, as far as it knows.
  int64_t lag = 0;
  // A copy that will replace the replica in another directory. Its lag is behind that replica.
  bool is_future = false;
  bool operator==(const ReplicaSize&) const = default;
};

struct FolderContents {
  DirectoryId id;
  std::string path;
  // Nothing is written there any more, and the rest is not known.
  bool has_failed = false;
  // As the directory's owner measured it last.
  RoomLeft room;
  // Those that are open.
  std::vector<ReplicaSize> replicas;

  // Adds what another shard has in the same directory.
  void Add(FolderContents part);
};

// What one shard has there.
FolderContents ContentsOf(const Directory& directory, const Partitions& partitions);

}  // namespace weir::broker

// SPDX-License-Identifier: Apache-2.0
// Manifests, indexes and blocks of records, read from the bucket through the shard's cache. Nothing
// is returned or cached before its checksum has been verified on a worker thread. One strand; no
// callback comes within a call.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>

#include "common/host/host.h"
#include "common/host/object_store.h"
#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/objects/manifest_cursor.h"
#include "storage/features/tiering/read/remote_cache.h"
#include "storage/features/tiering/status/status.h"

namespace weir::tier {

using LoadedIndex = Result<std::shared_ptr<const ObjectIndex>>;

// A data object with its index.
struct IndexedObject {
  ManifestEntry entry;
  std::shared_ptr<const ObjectIndex> index = nullptr;

  // Later blocks have the batches from this offset on.
  Offset EndOfBlock(size_t block) const {
    return block + 1 < index->blocks.size() ? index->blocks[block + 1].first : entry.end;
  }
};

struct CachedBlock {
  // Whole batches, whose headers can be parsed.
  Bytes batches;
  CacheKey key;
  // No later block was downloaded with it.
  bool is_last = false;
  // Keeps `batches` counted against the budget.
  RemoteCache::Value hold;
};

class CachedObjects {
 public:
  using BlockDone = Callback<void(Result<CachedBlock>)>;

  // `host` has an object store, and `status` outlives this.
  CachedObjects(host::Host host, int64_t budget_bytes, Status& status);

  // `start` and `end` are the offsets of the remote log, for the report if a manifest is damaged.
  void LoadManifest(const PartitionKeys& keys, const ObjectId& id, Offset start, Offset end,
                    Callback<void(LoadedManifest)> done);
  void LoadIndex(const PartitionKeys& keys, const ManifestEntry& object,
                 Callback<void(LoadedIndex)> done);

  std::optional<CachedBlock> FindBlock(const PartitionKeys& keys, const IndexedObject& object,
                                       size_t block) const;
  bool ContainsBlock(const PartitionKeys& keys, const IndexedObject& object, size_t block) const;
  // As RemoteCache::LoadRecords.
  void LoadBlock(const PartitionKeys& keys, const IndexedObject& object, size_t block,
                 Instant waiting_since, BlockDone done);
  // As RemoteCache::Prefetch, with one GET. ContainsBlock is false for each of the blocks.
  bool PrefetchBlocks(const PartitionKeys& keys, const IndexedObject& object, size_t first,
                      size_t count, BlockDone done);
  // The same for all blocks and the index. The cache contains no part of the object.
  bool PrefetchObject(const PartitionKeys& keys, const ManifestEntry& object,
                      Callback<void(LoadedIndex)> done);

  RemoteCache& cache() { return cache_; }
  ReadCounts& counts(const TopicId& topic) { return status_.reads[topic]; }

 private:
  using Downloaded = Result<RemoteCache::Downloaded>;
  // A part of an object, and the records that cannot be read without it.
  struct Part {
    std::string key;
    std::optional<host::ByteRange> range;
    PartitionId partition;
    Offset start;
    Offset end;
  };

  RemoteCache::Request BlocksRequest(const PartitionKeys& keys, const IndexedObject& object,
                                     size_t first, size_t count, BlockDone done);
  void LoadIndex(const PartitionKeys& keys, const ManifestEntry& object,
                 RemoteCache::Download download, Callback<void(LoadedIndex)> done);
  // `decode` runs on a worker thread.
  RemoteCache::Download DownloadOf(Part part, Callback<Downloaded(Bytes)> decode);
  Downloaded Report(const Part& part, Downloaded downloaded);

  const host::Host host_;
  Status& status_;
  RemoteCache cache_;
  // The keys and positions whose last download found them missing or damaged.
  std::set<std::pair<std::string, uint64_t>> suspects_;
  Lifetime lifetime_;
};

}  // namespace weir::tier

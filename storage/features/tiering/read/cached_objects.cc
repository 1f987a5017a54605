// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/read/cached_objects.h"

#include <glog/logging.h>

#include <vector>

#include "common/base/planted_bug.h"
#include "common/records/batch.h"
#include "storage/partition/words.h"

namespace weir::tier {
namespace {

// The size of a manifest is unknown until it arrives.
constexpr uint64_t kManifestBytesGuess = 4 << 10;
// What an entry takes beyond its content, in the cache's maps and in the allocator.
constexpr size_t kEntryOverheadBytes = 512;
constexpr size_t kSuspectsMax = 256;

// Consecutive blocks of one object.
struct Chunk {
  uint64_t position = 0;
  Bytes content;
  // If it was downloaded with them.
  std::optional<ObjectIndex> index = std::nullopt;
};

template <class T>
RemoteCache::Downloaded Cached(T value, size_t bytes) {
  return {std::make_shared<const T>(std::move(value)),
          static_cast<int64_t>(bytes + kEntryOverheadBytes)};
}

template <class T>
size_t MemoryOf(const std::vector<T>& values) {
  return values.capacity() * sizeof(T);
}

size_t MemoryOf(const ObjectIndex& index) {
  return MemoryOf(index.blocks) + MemoryOf(index.aborted) + MemoryOf(index.epochs.runs());
}

template <class T>
RemoteCache::Done Typed(Callback<void(Result<std::shared_ptr<const T>>)> done) {
  return [done = std::move(done)](Result<RemoteCache::Value> value) mutable {
    if (!value) return done(std::unexpected(std::move(value.error())));
    done(std::static_pointer_cast<const T>(std::move(*value)));
  };
}

Result<void> VerifyBatches(const Block& block, const Bytes& content) {
  if (auto intact = block.Verify(content.view());
      !intact && !PLANTED_BUG("tier: downloaded records are not verified")) {
    return intact;
  }
  for (records::BatchRun run(content, records::BatchRun::Check::kHeaders);;) {
    const auto batch = run.Next();
    if (!batch) return Fail(Error::Kind::kCorrupt, batch.error().message);
    if (!*batch) return {};
  }
}

Result<void> VerifySize(const host::ByteRange& range, const Bytes& content) {
  if (content.size() == range.size) return {};
  return Fail(Error::Kind::kCorrupt, "the bucket sent " + std::to_string(content.size()) +
                                         " bytes from position " + std::to_string(range.position) +
                                         " instead of " + std::to_string(range.size));
}

Result<void> VerifyBlocks(std::span<const Block> blocks, const Bytes& content) {
  for (const Block& block : blocks) {
    const uint64_t from = block.position - blocks.front().position;
    RETURN_IF_ERROR(VerifyBatches(block, content.Slice(from, block.bytes)));
  }
  return {};
}

host::ByteRange RangeOf(std::span<const Block> blocks) {
  const uint64_t first = blocks.front().position;
  return {first, blocks.back().position + blocks.back().bytes - first};
}

host::ByteRange BlocksAndIndexOf(const ManifestEntry& object) {
  return {0, static_cast<uint64_t>(object.bytes) + object.index_bytes};
}

Result<RemoteCache::Downloaded> DecodeChunk(std::span<const Block> blocks, const Bytes& content) {
  auto intact = VerifySize(RangeOf(blocks), content);
  if (intact) intact = VerifyBlocks(blocks, content);
  if (!intact) return std::unexpected(intact.error());
  return Cached(Chunk{blocks.front().position, content}, content.size());
}

Result<RemoteCache::Downloaded> DecodeBlocksAndIndex(const ManifestEntry& object,
                                                     const Bytes& content) {
  auto intact = VerifySize(BlocksAndIndexOf(object), content);
  if (!intact) return std::unexpected(intact.error());
  const auto batch_bytes = static_cast<size_t>(object.bytes);
  auto index = DecodeIndex(object, content.view().substr(batch_bytes));
  if (!index) return std::unexpected(index.error());
  intact = VerifyBlocks(index->blocks, content);
  if (!intact) return std::unexpected(intact.error());
  const size_t bytes = content.size() + MemoryOf(*index);
  return Cached(Chunk{0, content.Slice(0, batch_bytes), std::move(*index)}, bytes);
}

CacheKey BlockKey(const PartitionKeys& keys, const IndexedObject& object, size_t block) {
  return {keys.partition, object.entry.id, CacheKey::Content::kRecords,
          object.index->blocks[block].position};
}

CachedBlock BlockIn(RemoteCache::Value value, const CacheKey& key, uint32_t bytes) {
  const auto& chunk = *static_cast<const Chunk*>(value.get());
  const uint64_t from = key.position - chunk.position;
  return {.batches = chunk.content.Slice(from, bytes),
          .key = key,
          .is_last = from + bytes == chunk.content.size(),
          .hold = std::move(value)};
}

}  // namespace

CachedObjects::CachedObjects(host::Host host, int64_t budget_bytes, Status& status)
    : host_(host), status_(status), cache_(host, budget_bytes, &status.cache_bytes) {}

void CachedObjects::LoadManifest(const PartitionKeys& keys, const ObjectId& id, Offset start,
                                 Offset end, Callback<void(LoadedManifest)> done) {
  auto decode = [](const Bytes& content) -> Downloaded {
    auto manifest = DecodeManifest(content.view());
    if (!manifest) return std::unexpected(manifest.error());
    const size_t bytes = MemoryOf(manifest->entries);
    return Cached(std::move(*manifest), bytes);
  };
  Part part{keys.ManifestKey(id), std::nullopt, keys.partition, start, end};
  cache_.LoadMetadata({.key = {keys.partition, id, CacheKey::Content::kManifest},
                       .size = kManifestBytesGuess,
                       .download = DownloadOf(std::move(part), decode),
                       .done = Typed<Manifest>(std::move(done))});
}

void CachedObjects::LoadIndex(const PartitionKeys& keys, const ManifestEntry& object,
                              Callback<void(LoadedIndex)> done) {
  auto decode = [object](const Bytes& content) -> Downloaded {
    auto index = DecodeIndex(object, content.view());
    if (!index) return std::unexpected(index.error());
    const size_t bytes = MemoryOf(*index);
    return Cached(std::move(*index), bytes);
  };
  const host::ByteRange range{static_cast<uint64_t>(object.bytes), object.index_bytes};
  Part part{KeyOf(keys, object), range, keys.partition, object.base, object.end};
  LoadIndex(keys, object, DownloadOf(std::move(part), decode), std::move(done));
}

void CachedObjects::LoadIndex(const PartitionKeys& keys, const ManifestEntry& object,
                              RemoteCache::Download download, Callback<void(LoadedIndex)> done) {
  cache_.LoadMetadata({.key = {keys.partition, object.id, CacheKey::Content::kIndex},
                       .size = object.index_bytes,
                       .download = std::move(download),
                       .done = Typed<ObjectIndex>(std::move(done))});
}

std::optional<CachedBlock> CachedObjects::FindBlock(const PartitionKeys& keys,
                                                    const IndexedObject& object,
                                                    size_t block) const {
  const CacheKey key = BlockKey(keys, object, block);
  RemoteCache::Value value = cache_.Find(key);
  if (!value) return std::nullopt;
  return BlockIn(std::move(value), key, object.index->blocks[block].bytes);
}

bool CachedObjects::ContainsBlock(const PartitionKeys& keys, const IndexedObject& object,
                                  size_t block) const {
  return cache_.Contains(BlockKey(keys, object, block));
}

void CachedObjects::LoadBlock(const PartitionKeys& keys, const IndexedObject& object, size_t block,
                              Instant waiting_since, BlockDone done) {
  cache_.LoadRecords(BlocksRequest(keys, object, block, 1, std::move(done)), waiting_since);
}

bool CachedObjects::PrefetchBlocks(const PartitionKeys& keys, const IndexedObject& object,
                                   size_t first, size_t count, BlockDone done) {
  return cache_.Prefetch(BlocksRequest(keys, object, first, count, std::move(done)));
}

bool CachedObjects::PrefetchObject(const PartitionKeys& keys, const ManifestEntry& object,
                                   Callback<void(LoadedIndex)> done) {
  // The index gets an entry of its own, so that its users do not keep the blocks in memory.
  auto loaded = [this, keys, object,
                 done = std::move(done)](Result<RemoteCache::Value> value) mutable {
    if (!value) return done(std::unexpected(std::move(value.error())));
    const ObjectIndex& index = *static_cast<const Chunk*>(value->get())->index;
    auto copy = [this, cached = Cached(index, MemoryOf(index))](Callback<void(Downloaded)> copied) {
      partition::AnswerLater<Downloaded>(host_.strand, std::move(copied), cached);
    };
    LoadIndex(keys, object, std::move(copy), std::move(done));
  };
  Part part{KeyOf(keys, object), BlocksAndIndexOf(object), keys.partition, object.base, object.end};
  auto decode = [object](const Bytes& content) { return DecodeBlocksAndIndex(object, content); };
  return cache_.Prefetch({.key = {keys.partition, object.id, CacheKey::Content::kRecords},
                          .size = static_cast<uint64_t>(object.bytes),
                          .download = DownloadOf(std::move(part), decode),
                          .done = std::move(loaded)});
}

RemoteCache::Request CachedObjects::BlocksRequest(const PartitionKeys& keys,
                                                  const IndexedObject& object, size_t first,
                                                  size_t count, BlockDone done) {
  const auto span = std::span(object.index->blocks).subspan(first, count);
  // The worker gets a copy, because the index must be released on the strand.
  std::vector<Block> blocks(span.begin(), span.end());
  const CacheKey key = BlockKey(keys, object, first);
  const host::ByteRange range = RangeOf(span);
  Part part{KeyOf(keys, object.entry), range, keys.partition, span.front().first,
            object.EndOfBlock(first + count - 1)};
  auto decode = [blocks = std::move(blocks)](const Bytes& content) {
    return DecodeChunk(blocks, content);
  };
  auto loaded = [key, bytes = span.front().bytes,
                 done = std::move(done)](Result<RemoteCache::Value> value) mutable {
    if (!value) return done(std::unexpected(std::move(value.error())));
    done(BlockIn(std::move(*value), key, bytes));
  };
  return {.key = key,
          .size = range.size,
          .download = DownloadOf(std::move(part), std::move(decode)),
          .done = std::move(loaded)};
}

RemoteCache::Download CachedObjects::DownloadOf(Part part, Callback<Downloaded(Bytes)> decode) {
  return [this, part = std::move(part),
          decode = std::move(decode)](Callback<void(Downloaded)> done) mutable {
    auto decoded = std::make_shared<Downloaded>();
    auto finish = lifetime_.Bind([this, part, decoded, done = std::move(done)]() mutable {
      done(Report(part, std::move(*decoded)));
    });
    auto received = [this, key = part.key, decoded, decode = std::move(decode),
                     finish = std::move(finish)](Result<Bytes> content) mutable {
      if (!content) {
        *decoded = std::unexpected(std::move(content.error()));
        return finish();
      }
      auto job = [key, decoded, decode = std::move(decode), bytes = std::move(*content)]() mutable {
        *decoded = decode(std::move(bytes));
        // The store's own errors name the key already.
        if (!*decoded) *decoded = std::unexpected(decoded->error().While("reading " + key));
      };
      host_.work.Run(std::move(job), std::move(finish));
    };
    host_.objects->Get(part.key, part.range, lifetime_.Bind(std::move(received)));
  };
}

// One failure proves nothing: the response may have been damaged on its way, or the root outdated.
CachedObjects::Downloaded CachedObjects::Report(const Part& part, Downloaded downloaded) {
  std::pair place(part.key, part.range ? part.range->position : 0);
  if (downloaded) {
    if (suspects_.erase(place) > 0) status_.damaged.erase(part.key);
    return downloaded;
  }
  const Error& error = downloaded.error();
  if (!host::IsDamage(error)) return std::unexpected(error);
  if (suspects_.contains(place)) {
    LOG_EVERY_T(ERROR, 10) << "offsets " << part.start << " to " << part.end << " of "
                           << part.partition << " cannot be served: " << error;
    status_.AddDamaged(part.key, {part.partition, part.start, part.end, error});
  } else {
    if (suspects_.size() == kSuspectsMax) suspects_.erase(suspects_.begin());
    suspects_.insert(std::move(place));
  }
  return std::unexpected(error);
}

}  // namespace weir::tier

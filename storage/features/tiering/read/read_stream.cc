// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/read/read_stream.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/host/sleep.h"
#include "common/records/batch.h"

namespace weir::tier {
namespace {

// Bounds the time that one read takes on the strand.
constexpr size_t kReadBytesMax = 8 << 20;
// A window is downloaded with at least this many requests in parallel.
constexpr int64_t kPrefetchesPerWindow = 4;
constexpr size_t kObjectsAheadMax = 32;
// Some clients repeat a failed fetch at once. They wait this long for the next attempt.
constexpr Duration kPauseAfterFailure = std::chrono::milliseconds(250);

// Bytes [begin, end) of a block.
struct BatchSpan {
  size_t begin = 0;
  size_t end = 0;
  Offset end_offset;
};

// The batches that end above `from` and begin below `limit`, within `max_bytes` or else just one.
BatchSpan SelectBatches(std::string_view block, Offset from, Offset limit, size_t max_bytes) {
  BatchSpan span{.end_offset = from};
  while (span.end < block.size()) {
    const auto header = records::ParseHeader(block.substr(span.end));
    CHECK(header) << header.error();
    const size_t end = span.end + header->size();
    const bool is_empty = span.begin == span.end;
    if (is_empty && header->end_offset() <= from) {
      span.begin = end;
    } else if (header->base_offset >= limit || (!is_empty && end - span.begin > max_bytes)) {
      break;
    } else {
      span.end_offset = header->end_offset();
    }
    span.end = end;
  }
  return span;
}

}  // namespace

ReadStream::ReadStream(const RemoteView& view, ReadAheadBudget& budget, Offset from,
                       std::function<void()> changed)
    : view_(view),
      changed_(std::move(changed)),
      from_(from),
      next_(from),
      cursor_(from),
      window_(budget) {}

bool ReadStream::Prepare(Offset from) {
  CHECK(Serves(from));
  used_at_ = view_.host.clock.Now();
  if (from != from_) Seek(from);
  if (Advance()) return true;
  is_waiting_ = true;
  ReadAhead();
  return false;
}

void ReadStream::Seek(Offset from) {
  from_ = from;
  cursor_ = std::max(cursor_, from);
  if (from != next_) return;
  cursor_ = std::max(cursor_, passed_.end);
  window_.Advance(passed_.block_count, passed_.bytes, used_at_);
  passed_ = {};
}

// Moves the cursor to the next batch. False if a download must end first.
bool ReadStream::Advance() {
  if (failure_) return true;
  if (!is_blocked_ && view_.host.clock.Now() < paused_until_) Pause();
  if (is_blocked_) return false;
  if (!view_.root) {
    failure_ = view_.root.error();
    return true;
  }
  while (true) {
    while (!objects_.empty() && objects_.front().entry.end <= cursor_) objects_.pop_front();
    if (objects_.empty()) {
      if (std::max(cursor_, listed_end_) >= view_.log->end) return true;
      List(window_.bytes() > 0 ? kObjectsAheadMax : 1);
      return false;
    }
    Object& object = objects_.front();
    if (!object.index) {
      if (object.is_loading_blocks) CountMiss();
      LoadIndex(object);
      return false;
    }
    const size_t block = object.index->BlockOf(cursor_);
    const auto cached = view_.objects.FindBlock(view_.keys, object, block);
    if (!cached) {
      LoadBlock(object, block);
      return false;
    }
    const std::string_view batches = cached->batches.view();
    if (SelectBatches(batches, cursor_, Offset::Max(), 0).begin < batches.size()) {
      view_.objects.cache().MarkAboutToBeRead(cached->key);
      return true;
    }
    if (PLANTED_BUG("tier: a fetch in a gap finds nothing")) return false;
    if (cached->is_last) view_.objects.cache().MarkRead(cached->key);
    cursor_ = object.EndOfBlock(block);
  }
}

void ReadStream::Continue() {
  if (is_waiting_ && Advance()) {
    is_waiting_ = false;
    used_at_ = view_.host.clock.Now();
    changed_();
  }
  ReadAhead();
}

// A failure of read-ahead only ends it: the reader meets the problem when it gets there.
void ReadStream::Failed(const Error& error, bool is_awaited) {
  window_.Close();
  if (!is_awaited || !is_waiting_) return Continue();
  // A second attempt, with the current root, may succeed.
  if (host::IsDamage(error) && !std::exchange(has_retried_, true)) return Relist();
  failure_ = error;
  Continue();
}

void ReadStream::Pause() {
  is_blocked_ = true;
  view_.host.strand.RunAt(paused_until_, pending_->Bind([this] {
    is_blocked_ = false;
    Continue();
  }));
}

void ReadStream::Relist() {
  pending_.emplace();
  objects_.clear();
  listed_end_ = cursor_;
  is_listing_ = is_blocked_ = false;
  Continue();
}

void ReadStream::List(size_t count) {
  if (std::exchange(is_listing_, true)) return;
  auto listed = [this](Result<Listing> listing) {
    is_listing_ = false;
    if (!listing) return Failed(listing.error(), objects_.empty());
    for (const ManifestEntry& entry : listing->objects) objects_.push_back({{entry}});
    listed_end_ = listing->end;
    Continue();
  };
  host::Spawn<Result<Listing>>(ListFrom(std::max(cursor_, listed_end_), count), listed);
}

host::Task<Result<ReadStream::Listing>> ReadStream::ListFrom(Offset from, size_t count) {
  Listing listing{.end = view_.log->end};
  // Compaction can leave objects without batches.
  const auto filter = [from](const auto& entry) { return entry.end > from && entry.bytes > 0; };
  ManifestCursor cursor = view_.Cursor(filter, *pending_);
  // Without a manifest, the cursor would not suspend.
  if (!view_.root->manifest) {
    co_await host::Yield(view_.host.strand, &*pending_);
  }
  while (listing.objects.size() < count) {
    const auto object = co_await cursor.NextObject();
    if (!object && listing.objects.empty()) co_return std::unexpected(object.error());
    if (!object) break;
    if (!*object) co_return listing;
    listing.objects.push_back(**object);
  }
  listing.end = listing.objects.back().end;
  co_return listing;
}

void ReadStream::LoadIndex(Object& object) {
  if (std::exchange(object.is_loading_index, true)) return;
  view_.objects.LoadIndex(view_.keys, object.entry, OnIndex(object.entry.id));
}

Callback<void(LoadedIndex)> ReadStream::OnIndex(const ObjectId& id) {
  return pending_->Bind([this, id](LoadedIndex index) {
    const auto found =
        std::ranges::find(objects_, id, [](const Object& each) { return each.entry.id; });
    if (found == objects_.end()) return Continue();
    found->is_loading_index = false;
    // A damaged block must not fail a read of those before it.
    const bool had_blocks = std::exchange(found->is_loading_blocks, false);
    if (!index) return Failed(index.error(), found == objects_.begin() && !had_blocks);
    found->index = std::move(*index);
    Continue();
  });
}

void ReadStream::CountMiss() {
  if (missed_at_) return;
  missed_at_ = view_.host.clock.Now();
  ++view_.objects.counts(view_.keys.partition.topic).cache_misses;
}

void ReadStream::LoadBlock(const Object& object, size_t block) {
  is_blocked_ = true;
  CountMiss();
  auto loaded = [this](const Result<CachedBlock>& cached) {
    is_blocked_ = false;
    if (cached) return Continue();
    if (cached.error().kind != Error::Kind::kInUse) return Failed(cached.error(), true);
    // It queues again only if the reader is still there.
    is_waiting_ = false;
    used_at_ = view_.host.clock.Now();
    changed_();
  };
  view_.objects.LoadBlock(view_.keys, object, block, *missed_at_, pending_->Bind(loaded));
}

Result<partition::RemoteBatches> ReadStream::Read(Offset limit, size_t max_bytes) {
  has_retried_ = false;
  if (failure_) {
    missed_at_.reset();
    paused_until_ = view_.host.clock.Now() + kPauseAfterFailure;
    return std::unexpected(*std::exchange(failure_, std::nullopt));
  }
  partition::RemoteBatches read{.batches = {{}, cursor_}};
  passed_ = {};
  for (const Object& object : objects_) {
    if (!object.index) break;
    const Offset begin = read.batches.end;
    const bool has_finished =
        ReadObject(object, limit, std::min(max_bytes, kReadBytesMax), read.batches);
    for (const log::AbortedTransaction& aborted : object.index->aborted) {
      if (read.batches.end > begin && aborted.Overlaps(begin, read.batches.end))
        read.aborted.push_back(aborted);
    }
    // A client drops an aborted producer's records until the marker or the end of the response. A
    // marker beyond this object may have been lost since, in an unclean election.
    const bool has_open_abort =
        !read.aborted.empty() && read.aborted.back().marker >= object.entry.end;
    if (!has_finished || has_open_abort) break;
  }
  if (read.batches.records.empty()) read.batches.end = std::min(limit, view_.log->end);
  next_ = std::max(from_, read.batches.end);
  ReadAhead();
  return read;
}

// Adds the object's batches from `read.end` on. True if it has reached the object's end.
bool ReadStream::ReadObject(const Object& object, Offset limit, size_t max_bytes,
                            log::Batches& read) {
  RemoteCache& cache = view_.objects.cache();
  const std::vector<Block>& blocks = object.index->blocks;
  for (size_t block = object.index->BlockOf(read.end); block < blocks.size(); ++block) {
    const auto cached = view_.objects.FindBlock(view_.keys, object, block);
    if (!cached) return false;
    const size_t left = max_bytes - std::min(max_bytes, SizeOf(read.records));
    const BatchSpan span = SelectBatches(cached->batches.view(), read.end, limit, left);
    const size_t size = span.end - span.begin;
    if (size > left && !read.records.empty()) return false;
    if (size > 0) {
      read.records.push_back(cache.Lend(cached->key, cached->batches.Slice(span.begin, size)));
      read.end = span.end_offset;
      if (!std::exchange(missed_at_, std::nullopt)) {
        ++view_.objects.counts(view_.keys.partition.topic).cache_hits;
      }
    }
    const bool has_finished = span.end == cached->batches.size();
    if (has_finished && cached->is_last) {
      cache.MarkRead(cached->key);
    } else {
      cache.MarkPartlyRead(cached->key);
    }
    if (!has_finished) return false;
    passed_ = {passed_.block_count + 1, passed_.bytes + blocks[block].bytes,
               object.EndOfBlock(block)};
  }
  return true;
}

void ReadStream::ReadAhead() {
  const int64_t window = window_.bytes();
  if (window == 0 || failure_ || !view_.root) return;
  const Offset from = std::max({cursor_, next_, passed_.end});
  int64_t ahead = 0;
  bool is_window_full = false;
  // Indexes are loaded further ahead, so that they are there when the window reaches their objects.
  int64_t indexed = 0;
  for (Object& object : objects_) {
    if (object.entry.end <= from) continue;
    if (indexed > window) return;
    if (object.entry.base > from) indexed += object.entry.bytes;
    if (FitsOneRequest(object, window)) {
      is_window_full = is_window_full || !PrefetchObject(object, window, ahead);
      continue;
    }
    if (!object.index) LoadIndex(object);
    is_window_full = is_window_full || !object.index || !PrefetchBlocks(object, window, ahead);
  }
  if (objects_.size() <= kObjectsAheadMax / 2 && std::max(cursor_, listed_end_) < view_.log->end) {
    List(kObjectsAheadMax - objects_.size());
  }
}

// Stores charge for each request, so an index is not requested apart from its blocks without need.
bool ReadStream::FitsOneRequest(const Object& object, int64_t window) const {
  if (object.index || object.is_loading_index) return object.is_loading_blocks;
  return object.entry.bytes <= window / kPrefetchesPerWindow &&
         !view_.objects.cache().ContainsPartOf(view_.keys.partition, object.entry.id);
}

bool ReadStream::PrefetchObject(Object& object, int64_t window, int64_t& ahead) {
  ahead += object.entry.bytes;
  if (!object.is_loading_blocks && ahead <= window) {
    object.is_loading_index = object.is_loading_blocks =
        view_.objects.PrefetchObject(view_.keys, object.entry, OnIndex(object.entry.id));
  }
  return object.is_loading_blocks;
}

// Requests the object's blocks until `ahead` reaches the window. True if it has all of them.
bool ReadStream::PrefetchBlocks(const Object& object, int64_t window, int64_t& ahead) {
  const int64_t request_bytes = window / kPrefetchesPerWindow;
  const std::vector<Block>& blocks = object.index->blocks;
  const auto is_absent = [&](size_t block) {
    return !view_.objects.ContainsBlock(view_.keys, object, block);
  };
  auto done = [this](const Result<CachedBlock>& cached) {
    if (!cached) window_.Close();
  };
  size_t first = object.index->BlockOf(std::max({cursor_, next_, passed_.end}));
  while (first < blocks.size()) {
    const bool is_wanted = is_absent(first);
    int64_t bytes = blocks[first].bytes;
    size_t end = first + 1;
    while (is_wanted && end < blocks.size() && bytes + blocks[end].bytes <= request_bytes &&
           is_absent(end)) {
      bytes += blocks[end++].bytes;
    }
    ahead += bytes;
    if (ahead > window) return false;
    if (is_wanted && !view_.objects.PrefetchBlocks(view_.keys, object, first, end - first,
                                                   pending_->Bind(done))) {
      return false;
    }
    first = end;
  }
  return true;
}

}  // namespace weir::tier

// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/read/remote_search.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "common/host/sleep.h"
#include "common/records/batch.h"
#include "storage/log/batch_time.h"

namespace weir::tier {
namespace {

RemoteSearch::Timed FindTimeInBatches(const Bytes& batches, WallTime at, Offset from) {
  records::BatchRun run(batches, records::BatchRun::Check::kHeaders);
  while (const auto batch = run.Next().value_or(std::nullopt)) {
    if (batch->header.max_timestamp < at || batch->header.end_offset() <= from) continue;
    const auto found = log::FindInBatch(batch->bytes, at, from);
    if (!found) return Fail(Error::Kind::kCorrupt, found.error().message);
    if (*found) return *found;
  }
  return std::nullopt;
}

}  // namespace

template <class T, class Start>
auto RemoteSearch::Await(Start start) {
  return host::Await<T>([this, start = std::move(start)](auto done) mutable {
    start(lifetime_.Bind(std::move(done)));
  });
}

template <class T, class Attempt>
host::Task<T> RemoteSearch::Retried(Attempt attempt) {
  co_await host::Yield(view_.host.strand, &lifetime_);
  T result = co_await attempt();
  if (result || !host::IsDamage(result.error())) co_return result;
  co_return co_await attempt();
}

host::Task<RemoteSearch::Timed> RemoteSearch::OffsetForTime(WallTime at) {
  return Retried<Timed>(
      [this, at] { return at == log::kLargestTime ? FindLargestTime() : FindTime(at); });
}

host::Task<Result<Offset>> RemoteSearch::SkipByTime(WallTime at, Offset from) {
  return Retried<Result<Offset>>([this, at, from] { return FindBlock(at, from); });
}

host::Task<RemoteSearch::EpochEnd> RemoteSearch::EndOf(LeaderEpoch epoch) {
  return Retried<EpochEnd>([this, epoch] { return FindEndOf(epoch); });
}

host::Task<Result<LeaderEpoch>> RemoteSearch::FirstEpoch() {
  const Offset start = view_.log->start;
  const auto object = co_await Retried<FoundObject>([this, start] { return FindIndexed(start); });
  if (!object) co_return std::unexpected(object.error());
  if (!*object || (*object)->index->epochs.runs().empty()) co_return kNoLeaderEpoch;
  const log::LeaderEpochs& epochs = (*object)->index->epochs;
  co_return epochs.EpochAt(start).value_or(epochs.runs().front().epoch);
}

// The record with the root's largest timestamp may be deleted. Bisection then finds the next one.
host::Task<RemoteSearch::Timed> RemoteSearch::FindLargestTime() {
  if (!view_.root) co_return std::unexpected(view_.root.error());
  std::optional<log::TimedOffset> largest;
  int64_t low = 0;
  int64_t high = view_.root->largest_timestamp.ms;
  for (int64_t at = high; low <= high; at = low + (high - low) / 2) {
    const Timed found = co_await FindTime(WallTime{at});
    if (!found) co_return found;
    if (!*found) {
      high = at - 1;
      continue;
    }
    largest = *found;
    if (largest->timestamp.ms >= high) break;
    low = largest->timestamp.ms + 1;
  }
  co_return largest;
}

host::Task<RemoteSearch::Timed> RemoteSearch::FindTime(WallTime at) {
  if (view_.root && view_.root->largest_timestamp < at) co_return std::nullopt;
  for (Offset from = view_.log->start;;) {
    const FoundObject next = co_await FindIndexed(from, at);
    if (!next) co_return std::unexpected(next.error());
    if (!*next) co_return std::nullopt;
    const IndexedObject& object = **next;
    for (size_t block = object.index->BlockOf(from); block < object.index->blocks.size(); ++block) {
      if (object.index->blocks[block].largest_timestamp < at) continue;
      const Timed found = co_await FindTimeInBlock(object, block, at);
      if (!found || *found) co_return found;
    }
    from = std::max(object.entry.end, view_.log->start);
  }
}

host::Task<RemoteSearch::Timed> RemoteSearch::FindTimeInBlock(IndexedObject object, size_t block,
                                                              WallTime at) {
  const Instant since = view_.host.clock.Now();
  const auto load = [&](auto done) {
    view_.objects.LoadBlock(view_.keys, object, block, since, std::move(done));
  };
  auto cached = co_await Await<Result<CachedBlock>>(load);
  while (!cached && cached.error().kind == Error::Kind::kInUse) {
    cached = co_await Await<Result<CachedBlock>>(load);
  }
  if (!cached) co_return std::unexpected(cached.error());
  RemoteCache& cache = view_.objects.cache();
  if (cache.Find(cached->key)) cache.MarkPartlyRead(cached->key);
  auto found = std::make_shared<Timed>();
  auto job = [found, batches = cached->batches, at, from = view_.log->start] {
    *found = FindTimeInBatches(batches, at, from);
  };
  co_await host::AwaitDone(
      [&](auto done) { view_.host.work.Run(std::move(job), lifetime_.Bind(std::move(done))); });
  co_return *found;
}

// Where the first block begins that has offsets from `from` on and a timestamp of `at` or later.
host::Task<Result<Offset>> RemoteSearch::FindBlock(WallTime at, Offset from) {
  while (true) {
    // What is uploaded during the search is not searched.
    const Offset end = std::max(from, view_.log->end);
    if (view_.root && view_.root->largest_timestamp < at) co_return end;
    const FoundObject next = co_await FindIndexed(from, at);
    if (!next) co_return std::unexpected(next.error());
    if (!*next) co_return end;
    const ObjectIndex& index = *(*next)->index;
    for (size_t block = index.BlockOf(from); block < index.blocks.size(); ++block) {
      const Block& each = index.blocks[block];
      if (each.largest_timestamp >= at) co_return std::max(from, each.first);
    }
    from = (*next)->entry.end;
  }
}

// Epochs rise with offsets, so it bisects the offsets and reads one index for each step.
host::Task<RemoteSearch::EpochEnd> RemoteSearch::FindEndOf(LeaderEpoch epoch) {
  std::optional<LeaderEpoch> latest;
  Offset end = view_.log->end;
  Offset low = view_.log->start;
  Offset high = end;
  while (low < high) {
    const Offset middle = low + (high - low) / 2;
    const FoundObject object = co_await FindIndexed(middle);
    if (!object) co_return std::unexpected(object.error());
    if (!*object || (*object)->index->epochs.runs().empty()) {
      high = middle;
      continue;
    }
    const log::LeaderEpochs& epochs = (*object)->index->epochs;
    if (const auto found = epochs.EndOf(epoch, Offset::Max())) {
      if (found->end != Offset::Max()) co_return found;
      latest = found->epoch;
      low = (*object)->entry.end;
    } else {
      end = epochs.runs().front().start;
      high = std::min(middle, (*object)->entry.base);
    }
  }
  if (!latest) co_return std::nullopt;
  co_return log::LeaderEpochs::EpochEnd{*latest, end};
}

host::Task<RemoteSearch::FoundObject> RemoteSearch::FindIndexed(Offset offset,
                                                                std::optional<WallTime> at) {
  if (!view_.root) co_return std::unexpected(view_.root.error());
  const auto filter = [offset, at](const ManifestEntry& entry) {
    return entry.end > offset && entry.bytes > 0 && (!at || entry.largest_timestamp >= *at);
  };
  ManifestCursor cursor = view_.Cursor(filter, lifetime_);
  const auto entry = co_await cursor.NextObject();
  if (!entry) co_return std::unexpected(entry.error());
  if (!*entry) co_return std::nullopt;
  auto index = co_await Await<LoadedIndex>(
      [&](auto done) { view_.objects.LoadIndex(view_.keys, **entry, std::move(done)); });
  if (!index) co_return std::unexpected(index.error());
  co_return IndexedObject{**entry, std::move(*index)};
}

}  // namespace weir::tier

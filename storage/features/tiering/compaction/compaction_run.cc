// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/compaction/compaction_run.h"

#include <algorithm>
#include <string>
#include <utility>

#include "common/base/planted_bug.h"
#include "storage/features/tiering/compaction/core/key_scan.h"
#include "storage/features/tiering/compaction/core/object_filter.h"
#include "storage/features/tiering/compaction/core/plan.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/objects/manifest_cursor.h"
#include "storage/features/tiering/tasks/object_requests.h"
#include "storage/features/tiering/tasks/verified_object.h"

namespace weir::tier {
namespace {

using NextObject = Result<std::optional<ManifestEntry>>;

// Damage seldom hits one object alone, and the next run may come after local retention. So all that
// this run has not read is verified too.
void ReportIfDamaged(const CompactionJob& job, Offset start, const Error& error) {
  const Offset end = job.remote().end;
  if (host::IsDamage(error) && start < end) job.report({job.keys.partition, start, end, error});
}

// Walks the objects that end above an offset. A long run outlives the manifest that it began with,
// so the walk continues in the current one if a page is gone.
class ObjectWalk {
 public:
  ObjectWalk(const CompactionJob& job, Offset from) : job_(job), position_(from) {}

  host::Task<NextObject> Next() {
    while (true) {
      const metadata::RemoteLog remote = job_.remote();
      const bool is_current = !cursor_ || generation_ == remote.generation;
      if (!cursor_) {
        const auto root = DecodeRoot(remote.root);
        if (!root) co_return std::unexpected(root.error());
        generation_ = remote.generation;
        cursor_.emplace(LoaderFor(job_.scope.store(), job_.keys), root->manifest,
                        EndsAbove(std::max(position_, remote.start)));
      }
      auto next = co_await cursor_->NextObject();
      if (next && *next) position_ = (*next)->end;
      if (next) co_return next;
      if (is_current || next.error().kind != Error::Kind::kNotFound) {
        ReportIfDamaged(job_, position_, next.error());
        co_return next;
      }
      cursor_.reset();
    }
  }

 private:
  const CompactionJob& job_;
  Offset position_;
  int64_t generation_ = 0;
  std::optional<ManifestCursor> cursor_;
};

// Lives in the frame of CompactRemoteLog.
class RemoteCompaction {
 public:
  explicit RemoteCompaction(CompactionJob job)
      : job_(std::move(job)),
        host_(job_.scope.host()),
        remote_(job_.remote()),
        tombstone_limit_(TombstoneLimit(remote_, job_.clean_everywhere)) {}

  host::Task<Result<CompactionReport>> Run();

 private:
  // Nothing if compaction is not due. Without dirty bytes if only tombstones are.
  host::Task<Result<std::optional<compaction::Cleanable>>> Plan();
  host::Task<Result<compaction::Cleanable>> FindCleanable(Root root);
  host::Task<Result<void>> MapKeys(KeyScan& scan, Offset end);
  host::Task<Result<void>> FilterObjects(ObjectFilter& filter, Offset end);
  host::Task<Result<DataObject>> Read(ManifestEntry entry);
  host::Task<Result<void>> Replace(Remainder remainder, Offset clean_end);
  auto Pay(uint64_t bytes) {
    return job_.scope.Sleep(job_.throttle.Take(bytes, host_.clock.Now()));
  }

  const CompactionJob job_;
  const host::Host host_;
  // At the start of the run.
  const metadata::RemoteLog remote_;
  const Offset tombstone_limit_;
  CompactionReport report_;
};

host::Task<Result<CompactionReport>> RemoteCompaction::Run() {
  const auto plan = co_await Plan();
  if (!plan) co_return std::unexpected(plan.error());
  if (!*plan) co_return report_;
  const compaction::Cleanable& cleanable = **plan;
  // No record takes fewer than eight bytes.
  const uint64_t enough = cleanable.dirty_bytes / 8 * compaction::OffsetMap::kSlotBytes;
  KeyScan scan(cleanable.first_dirty, std::min<uint64_t>(enough, job_.map_bytes),
               compaction::KeyHasher{host_.random.Next(), host_.random.Next()});
  auto done = co_await MapKeys(scan, cleanable.end);
  if (!done) co_return std::unexpected(done.error());
  compaction::FilterScope scope = scan.Scope();
  scope.now = job_.now;
  scope.delete_retention_ms = job_.config.delete_retention_ms;
  scope.clean_everywhere = tombstone_limit_;
  scope.first_dirty = cleanable.first_dirty;
  ObjectFilter filter(std::move(scope));
  done = co_await FilterObjects(filter, scan.mapped_end());
  if (!done) co_return std::unexpected(done.error());
  report_.has_run = true;
  report_.clean_end = scan.mapped_end();
  co_return report_;
}

host::Task<Result<std::optional<compaction::Cleanable>>> RemoteCompaction::Plan() {
  const auto root = DecodeRoot(remote_.root);
  if (!root) co_return std::unexpected(root.error());
  compaction::Cleanable cleanable = EstimateCleanable(remote_, *root, job_.config, job_.now);
  if (cleanable.is_due(job_.config)) {
    const auto exact = co_await FindCleanable(*root);
    if (!exact) co_return std::unexpected(exact.error());
    if (exact->is_due(job_.config)) co_return *exact;
  }
  const auto has_expired = [now = job_.now, start = remote_.start](const ManifestEntry& entry) {
    return entry.end > start && entry.tombstone_deadline && entry.tombstone_deadline <= now;
  };
  const auto expired =
      co_await FindObject(LoaderFor(job_.scope.store(), job_.keys), root->manifest, has_expired);
  if (!expired) {
    ReportIfDamaged(job_, remote_.start, expired.error());
    co_return std::unexpected(expired.error());
  }
  if (!*expired) co_return std::nullopt;
  if ((*expired)->end > tombstone_limit_) {
    report_.awaited_limit = (*expired)->end;
    co_return std::nullopt;
  }
  cleanable.end = cleanable.first_dirty;
  cleanable.dirty_bytes = 0;
  co_return cleanable;
}

host::Task<Result<compaction::Cleanable>> RemoteCompaction::FindCleanable(Root root) {
  CleanableRange range(remote_, root, job_.config, job_.now);
  ObjectWalk walk(job_, range.cleanable().first_dirty);
  while (true) {
    const auto next = co_await walk.Next();
    if (!next) co_return std::unexpected(next.error());
    if (!*next || !range.Extend(**next)) co_return range.cleanable();
  }
}

host::Task<Result<void>> RemoteCompaction::MapKeys(KeyScan& scan, Offset end) {
  ObjectWalk walk(job_, scan.mapped_end());
  while (scan.mapped_end() < end) {
    const auto next = co_await walk.Next();
    if (!next) co_return std::unexpected(next.error());
    if (!*next || (*next)->end > end) break;
    const auto object = co_await Read(**next);
    if (!object) co_return std::unexpected(object.error());
    const auto has_space = co_await host::Computed(host_.work, [&] { return scan.Take(*object); });
    if (!has_space) co_return std::unexpected(has_space.error().While(KeyOf(job_.keys, **next)));
    if (!*has_space) break;
  }
  co_return Result<void>();
}

host::Task<Result<void>> RemoteCompaction::FilterObjects(ObjectFilter& filter, Offset end) {
  const int64_t bytes_max =
      std::min(static_cast<int64_t>(job_.config.segment_bytes), job_.object_bytes);
  ObjectWalk walk(job_, remote_.start);
  Remainder pending;
  while (true) {
    const auto next = co_await walk.Next();
    if (!next) co_return std::unexpected(next.error());
    if (!*next || (*next)->base >= end) break;
    const ManifestEntry& entry = **next;
    auto object = co_await Read(entry);
    if (!object) co_return std::unexpected(object.error());
    const bool ends_log = entry.end >= job_.remote().end;
    auto remainder = co_await host::Computed(
        host_.work, [&] { return filter.Filter(entry, std::move(*object), ends_log); });
    if (!remainder) co_return std::unexpected(remainder.error().While(KeyOf(job_.keys, entry)));
    if (!pending.sources.empty() && pending.CanAbsorb(*remainder, bytes_max)) {
      pending.Absorb(std::move(*remainder));
      continue;
    }
    auto replaced = co_await Replace(std::move(pending), remote_.clean_end);
    if (!replaced) co_return replaced;
    pending = std::move(*remainder);
  }
  co_return co_await Replace(std::move(pending), end);
}

host::Task<Result<DataObject>> RemoteCompaction::Read(ManifestEntry entry) {
  co_await Pay(entry.object_bytes());
  auto object = co_await ReadVerifiedObject(host_, job_.keys, entry);
  if (!object && entry.end <= job_.remote().start) {
    co_return Fail(Error::Kind::kUnavailable, "retention has overtaken the run");
  }
  if (!object) ReportIfDamaged(job_, entry.base, object.error());
  co_return object;
}

host::Task<Result<void>> RemoteCompaction::Replace(Remainder remainder, Offset clean_end) {
  if (!remainder.is_changed && clean_end <= remote_.clean_end) co_return Result<void>();
  Replacement replacement{.replaced = {}, .objects = {}, .clean_end = clean_end};
  std::optional<BuiltObject> object;
  if (remainder.is_changed) {
    auto built = co_await host::Computed(host_.work, [&] { return remainder.Build(); });
    if (!built) co_return std::unexpected(built.error());
    object = std::move(*built);
    replacement.replaced = std::move(remainder.sources);
  }
  if (object) co_await Pay(object->entry.object_bytes());
  // Each commit has its own Rewrite, because one keeps the sweep from the partition's garbage.
  job_.rewrite = job_.writer.BeginRewrite(job_.keys.partition);
  if (!job_.rewrite) co_return Fail(Error::Kind::kUnavailable, "the remote log cannot be changed");
  if (object) {
    object->entry.id = PLANTED_BUG("tiering: compaction reuses the name of what it replaces")
                           ? replacement.replaced.front().id
                           : job_.rewrite->NextId();
    auto put = co_await PutObject(job_.scope.store(), KeyOf(job_.keys, object->entry),
                                  std::move(object->content));
    if (!put) co_return put;
    replacement.objects = {object->entry};
    report_.written_bytes += object->entry.bytes;
  }
  for (const ManifestEntry& entry : replacement.replaced) report_.replaced_bytes += entry.bytes;
  const auto committed = co_await job_.scope.Await<Answer<void>>(
      [&](auto done) { job_.rewrite->Commit(std::move(replacement), std::move(done)); });
  job_.rewrite.reset();
  if (!committed) co_return Fail(Error::Kind::kUnavailable, committed.error().message);
  co_return Result<void>();
}

}  // namespace

host::Task<Result<CompactionReport>> CompactRemoteLog(CompactionJob job) {
  RemoteCompaction run(std::move(job));
  co_return co_await run.Run();
}

}  // namespace weir::tier

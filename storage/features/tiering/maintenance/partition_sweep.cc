// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/maintenance/partition_sweep.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/planted_bug.h"
#include "storage/features/tiering/core/manifest.h"
#include "storage/features/tiering/objects/manifest_cursor.h"
#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {
namespace {

// The objects in a folder that have one of Weir's keys, in the order of the listing.
class ListedKeys {
 public:
  struct Entry {
    host::ListedObject object;
    ParsedKey name;
  };

  ListedKeys(host::ObjectStore& store, std::string folder)
      : folder_(folder), pages_(store, {.prefix = std::move(folder)}) {}

  host::Task<Result<std::optional<Entry>>> Next() {
    while (next_ < objects_.size() || pages_.has_more()) {
      if (next_ == objects_.size()) {
        auto page = co_await pages_.Next();
        if (!page) co_return std::unexpected(page.error());
        objects_ = std::move(page->objects);
        next_ = 0;
        continue;
      }
      host::ListedObject& object = objects_[next_++];
      const auto name = ParseKey(object.key);
      if (name && object.key.starts_with(folder_)) co_return Entry{std::move(object), *name};
    }
    co_return std::nullopt;
  }

 private:
  const std::string folder_;
  ListingPages pages_;
  std::vector<host::ListedObject> objects_;
  size_t next_ = 0;
};

// What one version of a partition's manifest references.
class References {
 public:
  References(host::ObjectStore& store, const PartitionKeys& keys, std::optional<ObjectId> manifest,
             ReportSuspect report)
      : partition_(keys.partition),
        manifest_(manifest),
        report_(std::move(report)),
        loader_(LoaderFor(store, keys)),
        cursor_(loader_, manifest) {}

  host::Task<Result<void>> ReadManifest(int32_t lowest_level);
  bool HasManifest(const ObjectId& id) const { return manifests_.contains(id); }
  Offset first_base() const { return first_base_; }

  // For each data object of a listing, in its order.
  host::Task<Result<bool>> HasData(const ListedKeys::Entry& listed);
  // Moves to the first referenced object that does not begin below `base`.
  host::Task<Result<void>> AdvanceTo(Offset base);

 private:
  const PartitionId partition_;
  const std::optional<ObjectId> manifest_;
  const ReportSuspect report_;
  const ManifestLoader loader_;
  // The root object and the pages.
  std::set<ObjectId> manifests_;
  // Of the first data object.
  Offset first_base_ = Offset::Max();
  ManifestCursor cursor_;
  bool has_cursor_ended_ = false;
  // The referenced object that the listing has reached, and whether it was listed intact.
  std::optional<ManifestEntry> expected_;
  bool is_expected_listed_ = false;
};

host::Task<Result<void>> References::ReadManifest(int32_t lowest_level) {
  if (!manifest_) co_return Result<void>();
  manifests_ = {*manifest_};
  std::vector<ObjectId> unread = {*manifest_};
  while (!unread.empty()) {
    const ObjectId id = unread.back();
    unread.pop_back();
    const auto manifest =
        co_await host::Await<LoadedManifest>([&](auto done) { loader_(id, std::move(done)); });
    if (!manifest) co_return std::unexpected(manifest.error());
    for (const ManifestEntry& entry : (*manifest)->entries) {
      first_base_ = std::min(first_base_, entry.base);
      const bool is_new_page = entry.is_page() && manifests_.insert(entry.id).second;
      if (is_new_page && entry.level >= lowest_level) unread.push_back(entry.id);
    }
  }
  co_return Result<void>();
}

host::Task<Result<bool>> References::HasData(const ListedKeys::Entry& listed) {
  const Offset base = listed.name.base.value_or(Offset());
  CO_RETURN_IF_ERROR(co_await AdvanceTo(base));
  if (!expected_ || expected_->base != base || expected_->id != listed.name.id) co_return false;
  is_expected_listed_ = listed.object.size == expected_->object_bytes();
  co_return true;
}

host::Task<Result<void>> References::AdvanceTo(Offset base) {
  while (!has_cursor_ended_ && (!expected_ || expected_->base < base)) {
    if (expected_ && !is_expected_listed_) report_({partition_, expected_->base, expected_->end});
    const auto next = co_await cursor_.NextObject();
    if (!next) co_return std::unexpected(next.error());
    expected_ = *next;
    is_expected_listed_ = false;
    has_cursor_ended_ = !expected_;
  }
  co_return Result<void>();
}

// Lives in the frame of SweepPartition.
class PartitionSweep {
 public:
  PartitionSweep(host::ObjectStore& store, DeletionQueue& queue, const ReportSuspect& report,
                 const SweepTargets& targets)
      : store_(store),
        queue_(queue),
        report_(report),
        targets_(targets),
        keys_(targets.current.keys),
        current_(store, keys_, targets.current.manifest, report),
        kept_(store, keys_,
              targets.kept.manifest != targets.current.manifest ? targets.kept.manifest
                                                                : std::nullopt,
              [](const ScrubRange& /*range*/) {}) {}

  host::Task<Result<bool>> Run(SweepScope scope);

 private:
  host::Task<Result<void>> SweepManifests();
  host::Task<Result<void>> SweepExpired();
  host::Task<Result<void>> SweepData();
  Result<void> UnlessKeptIsLost(const Error& error);
  bool IsSettled(const ObjectId& id) const {
    return !is_kept_lost_ && targets_.current.IsSettled(id) && targets_.kept.IsSettled(id);
  }

  host::ObjectStore& store_;
  DeletionQueue& queue_;
  const ReportSuspect& report_;
  const SweepTargets targets_;
  const PartitionKeys keys_;
  References current_;
  References kept_;
  bool is_kept_lost_ = false;
  bool has_unsettled_ = false;
};

host::Task<Result<bool>> PartitionSweep::Run(SweepScope scope) {
  // The lowest pages list only data objects, which matter only for a complete listing.
  const int32_t lowest_level = scope == SweepScope::kEverything ? 1 : 2;
  auto done = co_await current_.ReadManifest(lowest_level);
  if (!done && done.error().kind != Error::Kind::kUnavailable) {
    report_({.partition = keys_.partition, .reads_data = false});
  }
  if (PLANTED_BUG("tiering: the sweep goes on without the manifest")) done = {};
  if (!done) co_return std::unexpected(done.error());
  done = co_await kept_.ReadManifest(lowest_level);
  if (!done) done = UnlessKeptIsLost(done.error());
  if (done) done = co_await SweepManifests();
  if (done && scope == SweepScope::kExpired) done = co_await SweepExpired();
  if (done && scope == SweepScope::kEverything) done = co_await SweepData();
  if (!done) co_return std::unexpected(done.error());
  co_return has_unsettled_;
}

// A later backup may need any object then, so nothing is deleted until this one has expired.
Result<void> PartitionSweep::UnlessKeptIsLost(const Error& error) {
  if (!error.is_missing_or_corrupt()) return std::unexpected(error);
  is_kept_lost_ = has_unsettled_ = true;
  return {};
}

host::Task<Result<void>> PartitionSweep::SweepManifests() {
  ListedKeys listing(store_, keys_.ManifestFolder());
  while (!queue_.has_given_up()) {
    auto listed = co_await listing.Next();
    if (!listed) co_return std::unexpected(listed.error());
    if (!*listed) break;
    const ObjectId& id = (*listed)->name.id;
    if (current_.HasManifest(id) || kept_.HasManifest(id) || !IsSettled(id)) continue;
    co_await queue_.Add(std::move((*listed)->object.key));
  }
  co_return Result<void>();
}

host::Task<Result<void>> PartitionSweep::SweepExpired() {
  const Offset first_base = std::min(current_.first_base(), kept_.first_base());
  ListedKeys listing(store_, keys_.DataFolder());
  while (!queue_.has_given_up()) {
    auto listed = co_await listing.Next();
    if (!listed) co_return std::unexpected(listed.error());
    if (!*listed || (*listed)->name.base >= first_base) break;
    if (IsSettled((*listed)->name.id)) {
      co_await queue_.Add(std::move((*listed)->object.key));
    } else {
      has_unsettled_ = true;
    }
  }
  co_return Result<void>();
}

host::Task<Result<void>> PartitionSweep::SweepData() {
  ListedKeys listing(store_, keys_.DataFolder());
  Offset reached;
  while (!queue_.has_given_up()) {
    auto listed = co_await listing.Next();
    if (!listed) co_return std::unexpected(listed.error());
    if (!*listed) co_return co_await current_.AdvanceTo(Offset::Max());
    auto& [object, name] = **listed;
    // The manifest has moved on, so a key that comes late would seem unreferenced.
    if (*name.base < reached) {
      co_return Fail(Error::Kind::kInvalid, "the store listed " + object.key +
                                                " out of order; it must list keys in ascending "
                                                "order, as S3 does in general purpose buckets");
    }
    reached = *name.base;
    Result<bool> is_referenced = co_await current_.HasData(**listed);
    if (is_referenced == false && !is_kept_lost_) is_referenced = co_await kept_.HasData(**listed);
    if (!is_referenced) co_return std::unexpected(is_referenced.error());
    if (*is_referenced) continue;
    if (IsSettled(name.id)) {
      co_await queue_.Add(std::move(object.key));
    } else if (reached < targets_.kept.end) {
      has_unsettled_ = true;
    }
  }
  co_return Result<void>();
}

}  // namespace

host::Task<Result<bool>> SweepPartition(host::ObjectStore& store, DeletionQueue& queue,
                                        const ReportSuspect& report, SweepTargets targets,
                                        SweepScope scope) {
  PartitionSweep sweep(store, queue, report, targets);
  co_return co_await sweep.Run(scope);
}

host::Task<Result<void>> SweepDeletedTopic(host::ObjectStore& store, DeletionQueue& queue,
                                           ClusterId origin, TopicId topic) {
  ListedKeys listing(store, TopicFolder(origin, topic));
  while (!queue.has_given_up()) {
    auto listed = co_await listing.Next();
    if (!listed) co_return std::unexpected(listed.error());
    if (!*listed) break;
    co_await queue.Add(std::move((*listed)->object.key));
  }
  co_return Result<void>();
}

}  // namespace weir::tier

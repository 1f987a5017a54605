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

// Lives in the frame of SweepPartition.
class PartitionSweep {
 public:
  PartitionSweep(host::ObjectStore& store, DeletionQueue& queue, const ReportSuspect& report,
                 SweepTarget target)
      : store_(store),
        queue_(queue),
        report_(report),
        target_(std::move(target)),
        loader_(LoaderFor(store, target_.keys)),
        cursor_(loader_, target_.manifest) {}

  host::Task<Result<bool>> Run(SweepScope scope);

 private:
  host::Task<Result<void>> ReadManifest(int32_t lowest_level);
  host::Task<Result<void>> SweepManifests();
  host::Task<Result<void>> SweepExpired();
  host::Task<Result<void>> SweepData();
  host::Task<Result<void>> AdvanceTo(Offset base);

  host::ObjectStore& store_;
  DeletionQueue& queue_;
  const ReportSuspect& report_;
  const SweepTarget target_;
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
  bool has_unsettled_ = false;
};

host::Task<Result<bool>> PartitionSweep::Run(SweepScope scope) {
  // The lowest pages list only data objects, which matter only for a complete listing.
  auto done = co_await ReadManifest(scope == SweepScope::kEverything ? 1 : 2);
  if (!done && done.error().kind != Error::Kind::kUnavailable) {
    report_({.partition = target_.keys.partition, .reads_data = false});
  }
  if (PLANTED_BUG("tiering: the sweep goes on without the manifest")) done = {};
  if (done) done = co_await SweepManifests();
  if (done && scope == SweepScope::kExpired) done = co_await SweepExpired();
  if (done && scope == SweepScope::kEverything) done = co_await SweepData();
  if (!done) co_return std::unexpected(done.error());
  co_return has_unsettled_;
}

host::Task<Result<void>> PartitionSweep::ReadManifest(int32_t lowest_level) {
  if (!target_.manifest) co_return Result<void>();
  manifests_ = {*target_.manifest};
  std::vector<ObjectId> unread = {*target_.manifest};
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

host::Task<Result<void>> PartitionSweep::SweepManifests() {
  ListedKeys listing(store_, target_.keys.ManifestFolder());
  while (!queue_.has_given_up()) {
    auto listed = co_await listing.Next();
    if (!listed) co_return std::unexpected(listed.error());
    if (!*listed) break;
    const ObjectId& id = (*listed)->name.id;
    if (manifests_.contains(id) || !target_.IsSettled(id)) continue;
    co_await queue_.Add(std::move((*listed)->object.key));
  }
  co_return Result<void>();
}

host::Task<Result<void>> PartitionSweep::SweepExpired() {
  ListedKeys listing(store_, target_.keys.DataFolder());
  while (!queue_.has_given_up()) {
    auto listed = co_await listing.Next();
    if (!listed) co_return std::unexpected(listed.error());
    if (!*listed || (*listed)->name.base >= first_base_) break;
    if (target_.IsSettled((*listed)->name.id)) {
      co_await queue_.Add(std::move((*listed)->object.key));
    } else {
      has_unsettled_ = true;
    }
  }
  co_return Result<void>();
}

host::Task<Result<void>> PartitionSweep::SweepData() {
  ListedKeys listing(store_, target_.keys.DataFolder());
  Offset reached;
  while (!queue_.has_given_up()) {
    auto listed = co_await listing.Next();
    if (!listed) co_return std::unexpected(listed.error());
    if (!*listed) co_return co_await AdvanceTo(Offset::Max());
    auto& [object, name] = **listed;
    // The manifest has moved on, so a key that comes late would seem unreferenced.
    if (*name.base < reached) {
      co_return Fail(Error::Kind::kInvalid, "the store listed " + object.key +
                                                " out of order; it must list keys in ascending "
                                                "order, as S3 does in general purpose buckets");
    }
    reached = *name.base;
    if (auto advanced = co_await AdvanceTo(reached); !advanced) co_return advanced;
    if (expected_ && expected_->base == reached && expected_->id == name.id) {
      is_expected_listed_ = object.size == expected_->object_bytes();
    } else if (target_.IsSettled(name.id)) {
      co_await queue_.Add(std::move(object.key));
    } else if (reached < target_.end) {
      has_unsettled_ = true;
    }
  }
  co_return Result<void>();
}

// Moves to the first referenced object that does not begin below `base`.
host::Task<Result<void>> PartitionSweep::AdvanceTo(Offset base) {
  while (!has_cursor_ended_ && (!expected_ || expected_->base < base)) {
    if (expected_ && !is_expected_listed_) {
      report_({target_.keys.partition, expected_->base, expected_->end});
    }
    const auto next = co_await cursor_.NextObject();
    if (!next) co_return std::unexpected(next.error());
    expected_ = *next;
    is_expected_listed_ = false;
    has_cursor_ended_ = !expected_;
  }
  co_return Result<void>();
}

}  // namespace

host::Task<Result<bool>> SweepPartition(host::ObjectStore& store, DeletionQueue& queue,
                                        const ReportSuspect& report, SweepTarget target,
                                        SweepScope scope) {
  PartitionSweep sweep(store, queue, report, std::move(target));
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

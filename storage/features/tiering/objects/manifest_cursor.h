// SPDX-License-Identifier: Apache-2.0
// Walks a manifest in the order of offsets, and holds one page for each level of the tree. One
// strand. A task may finish without suspending, and the cursor must outlive it.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/host/object_store.h"
#include "common/host/task.h"
#include "storage/features/tiering/core/keys.h"
#include "storage/features/tiering/core/manifest.h"

namespace weir::tier {

using LoadedManifest = Result<std::shared_ptr<const Manifest>>;
// Loads a root object or a page of one partition. It never calls back within the call.
using ManifestLoader = std::function<void(const ObjectId&, Callback<void(LoadedManifest)>)>;

// One GET for each call. Errors name the key. `store` outlives the loader.
ManifestLoader LoaderFor(host::ObjectStore& store, PartitionKeys keys);

// Selects data objects. It must also hold for every page above an object that it selects, as
// conditions on `end`, `largest_timestamp` and `tombstone_deadline` do. Other pages are not loaded.
using EntryFilter = std::function<bool(const ManifestEntry&)>;

EntryFilter EndsAbove(Offset offset);

class ManifestCursor {
 public:
  // `manifest` is Root::manifest. Without a filter, it visits everything.
  ManifestCursor(ManifestLoader loader, std::optional<ObjectId> manifest, EntryFilter filter = {});

  // The next data object, or nothing at the end. After an error, it can be called again.
  host::Task<Result<std::optional<ManifestEntry>>> NextObject();
  // The same, but it also returns each page, before the entries in it.
  host::Task<Result<std::optional<ManifestEntry>>> NextEntry();

 private:
  struct Level {
    std::shared_ptr<const Manifest> manifest;
    size_t next = 0;
  };

  ManifestLoader loader_;
  EntryFilter filter_;
  // To be loaded before the walk goes on.
  std::optional<ObjectId> to_load_;
  std::vector<Level> path_;
};

// The first data object that `filter` selects.
host::Task<Result<std::optional<ManifestEntry>>> FindObject(ManifestLoader loader,
                                                            std::optional<ObjectId> manifest,
                                                            EntryFilter filter);

}  // namespace weir::tier

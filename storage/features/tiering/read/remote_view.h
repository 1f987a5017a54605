// SPDX-License-Identifier: Apache-2.0
// One partition's remote log under its current root, as the streams and searches of its reader
// share it. One strand.
#pragma once

#include <memory>
#include <utility>

#include "common/metadata/remote_log.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/objects/manifest_cursor.h"
#include "storage/features/tiering/read/cached_objects.h"

namespace weir::tier {

struct RemoteView {
  const host::Host host;
  CachedObjects& objects;
  const PartitionKeys keys;
  std::shared_ptr<const metadata::RemoteLog> log = std::make_shared<const metadata::RemoteLog>();
  // Decoded from `log`.
  Result<Root> root = {};

  // Walks the current manifest through the cache; `root` has a value. A task that waits for the
  // cursor is not resumed after `lifetime` has ended.
  ManifestCursor Cursor(EntryFilter filter, const Lifetime& lifetime) const {
    auto load = [this, &lifetime](const ObjectId& id, Callback<void(LoadedManifest)> done) {
      objects.LoadManifest(keys, id, log->start, log->end, lifetime.Bind(std::move(done)));
    };
    return {load, root->manifest, std::move(filter)};
  }
};

}  // namespace weir::tier

// SPDX-License-Identifier: Apache-2.0
// Reads a whole data object in one request, without a cache, and verifies it on a worker thread.
#pragma once

#include <string>

#include "common/host/host.h"
#include "common/host/task.h"
#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/core/manifest.h"
#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {

inline host::Task<Result<Bytes>> ReadWholeObject(host::ObjectStore& store, PartitionKeys keys,
                                                 ManifestEntry entry) {
  const std::string key = KeyOf(keys, entry);
  // The range bounds the memory, and its extra byte reveals an object that is too long.
  auto content = co_await GetObject(store, key, host::ByteRange{0, entry.object_bytes() + 1});
  // An empty object has no valid range.
  if (!content && content.error().kind == Error::Kind::kInvalid) {
    content = co_await GetObject(store, key);
  }
  co_return content;
}

// kNotFound or kCorrupt if it is missing or damaged. Errors name the key.
inline host::Task<Result<DataObject>> ReadVerifiedObject(host::Host host, PartitionKeys keys,
                                                         ManifestEntry entry) {
  const auto content = co_await ReadWholeObject(*host.objects, keys, entry);
  if (!content) co_return std::unexpected(content.error());
  auto object = co_await host::Computed(host.work, [&] { return DecodeObject(entry, *content); });
  if (!object) co_return std::unexpected(object.error().While("verifying " + KeyOf(keys, entry)));
  co_return object;
}

}  // namespace weir::tier

// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/tiering/stored_log.h"

#include <algorithm>

#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/core/root.h"

namespace weir::checker {

StoredLog::StoredLog(const BucketContents& bucket, const tier::PartitionKeys& keys,
                     const metadata::RemoteLog& remote, Findings& findings)
    : bucket_(bucket), keys_(keys), start_(remote.start), end_(remote.end), findings_(findings) {
  const tier::Root root = tier::DecodeRoot(remote.root).value();
  if (root.manifest) AddManifest(*root.manifest);
}

void StoredLog::AddManifest(const tier::ObjectId& id) {
  const std::string key = keys_.ManifestKey(id);
  referenced_.insert(key);
  const auto object = bucket_.find(key);
  if (object == bucket_.end()) return;
  const auto manifest = tier::DecodeManifest(object->second.view());
  if (!manifest) return findings_.Add(Checker::kContents, key, ": ", manifest.error().message);
  for (const tier::ManifestEntry& entry : manifest->entries) {
    if (entry.is_page()) {
      AddManifest(entry.id);
    } else {
      referenced_.insert(KeyOf(keys_, entry));
      data_objects_.push_back(entry);
    }
  }
}

LogCopy StoredLog::Read(Offset from) const {
  LogCopy copy{.source = "the bucket", .from = std::clamp(from, start_, end_), .to = end_};
  for (const tier::ManifestEntry& entry : data_objects_) {
    const auto object = entry.end > copy.from ? bucket_.find(KeyOf(keys_, entry)) : bucket_.end();
    if (object == bucket_.end()) continue;
    if (const auto decoded = tier::DecodeObject(entry, object->second)) {
      copy.Add(decoded->batches);
    } else {
      findings_.Add(Checker::kContents, object->first, ": ", decoded.error().message);
    }
  }
  return copy;
}

}  // namespace weir::checker

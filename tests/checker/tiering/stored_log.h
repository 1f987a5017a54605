// SPDX-License-Identifier: Apache-2.0
// Decodes a partition's manifest and data objects straight from the contents of a bucket, without
// requests, caches or faults. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/metadata/remote_log.h"
#include "storage/features/tiering/core/keys.h"
#include "storage/features/tiering/core/manifest.h"
#include "tests/checker/findings.h"
#include "tests/checker/tiering/committed_log.h"

namespace weir::checker {

using BucketContents = std::map<std::string, Bytes>;

class StoredLog {
 public:
  // Reports objects that are corrupt, and skips those that are missing. `bucket` and `findings`
  // outlive this.
  StoredLog(const BucketContents& bucket, const tier::PartitionKeys& keys,
            const metadata::RemoteLog& remote, Findings& findings);

  // Of all objects that the root references, including missing ones.
  const std::set<std::string>& keys() const { return referenced_; }
  // The records from `from` to the remote log's end.
  LogCopy Read(Offset from) const;

 private:
  void AddManifest(const tier::ObjectId& id);

  const BucketContents& bucket_;
  const tier::PartitionKeys keys_;
  const Offset start_;
  const Offset end_;
  Findings& findings_;
  std::set<std::string> referenced_;
  std::vector<tier::ManifestEntry> data_objects_;
};

}  // namespace weir::checker

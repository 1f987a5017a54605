// SPDX-License-Identifier: Apache-2.0
// The real object store: one bucket, with a host::ObjectStore for each strand of the process.
//
// Open it after host::Service, whose signal mask its threads inherit. Destroy it when the strands
// have stopped running, and before they are destroyed.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/error.h"
#include "common/host/object_store.h"
#include "common/host/posix/bucket/client.h"
#include "common/host/posix/bucket/protocol/config.h"

namespace weir::cloud {

// Parses the flags with the process's environment, and checks the files that they name. It does not
// connect, so a node starts while the store is down. Returns nothing without --bucket.
Result<std::optional<BucketConfig>> ReadBucketFlags(const BucketFlags& flags);

class Bucket {
 public:
  explicit Bucket(const BucketConfig& config, const ClientLimits& limits = {})
      : location_(config.Location()), client_(config, limits) {}

  // The store lives as long as the bucket.
  host::ObjectStore& StoreFor(host::Strand& strand);

 private:
  const std::string location_;
  std::vector<std::unique_ptr<host::ObjectStore>> stores_;
  Client client_;
};

}  // namespace weir::cloud

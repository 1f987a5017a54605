// SPDX-License-Identifier: Apache-2.0
// Deletes the garbage of one sweep in batches. Between the listing of a key and its deletion, it
// checks that the cluster still owns the prefix. A restore writes its marker before it reads a
// backup or uploads anything, so it cannot lose an object to the old cluster's sweep. One strand.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/object_store.h"
#include "common/host/task.h"

namespace weir::tier {

// Succeeds if the cluster owns the prefix, as ClaimMonitor::Verify does.
using VerifyClaim = std::function<host::Task<Result<void>>(host::ObjectStore&)>;

class DeletionQueue {
 public:
  static constexpr size_t kBatchKeys = 1000;

  DeletionQueue(host::ObjectStore& store, VerifyClaim verify)
      : store_(store), verify_(std::move(verify)) {}

  // Deletes the batch if the key fills it. Several tasks may add at once.
  host::Task<void> Add(std::string key);
  host::Task<void> Flush();

  // The claim could not be verified, or a whole batch failed. Nothing more is deleted.
  bool has_given_up() const { return has_given_up_; }
  // The first failure, and the partitions that still have some of the keys.
  const std::optional<Error>& error() const { return error_; }
  const std::set<PartitionId>& incomplete() const { return incomplete_; }

 private:
  // Returns how many keys it deleted.
  host::Task<size_t> DeleteAll(std::vector<std::string>& keys);
  void NoteRemaining(const std::string& key);

  host::ObjectStore& store_;
  const VerifyClaim verify_;
  std::vector<std::string> batch_;
  bool has_given_up_ = false;
  std::optional<Error> error_;
  std::set<PartitionId> incomplete_;
};

}  // namespace weir::tier

// SPDX-License-Identifier: Apache-2.0
// The copy of a replica in the data directory that it is moving to. It is a log under a name that a
// starting node removes, until Seal gives it the replica's name. One strand.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "common/base/callback.h"
#include "common/base/error.h"
#include "storage/broker/directories/directory.h"
#include "storage/broker/moves/copy_step.h"
#include "storage/broker/replicas/replica_folders.h"
#include "storage/log/log.h"
#include "storage/partition/byte_rate.h"
#include "storage/partition/partition.h"

namespace weir::broker {

class FutureReplica final : private log::LogEvents {
 public:
  // All that is borrowed outlives it.
  struct Parts {
    ReplicaFolders& folders;
    Directory& directory;
    // Is charged for what is copied.
    partition::ByteRate& throttle;
    // Null while the replica is not open.
    std::function<partition::Partition*()> source;
    // Some work has ended. Never within a call.
    std::function<void()> changed;
  };

  FutureReplica(PartitionId id, Parts parts);

  // No disk operation is under way. The following methods require that.
  bool is_idle() const { return !is_working_ && reading_.expired(); }

  // Takes one step towards the source, if there is one and the source is open.
  void Advance();
  // Syncs and closes the log, and gives its folder the replica's name.
  void Seal();
  // Removes everything, also after Seal.
  void Discard();

  // The last read has reached the end that the source had then.
  bool is_nearly_complete() const { return is_nearly_complete_; }
  // It has everything that the source has.
  bool IsComplete() const;
  bool is_sealed() const { return is_sealed_; }
  bool is_discarded() const { return is_discarded_; }
  // After a failure, it can only be discarded.
  const std::optional<Error>& failure() const { return failure_; }

  Offset end() const { return log_ ? log_->end() : sealed_end_; }
  uint64_t bytes() const { return log_ ? log_->bytes() : sealed_bytes_; }

 private:
  void OnWritten(Offset /*end*/) override { parts_.changed(); }
  void OnDurable(Offset /*end*/) override {}
  void OnFailed(const Error& error) override;

  log::Log* SourceLog() const;
  CopyStep NextStep(const log::Log& source) const;
  void Open(const partition::Partition& source);
  void Read(log::Log& source);
  void Append(Offset from, Offset limit, Result<Bytes> batches);
  void Rename();
  // Marks the replica as working until the callback is called, and then runs `then` on success.
  Callback<void(Result<void>)> Work(Callback<void()> then = [] {});

  const PartitionId id_;
  const Parts parts_;
  const std::string folder_;
  std::unique_ptr<log::Log> log_;
  bool is_working_ = false;
  // Owned by the callback of a read, which is dropped if the source's log is destroyed.
  std::weak_ptr<bool> reading_;
  Instant read_not_before_;
  bool is_nearly_complete_ = false;
  bool may_be_renamed_ = false;
  bool is_sealed_ = false;
  bool is_discarded_ = false;
  Offset sealed_end_;
  uint64_t sealed_bytes_ = 0;
  std::optional<Error> failure_;
  Lifetime lifetime_;
};

}  // namespace weir::broker

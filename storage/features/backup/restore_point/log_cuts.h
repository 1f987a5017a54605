// SPDX-License-Identifier: Apache-2.0
// A leader's part in restore points: it notes where each of its logs ends, and gets exactly that
// into the bucket (docs/design/restore.md). One strand.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "common/base/error_code.h"
#include "common/host/task.h"
#include "storage/features/tiering/stored_backup/backup.h"
#include "storage/features/tiering/upload/uploader.h"

namespace weir::tier {

class LogCuts {
 public:
  struct Key {
    uint64_t point = 0;
    PartitionId partition;
    auto operator<=>(const Key& other) const {
      return std::tie(partition, point) <=> std::tie(other.partition, other.point);
    }
  };

  // `uploader` outlives it.
  explicit LogCuts(Uploader& uploader) : uploader_(uploader), services_(uploader.services()) {}

  bool Hosts(const PartitionId& id) const { return services_.env.find(id) != nullptr; }

  // These two refuse unless this node leads the partition in `epoch`. A hold or a cut is forgotten
  // a few seconds after the last call that names it.
  Answer<void> HoldStart(const Key& key, LeaderEpoch epoch);
  Answer<void> Cut(const Key& key, LeaderEpoch epoch);
  bool IsHeld(const Key& key) const { return holds_.contains(key); }
  // Nothing while uploads are in progress. If the request is overdue, it waits only for a tail, and
  // otherwise says what the remote log lacks.
  Answer<std::optional<node::v1::LogCut>> Collect(const Key& key,
                                                  const node::v1::RestorePointRequest& request);

 private:
  struct Hold {
    std::shared_ptr<const bool> start_limit;
    Instant expires_at;
  };

  struct Pending {
    LeaderEpoch epoch;
    // Where the first open transaction begins, or else `end`.
    Offset stable_end;
    Offset end;
    // One past the last batch of any transaction.
    Offset transactions_end;
    // With the markers that a restore appends from `end` on.
    std::vector<log::AbortedTransaction> open = {};
    std::shared_ptr<const bool> start_limit = {};
    std::shared_ptr<const void> upload_limit = {};
    Instant expires_at = {};
    // It expires if the log closes during a read, which destroys the task.
    std::optional<std::weak_ptr<const void>> tail_task = {};
    std::optional<Answer<node::v1::LogCut>> outcome = {};
  };

  std::unexpected<Refusal> NotLeading(const PartitionId& id) const;
  void Advance(const Key& key, Pending& cut, const node::v1::RestorePointRequest& request);
  Answer<LogCut> WithoutBacklog(const PartitionId& id, const Pending& cut,
                                const metadata::RemoteLog& remote, bool is_partial) const;
  host::Task<Answer<LogCut>> UploadTail(Key key, metadata::RemoteLog remote, std::string folder);
  // Null once the cut is forgotten, or this node does not lead in its epoch.
  log::Log* LogOf(const Key& key) const;
  bool IsCopyDisabled(const PartitionId& id) const;
  void Finish(const Key& key, const metadata::RemoteLog& remote, const Answer<LogCut>& outcome);
  void DropAbandoned(const PartitionId& id);
  void ExpireLater();

  Uploader& uploader_;
  UploadServices& services_;
  std::map<Key, Hold> holds_;
  std::map<Key, Pending> cuts_;
  bool is_expiry_scheduled_ = false;
  Lifetime lifetime_;
};

}  // namespace weir::tier

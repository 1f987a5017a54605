// SPDX-License-Identifier: Apache-2.0
// A partition's data objects between the log and their commit. They are cut one after the other and
// uploaded side by side. If one fails, it and all later ones are cut again. One strand.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "common/base/backoff.h"
#include "common/metadata/remote_log.h"
#include "storage/features/tiering/upload/floor_hold.h"
#include "storage/features/tiering/upload/object_cutter.h"
#include "storage/features/tiering/upload/upload_services.h"

namespace weir::tier {

class ObjectPipeline {
 public:
  // The first objects, as far as all of them are in the bucket.
  struct Uploaded {
    std::vector<ManifestEntry> objects;
    std::multiset<Serial> holds;
    LeaderEpoch last_epoch = kNoLeaderEpoch;
  };

  // `services` outlives it. `changed` is called when a cut or an upload ends, never within a call.
  ObjectPipeline(UploadServices& services, PartitionId id, LeaderEpoch epoch,
                 std::shared_ptr<ObjectNames> names, std::function<void()> changed);

  // Where the next object begins.
  Offset next() const { return next_; }
  // The first offset that awaits a commit.
  Offset first() const { return objects_.empty() ? next_ : objects_.front().entry.base; }
  bool is_idle() const { return objects_.empty() && cut_ == nullptr; }
  bool can_cut() const;
  bool has_uploaded() const { return !objects_.empty() && objects_.front().is_uploaded; }
  Uploaded uploaded() const;
  Backoff<Error>& backoff() { return backoff_; }
  const Backoff<Error>& backoff() const { return backoff_; }

  // `remote` is the committed remote log.
  void Cut(Offset limit, int64_t bytes, int64_t bytes_max, const metadata::RemoteLog& remote);
  void Committed(size_t count);
  // Abandons everything, and goes on at `next`.
  void Reset(Offset next);
  // Only while it is idle. The next cut loads the producer state from the bucket.
  void ReleaseMemory();

 private:
  struct Object {
    ManifestEntry entry;
    LeaderEpoch last_epoch;
    FloorHold hold;
    // For cutting it again. Null once it is uploaded, or if the state is that of the remote log.
    std::shared_ptr<const log::Producers> producers_before;
    bool is_uploaded = false;
    bool is_missing = false;
  };

  void CutDone(Offset limit, Result<CutObject> cut);
  void ReportMissing(const ManifestEntry& entry);
  void PutDone(const ObjectId& id, const Result<void>& outcome);

  UploadServices& services_;
  const PartitionId id_;
  const LeaderEpoch epoch_;
  const std::shared_ptr<ObjectNames> names_;
  const std::function<void()> changed_;
  // Invariant: in the order of offsets, and below `next_`.
  std::vector<Object> objects_;
  Offset next_;
  // The state at `next_`. Null only while `objects_` is empty.
  std::shared_ptr<const log::Producers> producers_;
  Backoff<Error> backoff_;
  // Exists while a cut is under way. Destroying it cancels the cut.
  std::unique_ptr<Lifetime> cut_;
  Lifetime lifetime_;
};

}  // namespace weir::tier

// SPDX-License-Identifier: Apache-2.0
// What retention, tiering and compaction ask of a partition.
#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/base/planted_bug.h"
#include "common/base/time.h"
#include "storage/log/log.h"
#include "storage/partition/partition.h"
#include "storage/partition/words.h"

namespace weir::partition {

Offset Partition::retention_limit() const {
  return state().is_mirrored ? retention_limit_ : Offset::Max();
}

void Partition::LimitRetention(Offset limit) {
  if (std::exchange(retention_limit_, limit) == limit) return;
  has_wanted_ = true;
  ApplyWanted();
}

void Partition::Upkeep(std::optional<WallTime> now) {
  if (!replica_.stands()) return;
  deletions_.Advance();
  following_.ReportCorruption();
  replica_.log->Upkeep(high_watermark(), now);
}

void Partition::DeleteUploaded() {
  if (!remote_log() || !replica_.shared_epoch()) return;
  Offset start;
  for (const log::ClosedSegment& segment : log()->ClosedSegments()) {
    if (segment.end <= std::min(remote_log()->end, replica_.KeptFrom())) start = segment.end;
  }
  deletions_.DeleteLocally(start);
}

bool Partition::must_download() const {
  return remote_log() && state().is_draining && !state().is_tiered && is_open() &&
         log()->start() > remote_log()->start && !remote_log()->is_empty() &&
         !PLANTED_BUG("tier: turning off does not download");
}

bool Partition::has_downloaded() const {
  const std::optional<LeaderEpoch> epoch = replica_.shared_epoch();
  if (!remote_log() || !state().is_draining || !epoch) return false;
  const Offset start = remote_log()->start;
  if (PLANTED_BUG("tier: turning off does not download")) return log()->start() >= start;
  // A follower deletes up to its leader's start again as soon as the remote log is inactive.
  const bool keeps_it =
      leads() || (replica_.leader_start_epoch == *epoch && replica_.leader_start <= start);
  const bool is_intact = log()->damages().empty() || remote_log()->is_empty() ||
                         log()->damages().front().from >= remote_log()->end;
  return log()->start() == start && keeps_it && is_intact;
}

void Partition::Prepend(log::Prefix prefix, Callback<void(Result<void>)> done) {
  if (!must_download() || !replica_.shared_epoch() || prefix.start < remote_log()->start) {
    return AnswerLater<Result<void>>(
        replica_.host.strand, std::move(done),
        weir::Fail(Error::Kind::kInvalid, "the partition has changed during the download"));
  }
  replica_.clean_end = Offset(0);
  replica_.log->Prepend(std::move(prefix),
                        lifetime_.Bind([this, done = std::move(done)](Result<void> result) mutable {
                          following_.WasCut();
                          following_.FollowStart();
                          done(std::move(result));
                        }));
}

void Partition::CleanedTo(Offset end) {
  if (!replica_.stands()) return;
  // What is beyond the log was cut, and whoever compacts it has yet to hear of it.
  if (end > log()->end()) return;
  // What it has deleted is as good as compacted, and the cleaner may never get there.
  const bool counts_deleted = remote_log() && !replica_.is_draining();
  replica_.clean_end = counts_deleted ? std::max(end, log()->start()) : end;
  if (!leads()) {
    if (following_.OwesCleanEnd()) following_.AckAnew();
    return;
  }
  // Records are about to be copied between the bucket and a replica, and may be dirty there.
  if (replica_.is_draining() || state().damaged_start < state().damaged_end) return;
  Offset everywhere = CleanOnReplicas();
  // The bucket counts as one more replica.
  if (remote_log() && !PLANTED_BUG("tier: tombstones go before the bucket is compacted")) {
    everywhere = std::min(everywhere, remote_log()->clean_end);
  }
  if (everywhere <= replica_.clean_everywhere) return;
  replica_.clean_everywhere = everywhere;
  feeds_.Tell();
}

Offset Partition::CleanOnReplicas() const {
  return leads() ? replica_.rules->CleanEverywhere(replica_.clean_end) : Offset(0);
}

}  // namespace weir::partition

// SPDX-License-Identifier: Apache-2.0
// Reads one partition's remote log. Requests do not say who sends them, so it recognizes a reader
// by its offset: a read that begins where another ended continues the same stream. One strand.
#pragma once

#include <cstddef>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "common/host/deadline_timer.h"
#include "common/host/once_per_turn.h"
#include "storage/features/tiering/read/read_stream.h"
#include "storage/features/tiering/read/remote_search.h"
#include "storage/features/tiering/read/remote_view.h"
#include "storage/partition/remote_tier.h"

namespace weir::tier {

class PartitionReader final : public partition::RemoteReader {
 public:
  // Readers beyond this many that all wait for the bucket get an error.
  static constexpr size_t kStreamsMax = 256;

  // `objects` and `budget` outlive it. `downloaded` is as in partition::RemoteTier.
  PartitionReader(host::Host host, CachedObjects& objects, ReadAheadBudget& budget,
                  PartitionKeys keys, std::function<void()> downloaded);

  void SetRemoteLog(std::shared_ptr<const metadata::RemoteLog> remote) override;
  bool Prepare(Offset from) override;
  Result<partition::RemoteBatches> Read(Offset from, Offset limit, size_t max_bytes) override;
  void OffsetForTime(WallTime at, Callback<void(RemoteSearch::Timed)> done) override;
  void SkipByTime(WallTime at, Offset from, Callback<void(Result<Offset>)> done) override;
  void FindFirstEpoch(Callback<void(Result<LeaderEpoch>)> done) override;
  void FindEndOf(LeaderEpoch epoch, Callback<void(EpochEndResult)> done) override;
  std::optional<EpochEndResult> KnownEndOf(LeaderEpoch epoch) override;

 private:
  struct EpochSearch {
    // Nothing while it is under way.
    std::optional<EpochEndResult> result;
    Instant expiry = Instant::Never();
    std::vector<Callback<void(EpochEndResult)>> waiters;
  };

  ReadStream* FindStream(Offset from);
  ReadStream* OpenStream(Offset from);
  EpochSearch& SearchFor(LeaderEpoch epoch);
  void DropIdle();
  void DropIdleLater();

  RemoteView view_;
  ReadAheadBudget& budget_;
  host::OncePerTurn notify_;
  std::list<ReadStream> streams_;
  std::map<LeaderEpoch, EpochSearch> epochs_;
  // A log start offset, and the epoch there.
  std::optional<std::pair<Offset, LeaderEpoch>> first_epoch_;
  bool is_timer_set_ = false;
  host::DeadlineTimer idle_timer_;
  RemoteSearch search_;
};

}  // namespace weir::tier

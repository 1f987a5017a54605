// SPDX-License-Identifier: Apache-2.0
// Looks up timestamps and leader epochs in a remote log. One strand. A search that meets a missing
// or damaged object starts once more with the current root. No task is resumed after the search is
// destroyed, and none finishes without suspending.
#pragma once

#include <cstddef>
#include <optional>

#include "common/host/task.h"
#include "storage/features/tiering/read/remote_view.h"
#include "storage/log/log.h"

namespace weir::tier {

class RemoteSearch {
 public:
  using Timed = Result<std::optional<log::TimedOffset>>;
  using EpochEnd = Result<std::optional<log::LeaderEpochs::EpochEnd>>;

  // `view` outlives it.
  explicit RemoteSearch(const RemoteView& view) : view_(view) {}

  // As in partition::RemoteReader.
  host::Task<Timed> OffsetForTime(WallTime at);
  host::Task<Result<Offset>> SkipByTime(WallTime at, Offset from);
  host::Task<Result<LeaderEpoch>> FirstEpoch();
  host::Task<EpochEnd> EndOf(LeaderEpoch epoch);

 private:
  using FoundObject = Result<std::optional<IndexedObject>>;

  template <class T, class Start>
  auto Await(Start start);
  template <class T, class Attempt>
  host::Task<T> Retried(Attempt attempt);

  host::Task<Timed> FindLargestTime();
  host::Task<Timed> FindTime(WallTime at);
  host::Task<Timed> FindTimeInBlock(IndexedObject object, size_t block, WallTime at);
  host::Task<Result<Offset>> FindBlock(WallTime at, Offset from);
  host::Task<EpochEnd> FindEndOf(LeaderEpoch epoch);
  // The first object with batches that ends above `offset` and has a timestamp of `at` or later.
  host::Task<FoundObject> FindIndexed(Offset offset, std::optional<WallTime> at = std::nullopt);

  const RemoteView& view_;
  Lifetime lifetime_;
};

}  // namespace weir::tier

// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/committed_time_lookup.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "common/host/homebound.h"
#include "common/host/sleep.h"
#include "common/records/batch.h"
#include "storage/broker/kept_records.h"
#include "storage/log/batch_time.h"
#include "storage/partition/client_batches.h"

namespace weir::broker {
namespace {

// Less than a node waits for another.
constexpr Duration kLookupTimeMax = std::chrono::seconds(2);
// For memory, or for the bucket.
constexpr Duration kLookupReadWait = std::chrono::seconds(10);
constexpr size_t kLookupReadBytes = 256 << 10;
constexpr size_t kRememberedLookupsMax = 16'384;

CommittedTimeLookup::Found FindAmongRecords(const Pieces& batches, WallTime at, Offset from) {
  records::BatchRun run(Join(batches), records::BatchRun::Check::kHeaders);
  while (const auto batch = run.Next().value_or(std::nullopt)) {
    if (batch->header.is_control() || batch->header.max_timestamp < at) continue;
    auto found = log::FindInBatch(batch->bytes, at, from);
    if (!found || *found) return found;
  }
  return std::nullopt;
}

}  // namespace

// KeptRecords may call back within the call, which a coroutine must not see.
template <class T, class Start>
auto CommittedTimeLookup::Await(Start start) {
  return host::Await<T>([this, start = std::move(start)](auto done) mutable {
    Callback<void(T)> bound = lifetime_.Bind(std::move(done));
    start(host::Homebound(records_.host().strand, std::move(bound)));
  });
}

host::Task<CommittedTimeLookup::Found> CommittedTimeLookup::Find(PartitionId id, WallTime at) {
  const host::Host& host = records_.host();
  co_await host::Yield(host.strand, &lifetime_);
  const Instant deadline = host.clock.Now() + kLookupTimeMax;
  const auto ends = records_.Offsets(id);
  if (!ends) co_return std::unexpected(ends.error());
  for (Offset from = StartOf(id, at, *ends); from < ends->high_watermark;) {
    if (host.clock.Now() >= deadline) {
      co_return Refuse(ErrorCode::kOffsetNotAvailable,
                       "the leader has not found that time yet; try again, and it continues");
    }
    Found found = co_await Step(id, at, *ends, from);
    if (!found && found.error().code == ErrorCode::kOffsetOutOfRange) {
      co_return Refuse(ErrorCode::kOffsetNotAvailable,
                       "records were deleted during the lookup by time; try again");
    }
    if (!found || *found) co_return found;
    if (progress_.size() >= kRememberedLookupsMax) progress_.clear();
    progress_.insert_or_assign(id, Progress{ends->leader_epoch, at, from});
  }
  co_return std::nullopt;
}

Offset CommittedTimeLookup::StartOf(const PartitionId& id, WallTime at,
                                    const partition::OffsetsOutcome& ends) const {
  const auto known = progress_.find(id);
  const bool applies = known != progress_.end() && known->second.epoch == ends.leader_epoch &&
                       known->second.at <= at;
  return applies ? std::max(ends.log_start, known->second.next) : ends.log_start;
}

host::Task<CommittedTimeLookup::Found> CommittedTimeLookup::Step(
    PartitionId id, WallTime at, const partition::OffsetsOutcome& ends, Offset& from) {
  const auto next = co_await Await<Answer<Offset>>(
      [&](auto done) { records_.SkipByTime(id, at, from, std::move(done)); });
  if (!next) co_return std::unexpected(next.error());
  from = *next;
  if (from >= ends.high_watermark) co_return std::nullopt;

  FetchCommand command{id, from, kLookupReadBytes, kLookupReadWait, {}};
  if (from < ends.stable_end) command.isolation = partition::Isolation::kCommitted;
  const auto fetched = co_await Await<Answer<partition::FetchOutcome>>(
      [&](auto done) { records_.Fetch(command, std::move(done), /*let_go=*/nullptr); });
  if (!fetched) co_return std::unexpected(fetched.error());

  auto found = std::make_shared<Found>();
  auto job = [found, at, from,
              batches = partition::WithoutAborted(fetched->records, fetched->aborted)] {
    *found = FindAmongRecords(batches, at, from);
  };
  co_await host::AwaitDone([&](auto done) {
    records_.host().work.Run(std::move(job), lifetime_.Bind(std::move(done)));
  });
  from = std::max(fetched->next, fetched->gap_end.value_or(from));
  co_return *found;
}

}  // namespace weir::broker

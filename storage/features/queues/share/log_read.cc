// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/log_read.h"

#include <glog/logging.h>

#include <chrono>
#include <utility>

#include "storage/partition/client_batches.h"

namespace weir::share {

void ReadBatches(Environment& environment, partition::Partition& partition, LogRead read,
                 Callback<void(Answer<BatchList>)> done, Callback<void()> let_go) {
  constexpr Duration kMemoryWait = std::chrono::seconds(1);
  const Offset readable_end = partition.readable().end(read.isolation);
  CHECK_LT(read.from, readable_end);
  const host::Clock& clock = environment.host.clock;
  auto fetched = [&clock, deadline = clock.Now() + kMemoryWait, from = read.from, readable_end,
                  done = std::move(done)](Answer<partition::FetchOutcome> outcome) mutable {
    if (!outcome) return done(std::unexpected(std::move(outcome.error())));
    // A read that finds nothing before its time is over says that compaction has left nothing.
    const bool is_hole =
        outcome->next == from && !outcome->is_downloading && clock.Now() < deadline;
    done(BatchList(from, is_hole ? readable_end : outcome->next,
                   partition::WithoutAborted(outcome->records, outcome->aborted)));
  };
  environment.client.Fetch({.partition = partition.id(),
                            .offset = read.from,
                            .max_bytes = read.bytes_max,
                            .max_wait = kMemoryWait,
                            .isolation = read.isolation},
                           std::move(fetched), std::move(let_go));
}

}  // namespace weir::share

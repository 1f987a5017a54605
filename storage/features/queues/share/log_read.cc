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
  CHECK_LT(read.from, partition.readable().end(read.isolation));
  auto fetched = [from = read.from,
                  done = std::move(done)](Answer<partition::FetchOutcome> outcome) mutable {
    if (!outcome) return done(std::unexpected(std::move(outcome.error())));
    const bool is_gap = outcome->next == from && outcome->gap_end;
    done(BatchList(from, is_gap ? *outcome->gap_end : outcome->next,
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

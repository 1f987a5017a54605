// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/substitutes.h"

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/host/task.h"
#include "common/records/batch.h"
#include "common/records/batch_builder.h"
#include "common/records/marker.h"
#include "storage/log/format/identifier.h"
#include "storage/log/format/transaction_index.h"
#include "storage/log/segment_scan.h"
#include "storage/log/store/aborted_search.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/segment_files.h"

namespace weir::log {
namespace {

using Outcomes = std::map<Offset, TransactionOutcome>;

// The transaction index still knows an abort marker that has lost its identifier.
host::Task<Result<Outcomes>> FindOutcomes(LogState* log, SegmentFiles* files, Offset from,
                                          Offset to) {
  Outcomes outcomes;
  CO_ASSIGN_OR_RETURN(const auto aborted, co_await FindAborted(*log, from, to));
  for (const AbortedTransaction& each : aborted) outcomes[each.marker] = {each.producer, false};
  if (log->segments.empty()) co_return log->Changed();
  CO_ASSIGN_OR_RETURN(SegmentScan scan, co_await files->Scan(log->segments.Of(from), {}));
  CO_RETURN_IF_ERROR(co_await scan.Seek(from));
  CO_RETURN_IF_ERROR(co_await scan.ForEach([&](const ScannedBatch& batch) {
    const Identifier& found = batch.identifier;
    if (found.outcome) outcomes[found.base] = *found.outcome;
    return found.end < to;
  }));
  co_return outcomes;
}

}  // namespace

host::Task<Result<Bytes>> Substitutes(LogState* log, SegmentFiles* files, Offset from, Offset to) {
  CO_ASSIGN_OR_RETURN(const Outcomes outcomes, co_await FindOutcomes(log, files, from, to));
  // A timestamp of today would hold back the retention of the segment.
  constexpr WallTime kNoTime{-1};
  const Bytes empty =
      records::AssembleBatch({.base_timestamp = kNoTime, .max_timestamp = kNoTime}, "");
  std::map<Offset, Bytes> batches = {{to - int64_t{1}, empty}};
  for (const auto& run : log->folds.epochs.runs()) batches[run.start] = empty;
  // Without its marker, a transaction would get the outcome of its producer's next one.
  for (const auto& [offset, outcome] : outcomes) {
    const auto& producers = log->folds.producers.by_id();
    const auto known = producers.find(outcome.producer);
    const ProducerEpoch epoch = known != producers.end() ? known->second.epoch : ProducerEpoch(0);
    batches[offset] =
        records::BatchOf({{outcome.producer, epoch}, outcome.commits, LeaderEpoch(0)}, kNoTime);
  }
  std::string stamped;
  for (const auto& [offset, batch] : batches) {
    if (offset < from || offset >= to) continue;
    std::string bytes = batch.ToString();
    records::Stamp(bytes.data(), offset,
                   log->folds.epochs.EpochAt(offset).value_or(LeaderEpoch(0)));
    stamped += bytes;
  }
  co_return Bytes::FromString(std::move(stamped));
}

}  // namespace weir::log

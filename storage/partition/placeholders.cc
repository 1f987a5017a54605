// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/placeholders.h"

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <utility>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/records/batch.h"
#include "common/records/batch_builder.h"
#include "common/records/marker.h"
#include "storage/log/format/transaction_index.h"
#include "storage/log/log.h"

namespace weir::partition {

Bytes Placeholders(const log::Log& log, Offset from, Offset to,
                   std::span<const log::AbortedTransaction> aborted) {
  // A timestamp of today would hold back the retention of the segment.
  constexpr WallTime kNoTime{-1};
  const Bytes empty =
      records::AssembleBatch({.base_timestamp = kNoTime, .max_timestamp = kNoTime}, "");
  std::map<Offset, Bytes> batches = {{to - int64_t{1}, empty}};
  for (const auto& run : log.epochs().runs()) batches[run.start] = empty;
  // Without its marker, consumers would get the records of an aborted transaction.
  for (const log::AbortedTransaction& each : aborted) {
    const auto& producers = log.producers().by_id();
    const auto known = producers.find(each.producer);
    const ProducerEpoch epoch = known != producers.end() ? known->second.epoch : ProducerEpoch(0);
    batches[each.marker] = records::BatchOf(
        {.producer = {each.producer, epoch}, .coordinator_epoch = LeaderEpoch(0)}, kNoTime);
  }
  std::string stamped;
  for (const auto& [offset, batch] : batches) {
    if (offset < from || offset >= to) continue;
    std::string bytes = batch.ToString();
    records::Stamp(bytes.data(), offset, log.epochs().EpochAt(offset).value_or(LeaderEpoch(0)));
    stamped += bytes;
  }
  return Bytes::FromString(std::move(stamped));
}

}  // namespace weir::partition

// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/core/control_batches.h"

#include <string>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/records/batch.h"
#include "common/records/batch_builder.h"

namespace weir::mirror {
namespace {

void AppendStamped(const Bytes& batch, Offset offset, LeaderEpoch epoch, std::string& batches) {
  const size_t position = batches.size();
  batches += batch.view();
  records::Stamp(&batches[position], offset, epoch);
}

}  // namespace

Bytes AbortMarkers(std::span<const records::ProducerLife> producers, Offset first,
                   LeaderEpoch epoch, WallTime now) {
  std::string batches;
  for (const records::ProducerLife& producer : producers) {
    const records::Marker abort{.producer = producer, .coordinator_epoch = LeaderEpoch(0)};
    AppendStamped(records::BatchOf(abort, now), first, epoch, batches);
    ++first;
  }
  return Bytes::FromString(std::move(batches));
}

Bytes SealingBatches(std::span<const records::ProducerLife> open, Offset first, LeaderEpoch epoch,
                     WallTime now) {
  if (PLANTED_BUG("mirror: open transactions are not aborted")) open = {};
  std::string batches = AbortMarkers(open, first, epoch, now).ToString();
  if (!PLANTED_BUG("mirror: producers are not reset")) {
    AppendStamped(records::ProducerResetBatch(now), first + std::ssize(open), epoch, batches);
  }
  return Bytes::FromString(std::move(batches));
}

Bytes EmptyBatchBefore(Offset end, LeaderEpoch epoch) {
  return records::AssembleBatch({.base_offset = end - int64_t{1},
                                 .leader_epoch = epoch,
                                 .base_timestamp = {-1},
                                 .max_timestamp = {-1}},
                                "");
}

}  // namespace weir::mirror

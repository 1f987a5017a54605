// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/replicas/gap_batches.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "common/records/batch.h"
#include "common/records/batch_builder.h"
#include "common/records/marker.h"

namespace weir::tier {

void ApplyBatches(const Bytes& batches, OffsetRange range, log::Producers& producers) {
  records::BatchRun run(batches, records::BatchRun::Check::kHeaders);
  while (const auto batch = run.Next().value_or(std::nullopt)) {
    const Offset end = batch->header.end_offset();
    if (end > range.start && end <= range.end) producers.Apply(batch->header);
  }
}

void AddOpenTransactions(const Bytes& batches, log::Producers& producers) {
  log::Producers folded;
  ApplyBatches(batches, {Offset(0), Offset::Max()}, folded);
  auto by_id = producers.by_id();
  for (const auto& [id, producer] : folded.by_id()) {
    if (producer.is_in_transaction && !by_id[id].is_in_transaction) by_id[id] = producer;
  }
  const Offset changed_end = std::max(producers.changed_end(), folded.changed_end());
  producers = log::Producers::Restored(std::move(by_id), changed_end, producers.evicted())
                  .value_or(producers);
}

std::set<ProducerId> CommittingProducers(const DataObject& object) {
  std::set<ProducerId> seen;
  std::set<ProducerId> committing;
  const auto note = [&](const records::Marker& marker) {
    if (seen.insert(marker.producer.id).second && marker.commits)
      committing.insert(marker.producer.id);
  };
  records::BatchRun run(object.batches, records::BatchRun::Check::kHeaders);
  while (const auto batch = run.Next().value_or(std::nullopt)) {
    const auto marker =
        records::MarkerIn(batch->header, batch->bytes.view().substr(records::kHeaderBytes));
    if (marker) note(*marker);
  }
  std::ranges::for_each(MarkersBeyond(object.index, object.producers), note);
  return committing;
}

Bytes GapBatches(const DataObject& before, OffsetRange gap, LeaderEpoch epoch,
                 const std::set<ProducerId>& committing) {
  std::map<Offset, Bytes> batches;
  std::vector<records::Marker> markers = MarkersBeyond(before.index, before.producers);
  auto marker = markers.begin();
  for (const log::AbortedTransaction& aborted : before.index.aborted) {
    if (aborted.marker < before.index.end) continue;
    if (aborted.marker >= gap.start && aborted.marker < gap.end) {
      batches.emplace(aborted.marker, records::BatchOf(*marker, kNoTime));
    }
    ++marker;
  }
  std::partition(marker, markers.end(), [&](const records::Marker& each) {
    return !committing.contains(each.producer.id);
  });
  for (Offset offset = gap.start; offset < gap.end && marker != markers.end(); ++offset) {
    if (batches.try_emplace(offset, records::BatchOf(*marker, kNoTime)).second) ++marker;
  }
  batches.try_emplace(gap.end - 1, records::AssembleBatch(
                                       {.base_timestamp = kNoTime, .max_timestamp = kNoTime}, ""));
  std::string stamped;
  for (const auto& [offset, batch] : batches) {
    stamped += batch.view();
    records::Stamp(&stamped[stamped.size() - batch.size()], offset, epoch);
  }
  return Bytes::FromString(std::move(stamped));
}

}  // namespace weir::tier

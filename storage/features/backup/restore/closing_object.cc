// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/restore/closing_object.h"

#include <glog/logging.h>

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "common/records/batch.h"
#include "common/records/marker.h"
#include "common/records/routed_batch.h"

namespace weir::tier {
namespace {

// Objects from before format version 13 do not say whether that batch was transactional. A marker
// for a producer without an open transaction has no effect.
bool EndsWithoutMarker(ProducerId id, const log::Producers::Producer& producer) {
  return !records::IsRouteProducer(id) && !producer.batches.empty() &&
         producer.batches.back().last == producer.last;
}

}  // namespace

std::optional<BuiltObject> BuildClosingObject(const DataObject& last, const Closing& closing) {
  ObjectBuilder builder(closing.end);
  log::Producers producers = last.producers;
  const auto add = [&](const Bytes& batch) {
    std::string stamped = batch.ToString();
    records::Stamp(stamped.data(), builder.end(), std::max(closing.epoch, LeaderEpoch(0)));
    CHECK(builder.Add(Bytes::FromString(std::move(stamped)), &producers));
  };
  std::vector<log::AbortedTransaction> listed;
  for (const records::Marker& marker : MarkersBeyond(last.index, last.producers)) {
    // Under another offset than in the earlier objects, readers would see two transactions.
    std::ranges::copy_if(last.index.aborted, std::back_inserter(listed), [&](const auto& aborted) {
      return aborted.producer == marker.producer.id && aborted.marker == builder.end();
    });
    add(records::BatchOf(marker, closing.now));
  }
  for (const auto& [id, producer] : last.producers.by_id()) {
    if (!closing.is_short || !EndsWithoutMarker(id, producers.by_id().at(id))) continue;
    add(records::BatchOf({{id, producer.epoch}, /*commits=*/true, LeaderEpoch(0)}, closing.now));
  }
  if (closing.resets_producers) add(records::ProducerResetBatch(closing.now));
  const Offset end = builder.end();
  if (end == closing.end) return std::nullopt;
  return std::move(builder).Finish(end, std::move(listed), producers, closing.now);
}

}  // namespace weir::tier

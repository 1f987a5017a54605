// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/restore/closing_object.h"

#include <glog/logging.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "common/records/batch.h"
#include "common/records/marker.h"
#include "common/records/routed_batch.h"

namespace weir::tier {
namespace {

// The producer state does not tell whether that batch was transactional. A marker for a producer
// without an open transaction has no effect.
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
  const auto add_marker = [&](ProducerId id, bool commits) {
    const auto known = producers.by_id().find(id);
    const ProducerEpoch epoch =
        known != producers.by_id().end() ? known->second.epoch : ProducerEpoch(0);
    add(records::BatchOf({{id, epoch}, commits, LeaderEpoch(0)}, closing.now));
  };
  std::vector<log::AbortedTransaction> listed;
  for (const log::AbortedTransaction& aborted : last.index.aborted) {
    if (aborted.marker < closing.end) continue;
    // Under another offset than in the earlier objects, readers would see two transactions.
    if (aborted.marker == builder.end()) listed.push_back(aborted);
    add_marker(aborted.producer, /*commits=*/false);
  }
  for (const auto& [id, producer] : last.producers.by_id()) {
    const bool is_open = closing.is_short && EndsWithoutMarker(id, producers.by_id().at(id));
    if (is_open) add_marker(id, /*commits=*/true);
  }
  if (closing.resets_producers) add(records::ProducerResetBatch(closing.now));
  const Offset end = builder.end();
  if (end == closing.end) return std::nullopt;
  return std::move(builder).Finish(end, std::move(listed), producers, closing.now);
}

}  // namespace weir::tier

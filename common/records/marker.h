// SPDX-License-Identifier: Apache-2.0
// What ends a transaction in a partition: a control batch of one record. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "common/records/batch.h"

namespace weir::records {

// Of a batch's attributes.
inline constexpr int16_t kTransactionalBit = 0x10;
inline constexpr int16_t kControlBit = 0x20;

// One life of a producer.
struct ProducerLife {
  ProducerId id = kNoProducer;
  ProducerEpoch epoch{-1};
  bool operator==(const ProducerLife&) const = default;
};

struct Marker {
  ProducerLife producer;
  bool commits = false;
  LeaderEpoch coordinator_epoch = kNoLeaderEpoch;
  bool operator==(const Marker&) const = default;
};

Bytes BatchOf(const Marker& marker, WallTime now);

// A control batch after which a log remembers none of its earlier producers, because their ids were
// another cluster's (docs/design/mirroring.md). Clients take it for an abort marker that ends
// nothing. It is not transactional, so compaction keeps it.
Bytes ProducerResetBatch(WallTime now);
bool IsProducerReset(const BatchHeader& header);

// `records` is what follows the header. Nothing where the batch is no marker, or one that Kafka's
// compaction has emptied.
std::optional<Marker> MarkerIn(const BatchHeader& header, std::string_view records);

}  // namespace weir::records

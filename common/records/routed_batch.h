// SPDX-License-Identifier: Apache-2.0
// What the header of a batch that a route writes says (docs/design/routes.md). Its producer id
// names the route and a source partition. Its producer epoch and last sequence hold its *source
// end*: one past the source offset of its last record. Pure.
#pragma once

#include <cstdint>

#include "common/base/ids.h"
#include "common/records/batch.h"

namespace weir::records {

// Controllers give out producer ids from 0, so they never get here.
inline constexpr ProducerId kFirstRouteProducer{int64_t{1} << 62};
// The low bits of a route's producer id. The route's tag takes the 34 above them.
inline constexpr int kRouteStreamBits = 28;

inline bool IsRouteProducer(ProducerId id) { return id >= kFirstRouteProducer; }

// The low bits of the metadata index at which a route was created.
inline LogIndex RouteTag(LogIndex created_in) {
  return LogIndex(created_in.value() & ((kFirstRouteProducer.value() >> kRouteStreamBits) - 1));
}

// `stream` tells the route's producers apart.
inline ProducerId RouteProducer(LogIndex created_in, uint32_t stream) {
  return ProducerId(kFirstRouteProducer.value() |
                    (RouteTag(created_in).value() << kRouteStreamBits) |
                    (stream & ((1U << kRouteStreamBits) - 1)));
}

inline LogIndex RouteTagOf(ProducerId id) {
  return RouteTag(LogIndex(id.value() >> kRouteStreamBits));
}

// A sequence has 31 bits and an epoch 15, so a header holds a source end modulo 2^46.
inline constexpr int64_t kSequenceCount = int64_t{1} << 31;
inline constexpr int64_t kSourceEndCount = kSequenceCount << 15;

// `header.last_offset_delta` must be set.
inline void SetSourceEnd(BatchHeader& header, Offset source_end) {
  const int64_t end = source_end.value() % kSourceEndCount;
  header.producer_epoch = ProducerEpoch(static_cast<int16_t>(end / kSequenceCount));
  header.base_sequence =
      static_cast<int32_t>((end + kSequenceCount - header.last_offset_delta) % kSequenceCount);
}

// Of all source ends that have this epoch and last sequence, the one closest to `near`.
inline Offset SourceEndOf(ProducerEpoch epoch, int32_t last_sequence, Offset near) {
  const int64_t stored = (epoch.value() * kSequenceCount) + last_sequence;
  const int64_t ahead = (stored - near.value()) & (kSourceEndCount - 1);
  return near + (ahead < kSourceEndCount / 2 ? ahead : ahead - kSourceEndCount);
}

}  // namespace weir::records

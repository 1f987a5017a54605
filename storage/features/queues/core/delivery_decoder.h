// SPDX-License-Identifier: Apache-2.0
// Turns the batches that a share partition delivers into the records of one response, up to a limit
// on their decompressed size. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/error_code.h"
#include "proto/admin/queues.pb.h"
#include "storage/broker/share/delivery.h"
#include "storage/features/queues/core/receipt.h"

namespace weir::queues {

// Each acquired offset is in exactly one of the three lists.
struct DecodedDelivery {
  std::vector<admin::v1::ReceivedRecord> records;
  // Beyond the limit.
  std::vector<share::AcquiredRange> surplus;
  std::vector<share::AcquiredRange> unreadable;
  // Set if anything is unreadable.
  std::optional<Refusal> error;
};

class DeliveryDecoder {
 public:
  // The first record is decoded even if it is larger than `bytes_max`.
  DeliveryDecoder(ReceiverId receiver, size_t bytes_max)
      : receiver_(receiver), bytes_max_(bytes_max) {}

  // All calls share the limit.
  DecodedDelivery Decode(PartitionIndex partition, const Pieces& batches,
                         const std::vector<share::AcquiredRange>& acquired);

 private:
  class Pass;

  // Counts the bytes, unless they exceed the limit. Then nothing fits any more, because a later
  // record must not overtake this one.
  bool TryTake(size_t bytes);

  const ReceiverId receiver_;
  const size_t bytes_max_;
  size_t bytes_ = 0;
  bool is_full_ = false;
};

}  // namespace weir::queues

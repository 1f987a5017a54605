// SPDX-License-Identifier: Apache-2.0
// The headers of idempotent batches that were refused because this node did not lead their
// partition yet. Without them the next batch in flight could become the producer's first, and no
// retry of the refused one could succeed (KAFKA-15591). Takes the time as an argument.
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/records/batch.h"

namespace weir::broker {

class EarlyBatches {
 public:
  // A batch that was in flight with a refused one arrives sooner than that.
  static constexpr Duration kKeptFor = std::chrono::seconds(30);
  static constexpr size_t kCountMax = 10'000;

  void Add(const PartitionId& partition, const Bytes& batch, Instant now) {
    const auto header = records::ParseHeader(batch.view());
    if (!header || header->base_sequence < 0) return;
    ForgetOld(now);
    if (earliest_.size() >= kCountMax) return;
    const std::pair order(header->producer_epoch, -header->base_sequence);
    const auto [at, is_new] = earliest_.try_emplace({partition, header->producer_id});
    if (!is_new && order < at->second.order) return;
    at->second = {order, Bytes::FromString(batch.Slice(0, records::kHeaderBytes).ToString()), now};
  }

  // Returns the earliest header of each producer, and forgets them.
  std::vector<Bytes> Take(const PartitionId& partition, Instant now) {
    std::vector<Bytes> headers;
    auto at = earliest_.lower_bound({partition, ProducerId(0)});
    for (; at != earliest_.end() && at->first.first == partition; at = earliest_.erase(at)) {
      if (now - at->second.refused_at < kKeptFor) headers.push_back(at->second.header);
    }
    return headers;
  }

 private:
  struct Refused {
    // Of one producer's batches, the greatest must be appended first.
    std::pair<ProducerEpoch, int32_t> order;
    Bytes header;
    Instant refused_at;
  };

  void ForgetOld(Instant now) {
    if (now < next_sweep_) return;
    next_sweep_ = now + kKeptFor;
    std::erase_if(earliest_,
                  [now](const auto& each) { return now - each.second.refused_at >= kKeptFor; });
  }

  std::map<std::pair<PartitionId, ProducerId>, Refused> earliest_;
  Instant next_sweep_;
};

}  // namespace weir::broker

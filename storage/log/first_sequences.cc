// SPDX-License-Identifier: Apache-2.0
#include "storage/log/first_sequences.h"

#include <algorithm>
#include <string>

namespace weir::log {

void FirstSequences::Observe(const records::BatchHeader& header, TransactionProtocol protocol) {
  if (header.base_sequence < 0) return;
  if (by_producer_.size() >= kProducersMax && !by_producer_.contains(header.producer_id)) {
    by_producer_.erase(by_producer_.begin());
  }
  const First seen{header.producer_epoch,
                   protocol == TransactionProtocol::kV2 ? 0 : header.base_sequence};
  First& first = by_producer_.try_emplace(header.producer_id, seen).first->second;
  if (seen.epoch > first.epoch) first = seen;
  if (seen.epoch == first.epoch) first.sequence = std::min(first.sequence, seen.sequence);
}

Answer<void> FirstSequences::Check(const records::BatchHeader& header) const {
  const auto found = by_producer_.find(header.producer_id);
  if (found == by_producer_.end()) return {};
  const First& first = found->second;
  if (header.producer_epoch != first.epoch || header.base_sequence <= first.sequence) return {};
  return Refuse(ErrorCode::kOutOfOrderSequenceNumber,
                "producer " + std::to_string(header.producer_id.value()) + " (epoch " +
                    std::to_string(header.producer_epoch.value()) + ") sent sequence " +
                    std::to_string(header.base_sequence) + "; its first batch here must have " +
                    std::to_string(first.sequence));
}

}  // namespace weir::log

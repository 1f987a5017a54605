// SPDX-License-Identifier: Apache-2.0
#include "storage/log/first_sequences.h"

#include <glog/logging.h>

#include <iterator>
#include <string>

namespace weir::log {
namespace {

// An idempotent producer has no more in flight.
constexpr size_t kInFlightMax = 5;

// Clients retry CORRUPT_MESSAGE. They retry OUT_OF_ORDER_SEQUENCE_NUMBER only behind an earlier
// batch, and in order.
bool IsFinal(ErrorCode code) {
  switch (code) {
    case ErrorCode::kMessageTooLarge:
    case ErrorCode::kRecordListTooLarge:
    case ErrorCode::kInvalidRecord:
    case ErrorCode::kInvalidTimestamp:
    case ErrorCode::kUnsupportedForMessageFormat:
    case ErrorCode::kUnsupportedCompressionType:
    case ErrorCode::kInvalidTopicException:
    case ErrorCode::kPolicyViolation:
    case ErrorCode::kOutOfOrderSequenceNumber:
      return true;
    default:
      return false;
  }
}

}  // namespace

void FirstSequences::Observe(const records::BatchHeader& header, TransactionProtocol protocol,
                             Instant now) {
  if (header.base_sequence < 0) return;
  if (by_producer_.size() >= kProducersMax && !by_producer_.contains(header.producer_id)) {
    by_producer_.erase(by_producer_.begin());
  }
  const Pending none{header.producer_epoch};
  Pending& pending = by_producer_.try_emplace(header.producer_id, none).first->second;
  if (header.producer_epoch < pending.epoch) return;
  if (header.producer_epoch > pending.epoch) pending = none;
  auto& arrivals = pending.arrivals;
  if (!header.is_transactional()) {
    std::erase_if(arrivals, [now](const auto& each) {
      return now - each.second.at >= each.second.awaited_for;
    });
  }
  arrivals[protocol == TransactionProtocol::kV2 ? 0 : header.base_sequence] = {now};
  if (arrivals.size() > kInFlightMax) arrivals.erase(std::prev(arrivals.end()));
}

void FirstSequences::ObserveRejection(const records::BatchHeader& header, ErrorCode code) {
  if (header.is_transactional() || !IsFinal(code)) return;
  const auto found = by_producer_.find(header.producer_id);
  if (found == by_producer_.end() || found->second.epoch != header.producer_epoch) return;
  auto& arrivals = found->second.arrivals;
  const auto arrival = arrivals.find(header.base_sequence);
  if (arrival == arrivals.end()) return;
  if (code == ErrorCode::kMessageTooLarge && header.count > 1) {
    arrival->second.awaited_for = kSplitWithin;
    return;
  }
  arrivals.erase(arrival);
  if (arrivals.empty()) by_producer_.erase(found);
}

Answer<void> FirstSequences::Check(const records::BatchHeader& header) const {
  const auto found = by_producer_.find(header.producer_id);
  if (found == by_producer_.end()) return {};
  const Pending& pending = found->second;
  CHECK(!pending.arrivals.empty());
  const int32_t first = pending.arrivals.begin()->first;
  if (header.producer_epoch != pending.epoch || header.base_sequence <= first) return {};
  return Refuse(ErrorCode::kOutOfOrderSequenceNumber,
                "producer " + std::to_string(header.producer_id.value()) + " (epoch " +
                    std::to_string(header.producer_epoch.value()) + ") sent sequence " +
                    std::to_string(header.base_sequence) + "; its first batch here must have " +
                    std::to_string(first));
}

}  // namespace weir::log

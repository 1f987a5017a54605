// SPDX-License-Identifier: Apache-2.0
// The sequence number with which an idempotent producer must start in a log that has no state for
// it. Without it, a second batch would be accepted after the first was rejected, and no retry of
// the first could ever succeed. A value, kept in the leader's memory only.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/records/batch.h"

namespace weir::log {

// In protocol 2 (KIP-890), every transaction has a new epoch, and so starts at sequence 0. In
// protocol 1, sequences continue across transactions, also where the log has expired the producer.
enum class TransactionProtocol { kV1, kV2 };

class FirstSequences {
 public:
  // Beyond this many producers, the one with the lowest id is dropped.
  static constexpr size_t kProducersMax = 10'000;

  // The batch has arrived, whether or not it will be accepted.
  void Observe(const records::BatchHeader& header, TransactionProtocol protocol);
  // OUT_OF_ORDER_SEQUENCE_NUMBER if an earlier batch of the same epoch must be appended first.
  Answer<void> Check(const records::BatchHeader& header) const;
  // The log has state for this producer now.
  void Erase(ProducerId producer) { by_producer_.erase(producer); }

 private:
  struct First {
    ProducerEpoch epoch;
    int32_t sequence = 0;
  };

  std::map<ProducerId, First> by_producer_;
};

}  // namespace weir::log

// SPDX-License-Identifier: Apache-2.0
// The sequence number with which an idempotent producer must start in a log that has no state for
// it. Without it, a second batch would be accepted after the first was rejected, and no retry of
// the first could ever succeed. A value, kept in the leader's memory only. Takes the time as an
// argument.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/records/batch.h"

namespace weir::log {

// In protocol 2 (KIP-890), every transaction has a new epoch, and so starts at sequence 0. In
// protocol 1, sequences continue across transactions, also where the log has expired the producer.
enum class TransactionProtocol { kV1, kV2 };

class FirstSequences {
 public:
  // Beyond this many producers, the one with the lowest id is dropped.
  static constexpr size_t kProducersMax = 10'000;
  // A batch that has not come again for so long is given up, or is rejected before it gets here, as
  // by an ACL. It is twice the default of request.timeout.ms.
  static constexpr Duration kRetriedWithin = std::chrono::minutes(1);
  // Java splits a batch of several records that is too large, and sends the parts at once. Other
  // clients give it up.
  static constexpr Duration kSplitWithin = std::chrono::seconds(5);

  // The batch has arrived, whether or not it will be accepted.
  void Observe(const records::BatchHeader& header, TransactionProtocol protocol, Instant now);
  // Later batches stop waiting for one that its producer will not retry. As in Kafka, those of a
  // transaction wait on, since the transaction must not commit without it.
  void ObserveRejection(const records::BatchHeader& header, ErrorCode code);
  // OUT_OF_ORDER_SEQUENCE_NUMBER if an earlier batch of the same epoch must be appended first.
  Answer<void> Check(const records::BatchHeader& header) const;
  // The log has state for this producer now.
  void Erase(ProducerId producer) { by_producer_.erase(producer); }

 private:
  struct Arrival {
    Instant at;
    Duration awaited_for = kRetriedWithin;
  };

  struct Pending {
    ProducerEpoch epoch;
    // By sequence. Invariant: not empty.
    std::map<int32_t, Arrival> arrivals = {};
  };

  std::map<ProducerId, Pending> by_producer_;
};

}  // namespace weir::log

// SPDX-License-Identifier: Apache-2.0
// What one partition of __transaction_state says: the last record of each transactional id. Copies
// share what they have in common.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "common/collections/persistent_map.h"
#include "common/records/marker.h"
#include "storage/coordinator/core/record.h"
#include "storage/coordinator/core/topic_partition.h"

namespace weir::coordinator::txn {

using records::ProducerLife;

// In Kafka's numbers.
enum class Status : int8_t {
  kEmpty,
  kOngoing,
  kPrepareCommit,
  kPrepareAbort,
  kCompleteCommit,
  kCompleteAbort
};
// In Kafka's words, by those numbers.
inline constexpr std::string_view kStatusNames[] = {
    "Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort"};
inline std::string_view NameOf(Status status) { return kStatusNames[static_cast<int>(status)]; }

struct Transaction {
  ProducerLife producer;
  // Where its epochs were used up: the id that it had, and the one that it will have.
  ProducerId previous_id = kNoProducer;
  ProducerId next_id = kNoProducer;
  Duration timeout{};
  Status status = Status::kEmpty;
  std::set<TopicPartition> partitions;
  WallTime changed_at;
  WallTime began_at{-1};
  // Its end raised the epoch, and the producer of the epoch before may go on with that (KIP-890).
  bool hands_epoch_on = false;
  bool operator==(const Transaction&) const = default;

  // It is decided, and its markers are under way.
  bool is_ending() const {
    return status == Status::kPrepareCommit || status == Status::kPrepareAbort;
  }
  bool is_decided() const { return status != Status::kEmpty && status != Status::kOngoing; }
  bool commits() const {
    return status == Status::kPrepareCommit || status == Status::kCompleteCommit;
  }
};

using State = PersistentMap<std::string, Transaction>;

State Apply(State state, const records::BatchHeader& header, const Bytes& batch);
// What is no record of a transaction changes nothing.
void ApplyRecord(State& state, std::string_view key, std::optional<std::string_view> value);
// Null makes a tombstone.
Record RecordOf(std::string_view id, const Transaction* transaction);

}  // namespace weir::coordinator::txn

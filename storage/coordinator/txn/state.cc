// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/txn/state.h"

#include <chrono>
#include <iterator>
#include <utility>

#include "storage/kafka/schema/transaction_records.h"

namespace weir::coordinator::txn {
namespace {

using Value = kafka::TransactionLogValue;

constexpr int16_t kKeyType = 0;
constexpr int16_t kValueVersion = 1;
constexpr int16_t kProtocolThatRaises = 2;

}  // namespace

Record RecordOf(std::string_view id, const Transaction* transaction) {
  Record record{KeyBytes(kKeyType, kafka::TransactionLogKey{id})};
  if (transaction == nullptr) return record;
  const Transaction& its = *transaction;
  Value value{.producer_id = its.producer.id.value(),
              .previous_producer_id = its.previous_id.value(),
              .next_producer_id = its.next_id.value(),
              .producer_epoch = its.producer.epoch.value(),
              .transaction_timeout_ms = MillisecondsOf(its.timeout),
              .transaction_status = static_cast<int8_t>(its.status),
              .transaction_partitions = ByTopic<Value::Topic>(its.partitions),
              .transaction_last_update_timestamp_ms = its.changed_at.ms,
              .transaction_start_timestamp_ms = its.began_at.ms};
  if (its.hands_epoch_on) value.client_transaction_version = kProtocolThatRaises;
  if (its.status == Status::kEmpty) value.transaction_partitions.reset();
  record.value = ValueBytes(kValueVersion, value);
  return record;
}

void ApplyRecord(State& state, std::string_view key, std::optional<std::string_view> value) {
  const auto named = KeyIn<kafka::TransactionLogKey>(key);
  if (!named || PrefixOf(key) != kKeyType) return;
  const std::string id(named->transactional_id);
  if (!value) state.Erase(id);
  const auto read = value.and_then(ValueIn<Value>);
  if (!read || static_cast<uint8_t>(read->transaction_status) >= std::size(kStatusNames)) return;
  Transaction its{.producer = {ProducerId(read->producer_id), ProducerEpoch(read->producer_epoch)},
                  .previous_id = ProducerId(read->previous_producer_id),
                  .next_id = ProducerId(read->next_producer_id),
                  .timeout = std::chrono::milliseconds(read->transaction_timeout_ms),
                  .status = static_cast<Status>(read->transaction_status),
                  .changed_at = {read->transaction_last_update_timestamp_ms},
                  .began_at = {read->transaction_start_timestamp_ms},
                  .hands_epoch_on = read->client_transaction_version >= kProtocolThatRaises};
  if (read->transaction_partitions) its.partitions = OfTopics(*read->transaction_partitions);
  state.Set(id, std::move(its));
}

State Apply(State state, const records::BatchHeader& header, const Bytes& batch) {
  ForEachRecord(header, batch, [&](auto key, auto value) { ApplyRecord(state, key, value); });
  return state;
}

}  // namespace weir::coordinator::txn

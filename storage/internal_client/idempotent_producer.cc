// SPDX-License-Identifier: Apache-2.0
#include "storage/internal_client/idempotent_producer.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/planted_bug.h"
#include "common/codec/big_endian.h"
#include "common/codec/crc32c.h"
#include "common/records/batch.h"

namespace weir::storage {
namespace {

constexpr ProducerEpoch kLastEpoch{INT16_MAX - 1};

}  // namespace

Bytes WithProducer(const Bytes& batch, ProducerId id, ProducerEpoch epoch) {
  constexpr size_t kProducerIdAt = 43;
  constexpr size_t kProducerEpochAt = 51;
  constexpr size_t kBaseSequenceAt = 53;
  std::string bytes = batch.ToString();
  codec::StoreBigEndian<int64_t>(id.value(), &bytes.at(kProducerIdAt));
  codec::StoreBigEndian<int16_t>(epoch.value(), &bytes.at(kProducerEpochAt));
  codec::StoreBigEndian<int32_t>(0, &bytes.at(kBaseSequenceAt));
  const std::string_view covered = std::string_view(bytes).substr(records::kChecksumCoversFrom);
  codec::StoreBigEndian<uint32_t>(codec::Crc32c(covered), &bytes.at(records::kChecksumAt));
  return Bytes::FromString(std::move(bytes));
}

bool IdempotentProducer::IsWorthRepeating(ErrorCode code) {
  switch (code) {
    case ErrorCode::kCorruptMessage:
    case ErrorCode::kInvalidProducerEpoch:
    case ErrorCode::kInvalidRecord:
    case ErrorCode::kInvalidTimestamp:
    case ErrorCode::kMessageTooLarge:
    case ErrorCode::kOutOfOrderSequenceNumber:
    case ErrorCode::kRecordListTooLarge:
      return false;
    default:
      return !PLANTED_BUG("queues: an append is built anew after a time-out");
  }
}

host::Task<Answer<Bytes>> IdempotentProducer::IdentifyAs(std::shared_ptr<Identity> last,
                                                         InternalClient client, Bytes batch) {
  if (last->id != kNoProducer && last->epoch < kLastEpoch) {
    ++last->epoch;
  } else {
    const Answer<ProducerId> id = co_await client.NextProducerId();
    if (!id) co_return std::unexpected(id.error());
    *last = {*id, ProducerEpoch(0)};
  }
  co_return WithProducer(batch, last->id, last->epoch);
}

}  // namespace weir::storage

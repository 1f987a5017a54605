// SPDX-License-Identifier: Apache-2.0
#include "storage/internal_client/resumable_append.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "common/codec/big_endian.h"
#include "common/codec/crc32c.h"
#include "common/records/batch.h"

namespace weir::storage {
namespace {

// `batch` as the first one of this producer epoch.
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

}  // namespace

host::Task<Answer<void>> AppendOnce(InternalClient client, PartitionId partition,
                                    ResumableBatch batch, Duration work_time) {
  auto append = client.Produce(
      partition, WithProducer(std::exchange(batch.bytes, {}), batch.producer, batch.end), work_time,
      batch.first);
  const Answer<Offset> appended = co_await append;
  if (appended || IsSuperseded(appended.error().code)) co_return Answer<void>();
  co_return std::unexpected(appended.error());
}

}  // namespace weir::storage

// SPDX-License-Identifier: Apache-2.0
#include "common/records/marker.h"

#include <string>

#include "common/codec/reader.h"
#include "common/codec/writer.h"
#include "common/records/batch_builder.h"
#include "common/records/record_reader.h"

namespace weir::records {
namespace {

constexpr int16_t kVersion = 0;
constexpr int16_t kAbort = 0;
constexpr int16_t kCommit = 1;
// The last id below those of routes, which no controller reaches.
constexpr ProducerId kResetProducer{(int64_t{1} << 62) - 1};

template <class Number>
std::string Versioned(Number number) {
  std::string bytes;
  codec::Writer out(&bytes);
  out.Fixed(kVersion);
  out.Fixed(number);
  return bytes;
}

template <class Number>
std::optional<Number> BehindVersion(std::optional<std::string_view> bytes) {
  codec::Reader in(bytes.value_or(""));
  in.Fixed<int16_t>();
  const auto number = in.Fixed<Number>();
  return in.failed() ? std::nullopt : std::optional(number);
}

}  // namespace

Bytes BatchOf(const Marker& marker, WallTime now) {
  BatchBuilder batch;
  batch.SetAttributes(kTransactionalBit | kControlBit);
  batch.SetProducer(marker.producer.id, marker.producer.epoch, kNoSequence);
  batch.Add(now, Versioned(marker.commits ? kCommit : kAbort),
            Versioned(marker.coordinator_epoch.value()));
  return batch.Build();
}

Bytes ProducerResetBatch(WallTime now) {
  return AssembleBatch({.attributes = kControlBit,
                        .base_timestamp = now,
                        .max_timestamp = now,
                        .producer_id = kResetProducer,
                        .producer_epoch = ProducerEpoch(0)},
                       "");
}

bool IsProducerReset(const BatchHeader& header) {
  return header.is_control() && !header.is_transactional() && header.producer_id == kResetProducer;
}

std::optional<Marker> MarkerIn(const BatchHeader& header, std::string_view records) {
  if (!header.is_control() || !header.is_transactional()) return std::nullopt;
  const auto record = RecordReader::OfContents(header, records).Next();
  if (!record || !*record) return std::nullopt;
  const auto type = BehindVersion<int16_t>((*record)->key);
  const auto epoch = BehindVersion<int32_t>((*record)->value);
  if (!epoch || (type != kAbort && type != kCommit)) return std::nullopt;
  return Marker{{header.producer_id, header.producer_epoch}, type == kCommit, LeaderEpoch(*epoch)};
}

}  // namespace weir::records

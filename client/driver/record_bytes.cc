// SPDX-License-Identifier: Apache-2.0
#include "client/driver/record_bytes.h"

#include <glog/logging.h>

#include <utility>

#include "client/driver/batch_decoder.h"
#include "common/records/batch.h"
#include "common/records/batch_builder.h"
#include "common/records/contents.h"

namespace weir::client {
namespace {

std::optional<std::string_view> ViewOf(const std::optional<Bytes>& bytes) {
  return bytes ? std::optional(bytes->view()) : std::nullopt;
}

}  // namespace

Bytes EncodeBatch(const Batch& batch, codec::Compression compression) {
  records::BatchBuilder builder;
  std::vector<records::Header> headers;
  for (const Record& record : batch.records) {
    headers.clear();
    for (const Header& header : record.headers) {
      headers.push_back({header.key, ViewOf(header.value)});
    }
    builder.Add(record.timestamp, ViewOf(record.key), ViewOf(record.value), headers);
  }
  if (batch.sequence >= 0) {
    builder.SetProducer(batch.identity.id, batch.identity.epoch, batch.sequence);
  }
  Bytes plain = builder.Build();
  if (compression == codec::Compression::kNone) return plain;
  auto header = records::ParseHeader(plain.view());
  CHECK(header) << header.error();
  Bytes packed = records::Repacked(*header, plain.view().substr(records::kHeaderBytes), compression,
                                   codec::kUsualLevel);
  return packed.size() < plain.size() ? packed : plain;
}

Answer<std::vector<ReadRecord>> DecodeBatches(const Bytes& bytes) {
  std::vector<ReadRecord> records;
  RETURN_IF_ERROR(BatchDecoder(bytes).Decode(SIZE_MAX, records));
  return records;
}

}  // namespace weir::client

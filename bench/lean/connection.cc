// SPDX-License-Identifier: Apache-2.0
#include "bench/lean/connection.h"

namespace weir::bench {

std::vector<Address> Connection::Leaders() {
  socket_.Send(EncodeRequest(
      {.api = ApiKey::kMetadata, .correlation_id = requests_++, .partition = {topic_}}));
  return DecodeMetadataResponse(socket_.ReceiveFrame(buffer_), responses_++);
}

FetchResult Connection::Fetch(int32_t partition, Offset offset, int32_t max_bytes) {
  socket_.Send(EncodeRequest({.api = ApiKey::kFetch,
                              .correlation_id = requests_++,
                              .partition = {topic_, partition},
                              .offset = offset,
                              .max_bytes = max_bytes}));
  return DecodeFetchResponse(socket_.ReceiveFrame(buffer_), responses_++);
}

void Connection::SendProduce(int32_t partition, const PrebuiltBatch& batch) {
  socket_.Send(EncodeRequest({.api = ApiKey::kProduce,
                              .correlation_id = requests_++,
                              .partition = {topic_, partition},
                              .batch = batch.bytes()}),
               /*has_more=*/true);
  socket_.SendFile(batch.file(), batch.bytes().size());
}

ProduceResult Connection::ReceiveProduce() {
  return DecodeProduceResponse(socket_.ReceiveFrame(buffer_), responses_++);
}

}  // namespace weir::bench

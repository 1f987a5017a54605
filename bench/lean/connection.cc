// SPDX-License-Identifier: Apache-2.0
#include "bench/lean/connection.h"

#include <glog/logging.h>

namespace weir::bench {

Connection::Connection(const Address& broker, std::string topic, const Security& security)
    : socket_(Socket::Connect(broker)), topic_(std::move(topic)) {
  if (!security.ca_file.empty()) socket_.StartTls(security.ca_file);
  if (security.user.empty()) return;
  for (const std::string& request : EncodePlainLogin(security.user, security.password)) {
    socket_.Send(request);
    CHECK_EQ(DecodeLoginResponse(socket_.ReceiveFrame(buffer_)), 0)
        << broker.ToString() << " refused the login of " << security.user << " with SASL PLAIN";
  }
}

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
  if (socket_.has_tls()) return socket_.Send(batch.bytes());
  socket_.SendFile(batch.file(), 0, batch.bytes().size());
}

ProduceResult Connection::ReceiveProduce() {
  return DecodeProduceResponse(socket_.ReceiveFrame(buffer_), responses_++);
}

}  // namespace weir::bench

// SPDX-License-Identifier: Apache-2.0
#include "bench/floor/messages.h"

#include "bench/lean/frame.h"

namespace weir::bench {

Request DecodeRequest(std::string_view frame) {
  FrameParser in(frame);
  Request request{.api = static_cast<ApiKey>(in.Int16())};
  CHECK_EQ(in.Int16(), VersionOf(request.api));
  request.correlation_id = in.Int32();
  in.String();  // client_id
  switch (request.api) {
    case ApiKey::kMetadata:
      CHECK_EQ(in.Size(), 1u) << "topics";
      request.partition.topic = in.String();
      break;
    case ApiKey::kProduce:
      in.String();  // transactional_id
      request.acks = in.Int16();
      in.Int32();  // timeout_ms
      request.partition = in.OnlyPartition();
      request.batch = in.Batches();
      break;
    case ApiKey::kFetch:
      in.Skip(25);  // replica_id to session_epoch
      request.partition = in.OnlyPartition();
      in.Int32();  // current_leader_epoch
      request.offset = Offset(in.Int64());
      in.Int64();  // log_start_offset
      request.max_bytes = in.Int32();
      break;
  }
  return request;
}

std::string EncodeMetadataResponse(const Request& request, std::span<const Address> brokers,
                                   int32_t partitions) {
  FrameWriter out;
  out.Int32(request.correlation_id).Int32(/*throttle_time_ms=*/0).Size(brokers.size());
  int32_t count = 0;
  for (const Address& broker : brokers) {
    out.Int32(count++).String(broker.host).Int32(broker.port).Int16(/*rack=*/kNullString);
  }
  out.Int16(/*cluster_id=*/kNullString).Int32(/*controller_id=*/0);
  out.Size(1).Int16(/*error=*/0).String(request.partition.topic).Int8(/*is_internal=*/0);
  out.Int32(partitions);
  for (int32_t index = 0; index < partitions; ++index) {
    out.Int16(/*error=*/0).Int32(index).Int32(index % count).Size(/*replicas=*/0).Size(/*isr=*/0);
  }
  return out.Finish();
}

std::string EncodeProduceResponse(const Request& request, Offset base_offset) {
  FrameWriter out;
  out.Int32(request.correlation_id).OnlyPartition(request.partition).Int16(/*error=*/0);
  out.Int64(base_offset.value()).Int64(/*log_append_time_ms=*/-1).Int64(/*log_start_offset=*/0);
  return out.Int32(/*throttle_time_ms=*/0).Finish();
}

std::string EncodeFetchResponse(const Request& request, int16_t error, Offset high_watermark,
                                size_t batch_bytes) {
  FrameWriter out;
  out.Int32(request.correlation_id).Int32(/*throttle_time_ms=*/0).Int16(/*error=*/0);
  out.Int32(/*session_id=*/0).OnlyPartition(request.partition).Int16(error);
  out.Int64(high_watermark.value()).Int64(/*last_stable_offset=*/high_watermark.value());
  out.Int64(/*log_start_offset=*/0).Size(/*aborted_transactions=*/0);
  out.Int32(/*preferred_read_replica=*/-1).Size(batch_bytes);
  return out.Finish(batch_bytes);
}

}  // namespace weir::bench

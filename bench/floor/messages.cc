// SPDX-License-Identifier: Apache-2.0
#include "bench/floor/messages.h"

#include <array>
#include <utility>

#include "bench/lean/frame.h"

namespace weir::bench {

namespace {

constexpr int64_t kEarliestTimestamp = -2;

FetchPosition DecodePosition(FrameParser& in) {
  FetchPosition position{.partition = in.Int32()};
  in.Int32();  // current_leader_epoch
  position.offset = Offset(in.Int64());
  in.Int64();  // log_start_offset
  position.max_bytes = in.Size();
  return position;
}

}  // namespace

ReceivedRequest DecodeRequest(std::string_view frame) {
  FrameParser in(frame);
  ReceivedRequest request;
  request.api = static_cast<ApiKey>(in.Int16());
  CHECK_EQ(in.Int16(), VersionOf(request.api));
  request.correlation_id = in.Int32();
  in.String();  // client_id
  switch (request.api) {
    case ApiKey::kMetadata:
      if (in.Size() > 0) request.partition.topic = in.String();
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
      CHECK_EQ(in.Size(), 1U) << "topics";
      request.partition.topic = in.String();
      request.positions.resize(in.Size());
      for (FetchPosition& position : request.positions) position = DecodePosition(in);
      break;
    case ApiKey::kListOffsets:
      in.Int32();  // replica_id
      request.partition = in.OnlyPartition();
      request.wants_log_start = in.Int64() == kEarliestTimestamp;
      break;
    case ApiKey::kApiVersions:
    case ApiKey::kInitProducerId:
      break;
  }
  return request;
}

// librdkafka infers features from old versions, but then sends the newest.
std::string EncodeApiVersionsResponse(const Request& request) {
  constexpr std::array kApis = {ApiKey::kProduce,  ApiKey::kFetch,       ApiKey::kListOffsets,
                                ApiKey::kMetadata, ApiKey::kApiVersions, ApiKey::kInitProducerId};
  FrameWriter out;
  out.Int32(request.correlation_id).Int16(/*error=*/0).Int8(/*compact_size=*/kApis.size() + 1);
  for (const ApiKey api : kApis) {
    out.Int16(std::to_underlying(api)).Int16(0).Int16(VersionOf(api)).Int8(/*tags=*/0);
  }
  return out.Int32(/*throttle_time_ms=*/0).Int8(/*tags=*/0).Finish();
}

std::string EncodeInitProducerIdResponse(const Request& request) {
  FrameWriter out;
  out.Int32(request.correlation_id).Int32(/*throttle_time_ms=*/0).Int16(/*error=*/0);
  return out.Int64(/*producer_id=*/1).Int16(/*producer_epoch=*/0).Finish();
}

std::string EncodeListOffsetsResponse(const Request& request, Offset offset) {
  FrameWriter out;
  out.Int32(request.correlation_id).OnlyPartition(request.partition).Int16(/*error=*/0);
  return out.Int64(/*timestamp=*/-1).Int64(offset.value()).Finish();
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
  if (request.partition.topic.empty()) return out.Size(/*topics=*/0).Finish();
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

std::string EncodeFetchHeader(const Request& request,
                              std::span<const BatchIndex::Found> partitions) {
  static const size_t kHeaderBytes = EncodePartitionHeader({}, {}).size();
  size_t bytes = 0;
  for (const BatchIndex::Found& found : partitions) bytes += kHeaderBytes + found.bytes;
  FrameWriter out;
  out.Int32(request.correlation_id).Int32(/*throttle_time_ms=*/0).Int16(/*error=*/0);
  out.Int32(/*session_id=*/0).Size(1).String(request.partition.topic).Size(partitions.size());
  return out.Finish(bytes);
}

std::string EncodePartitionHeader(const FetchPosition& position, const BatchIndex::Found& found) {
  FrameWriter out;
  out.Int32(position.partition);
  out.Int16(position.offset > found.end_offset ? kOffsetOutOfRange : int16_t{0});
  out.Int64(found.end_offset.value()).Int64(/*last_stable_offset=*/found.end_offset.value());
  out.Int64(/*log_start_offset=*/0).Size(/*aborted_transactions=*/0);
  out.Int32(/*preferred_read_replica=*/-1).Size(found.bytes);
  return out.Finish().substr(sizeof(int32_t));
}

}  // namespace weir::bench

// SPDX-License-Identifier: Apache-2.0
#include "bench/lean/protocol.h"

#include <glog/logging.h>

#include <map>
#include <utility>

#include "bench/lean/frame.h"

namespace weir::bench {
namespace {

constexpr int32_t kProduceTimeoutMs = 120'000;
constexpr int32_t kFetchWaitMs = 500;

}  // namespace

int16_t VersionOf(ApiKey api) {
  switch (api) {
    case ApiKey::kProduce:
      return 7;
    case ApiKey::kFetch:
      return 11;
    case ApiKey::kListOffsets:
    case ApiKey::kInitProducerId:
      return 1;
    case ApiKey::kMetadata:
      return 4;
    case ApiKey::kApiVersions:
      return 3;
  }
  LOG(FATAL) << "API " << std::to_underlying(api) << " is not supported";
}

std::array<std::string, 2> EncodePlainLogin(std::string_view user, std::string_view password) {
  constexpr int16_t kSaslHandshake = 17;
  constexpr int16_t kSaslAuthenticate = 36;
  const auto header = [](int16_t api) {
    FrameWriter out;
    out.Int16(api).Int16(/*version=*/1).Int32(/*correlation_id=*/0).String("lean");
    return out;
  };
  const std::string token = '\0' + std::string(user) + '\0' + std::string(password);
  return {header(kSaslHandshake).String("PLAIN").Finish(),
          header(kSaslAuthenticate).Size(token.size()).Finish(token.size()) + token};
}

int16_t DecodeLoginResponse(std::string_view frame) { return FrameParser(frame, 0).Int16(); }

std::string EncodeRequest(const Request& request) {
  FrameWriter out;
  out.Int16(std::to_underlying(request.api)).Int16(VersionOf(request.api));
  out.Int32(request.correlation_id).String("lean");
  switch (request.api) {
    case ApiKey::kMetadata:
      out.Size(1).String(request.partition.topic).Int8(/*allow_auto_topic_creation=*/0);
      break;
    case ApiKey::kProduce:
      out.Int16(/*transactional_id=*/kNullString).Int16(request.acks).Int32(kProduceTimeoutMs);
      out.OnlyPartition(request.partition).Size(request.batch.size());
      break;
    case ApiKey::kFetch:
      out.Int32(/*replica_id=*/-1).Int32(kFetchWaitMs).Int32(/*min_bytes=*/1);
      out.Int32(request.max_bytes).Int8(/*isolation_level=*/0);
      out.Int32(/*session_id=*/0).Int32(/*session_epoch=*/-1);
      out.OnlyPartition(request.partition).Int32(/*current_leader_epoch=*/-1);
      out.Int64(request.offset.value()).Int64(/*log_start_offset=*/-1).Int32(request.max_bytes);
      out.Size(/*forgotten_topics=*/0).String(/*rack_id=*/"");
      break;
    default:
      LOG(FATAL) << "the lean client sends only Metadata, Produce and Fetch";
  }
  return out.Finish(request.batch.size());
}

std::vector<Address> DecodeMetadataResponse(std::string_view frame, int32_t correlation_id) {
  FrameParser in(frame, correlation_id);
  in.Int32();  // throttle_time_ms
  std::map<int32_t, Address> brokers;
  for (size_t left = in.Size(); left > 0; --left) {
    const int32_t id = in.Int32();
    brokers[id] = {in.String(), in.Int32()};
    in.String();  // rack
  }
  in.String();  // cluster_id
  in.Int32();   // controller_id
  CHECK_EQ(in.Size(), 1u) << "topics";
  if (in.Int16() != 0) return {};
  in.String();  // name
  in.Skip(1);   // is_internal
  std::vector<Address> leaders(in.Size());
  for (size_t left = leaders.size(); left > 0; --left) {
    in.Int16();  // error_code
    const auto index = static_cast<size_t>(in.Int32());
    const auto leader = brokers.find(in.Int32());
    if (leader == brokers.end()) return {};
    leaders.at(index) = leader->second;
    in.Skip(in.Size() * sizeof(int32_t));  // replica_nodes
    in.Skip(in.Size() * sizeof(int32_t));  // isr_nodes
  }
  return leaders;
}

ProduceResult DecodeProduceResponse(std::string_view frame, int32_t correlation_id) {
  FrameParser in(frame, correlation_id);
  in.OnlyPartition();
  return {.error = in.Int16(), .base_offset = Offset(in.Int64())};
}

FetchResult DecodeFetchResponse(std::string_view frame, int32_t correlation_id) {
  FrameParser in(frame, correlation_id);
  in.Int32();  // throttle_time_ms
  if (const int16_t error = in.Int16(); error != 0) return {.error = error};
  in.Int32();  // session_id
  in.OnlyPartition();
  FetchResult result{.error = in.Int16(), .high_watermark = Offset(in.Int64())};
  in.Int64();                                // last_stable_offset
  in.Int64();                                // log_start_offset
  in.Skip(in.Size() * 2 * sizeof(int64_t));  // aborted_transactions
  in.Int32();                                // preferred_read_replica
  result.batches = in.Batches();
  return result;
}

}  // namespace weir::bench

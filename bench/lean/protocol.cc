// SPDX-License-Identifier: Apache-2.0
#include "bench/lean/protocol.h"

#include <glog/logging.h>

#include <algorithm>
#include <map>
#include <utility>

#include "common/codec/reader.h"
#include "common/codec/writer.h"

namespace weir::bench {
namespace {

constexpr int16_t kNullString = -1;
constexpr int32_t kProduceTimeoutMs = 120'000;
constexpr int32_t kFetchWaitMs = 500;

int16_t VersionOf(ApiKey api) {
  switch (api) {
    case ApiKey::kProduce:
      return 7;
    case ApiKey::kFetch:
      return 11;
    case ApiKey::kMetadata:
      return 4;
  }
  LOG(FATAL) << "API " << std::to_underlying(api) << " is not Produce, Fetch or Metadata";
}

class FrameWriter {
 public:
  FrameWriter& Int8(int8_t value) { return Fixed(value); }
  FrameWriter& Int16(int16_t value) { return Fixed(value); }
  FrameWriter& Int32(int32_t value) { return Fixed(value); }
  FrameWriter& Int64(int64_t value) { return Fixed(value); }
  FrameWriter& Size(size_t value) { return Int32(static_cast<int32_t>(value)); }
  FrameWriter& String(std::string_view text) {
    Int16(static_cast<int16_t>(text.size()));
    frame_.append(text);
    return *this;
  }
  // An array of one topic, with an array of one partition.
  FrameWriter& OnlyPartition(const PartitionName& partition) {
    return Size(1).String(partition.topic).Size(1).Int32(partition.index);
  }
  std::string Finish(size_t bytes_to_follow = 0) {
    const size_t size = frame_.size() - sizeof(int32_t) + bytes_to_follow;
    codec::StoreBigEndian(static_cast<int32_t>(size), frame_.data());
    return std::move(frame_);
  }

 private:
  template <class T>
  FrameWriter& Fixed(T value) {
    codec::Writer(&frame_).Fixed(value);
    return *this;
  }

  std::string frame_ = std::string(sizeof(int32_t), '\0');
};

class FrameParser {
 public:
  explicit FrameParser(std::string_view frame) : in_(frame) {}
  FrameParser(std::string_view response, int32_t correlation_id) : in_(response) {
    CHECK_EQ(Int32(), correlation_id) << "a response is out of order";
  }
  ~FrameParser() { CHECK(!in_.failed()) << "a frame ends too early"; }

  int16_t Int16() { return in_.Fixed<int16_t>(); }
  int32_t Int32() { return in_.Fixed<int32_t>(); }
  int64_t Int64() { return in_.Fixed<int64_t>(); }
  // Null strings, arrays and records are read as empty.
  size_t Size() { return static_cast<size_t>(std::max(Int32(), 0)); }
  std::string String() {
    return std::string(in_.Run(static_cast<size_t>(std::max<int16_t>(Int16(), 0))));
  }
  std::string_view Batches() { return in_.Run(Size()); }
  void Skip(size_t bytes) { in_.Run(bytes); }
  PartitionName OnlyPartition() {
    CHECK_EQ(Size(), 1u) << "topics";
    std::string topic = String();
    CHECK_EQ(Size(), 1u) << "partitions";
    return {std::move(topic), Int32()};
  }

 private:
  codec::Reader in_;
};

}  // namespace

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
  }
  return out.Finish(request.batch.size());
}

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

std::string EncodeProduceResponse(const Request& request, Offset base_offset) {
  FrameWriter out;
  out.Int32(request.correlation_id).OnlyPartition(request.partition).Int16(/*error=*/0);
  out.Int64(base_offset.value()).Int64(/*log_append_time_ms=*/-1).Int64(/*log_start_offset=*/0);
  return out.Int32(/*throttle_time_ms=*/0).Finish();
}

ProduceResult DecodeProduceResponse(std::string_view frame, int32_t correlation_id) {
  FrameParser in(frame, correlation_id);
  in.OnlyPartition();
  return {.error = in.Int16(), .base_offset = Offset(in.Int64())};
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

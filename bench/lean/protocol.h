// SPDX-License-Identifier: Apache-2.0
// The part of Kafka's protocol that the lean client uses: Metadata v4, Produce v7 and
// Fetch v11, for one topic and one partition per request. It does not use Weir's codec, which is
// part of what is measured.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "bench/lean/socket.h"
#include "common/base/ids.h"

namespace weir::bench {

enum class ApiKey : int16_t {
  kProduce = 0,
  kFetch = 1,
  kListOffsets = 2,
  kMetadata = 3,
  kApiVersions = 18,
  kInitProducerId = 22,
};

int16_t VersionOf(ApiKey api);

inline constexpr int16_t kAcksAll = -1;
inline constexpr int16_t kOffsetOutOfRange = 1;

struct PartitionName {
  std::string topic;
  int32_t index = 0;
};

struct Request {
  ApiKey api = ApiKey::kMetadata;
  int32_t correlation_id = 0;
  // Metadata uses only the topic.
  PartitionName partition;
  // Of Produce.
  int16_t acks = kAcksAll;
  std::string_view batch;
  // Of Fetch.
  Offset offset;
  int32_t max_bytes = 0;
};

struct ProduceResult {
  int16_t error = 0;
  Offset base_offset;
};

struct FetchResult {
  int16_t error = 0;
  Offset high_watermark;
  std::string_view batches;
};

// Encoders return a frame with its size, but without the record batches that end it, so that the
// caller can send those without a copy. Decoders take a whole frame without its size, return views
// into it, and stop the process if it is malformed or has another correlation id.

std::string EncodeRequest(const Request& request);

// The two requests of a login with SASL PLAIN. Both responses begin with an error code.
std::array<std::string, 2> EncodePlainLogin(std::string_view user, std::string_view password);
int16_t DecodeLoginResponse(std::string_view frame);

// The leader of each partition. Empty if the topic is unknown or a partition has no leader.
std::vector<Address> DecodeMetadataResponse(std::string_view frame, int32_t correlation_id);

ProduceResult DecodeProduceResponse(std::string_view frame, int32_t correlation_id);

FetchResult DecodeFetchResponse(std::string_view frame, int32_t correlation_id);

}  // namespace weir::bench

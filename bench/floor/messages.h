// SPDX-License-Identifier: Apache-2.0
// The broker's side of bench/lean/protocol.h, and what else librdkafka 2.0 needs for an idempotent
// producer and a consumer without a group. A request names at most one topic.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "bench/floor/batch_index.h"
#include "bench/lean/protocol.h"

namespace weir::bench {

struct ReceivedRequest : Request {
  // Of Fetch, in the place of the one partition and its offset.
  std::vector<FetchPosition> positions;
  // Of ListOffsets.
  bool wants_log_start = false;
};

ReceivedRequest DecodeRequest(std::string_view frame);

std::string EncodeApiVersionsResponse(const Request& request);
std::string EncodeInitProducerIdResponse(const Request& request);
std::string EncodeListOffsetsResponse(const Request& request, Offset offset);
// Broker `i % brokers.size()` leads partition `i`.
std::string EncodeMetadataResponse(const Request& request, std::span<const Address> brokers,
                                   int32_t partitions);
std::string EncodeProduceResponse(const Request& request, Offset base_offset);

// A Fetch response is this header, and then each partition's header followed by its batches.
std::string EncodeFetchHeader(const Request& request,
                              std::span<const BatchIndex::Found> partitions);
std::string EncodePartitionHeader(const FetchPosition& position, const BatchIndex::Found& found);

}  // namespace weir::bench

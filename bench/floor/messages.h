// SPDX-License-Identifier: Apache-2.0
// The broker's side of bench/lean/protocol.h.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "bench/lean/protocol.h"

namespace weir::bench {

Request DecodeRequest(std::string_view frame);

// Broker `i % brokers.size()` leads partition `i`.
std::string EncodeMetadataResponse(const Request& request, std::span<const Address> brokers,
                                   int32_t partitions);
std::string EncodeProduceResponse(const Request& request, Offset base_offset);
std::string EncodeFetchResponse(const Request& request, int16_t error, Offset high_watermark,
                                size_t batch_bytes);

}  // namespace weir::bench

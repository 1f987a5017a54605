// SPDX-License-Identifier: Apache-2.0
// The metrics that one client has pushed (KIP-714), decoded from OTLP. Pure, and safe to call from
// any thread.
#pragma once

#include <compare>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "common/base/error_code.h"
#include "common/codec/compression.h"

namespace weir::kafka {

// Of one push, both as it is sent and decompressed.
inline constexpr size_t kTelemetryBytesMax = 1 << 20;
inline constexpr size_t kSeriesPerClientMax = 1000;
// Of a series' name and attributes together.
inline constexpr size_t kSeriesBytesMax = 512;

struct ClientSeries {
  std::string name;
  // Otherwise it is a gauge.
  bool is_counter = false;
  // Empty unless it has such an attribute.
  std::string topic;
  std::string partition;
  // The others, as "key=value,key=value", sorted.
  std::string attributes;
  auto operator<=>(const ClientSeries&) const = default;
};

struct ClientReport {
  // Those that describe the client itself, such as its group id, in the same form.
  std::string attributes;
  std::map<ClientSeries, double> values;
  // How many series exceeded a limit.
  size_t dropped = 0;
};

// Keeps the gauges and sums whose names begin with one of `prefixes`, none of which begins with
// another. Refuses with TELEMETRY_TOO_LARGE or INVALID_RECORD.
Answer<ClientReport> DecodeReport(codec::Compression compression, std::string_view bytes,
                                  const std::set<std::string>& prefixes);

}  // namespace weir::kafka

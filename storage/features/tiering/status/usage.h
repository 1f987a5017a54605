// SPDX-License-Identifier: Apache-2.0
// What a shard has requested from the object store since the process started. Values.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>

#include "common/base/ids.h"
#include "common/telemetry/histogram.h"

namespace weir::tier {

// Indexes the arrays below.
enum StoreOperation : uint8_t { kPutObject, kGetObject, kListObjects, kDeleteObject };
inline constexpr std::array<std::string_view, 4> kStoreOperationNames = {"put", "get", "list",
                                                                         "delete"};
template <class T>
using ByStoreOperation = std::array<T, kStoreOperationNames.size()>;

struct TopicUsage {
  ByStoreOperation<int64_t> requests = {};
  // A key that does not exist is no failure.
  ByStoreOperation<int64_t> failures = {};
  int64_t uploaded_bytes = 0;
  int64_t downloaded_bytes = 0;
};

struct StoreUsage {
  // The nil id has the requests that concern no existing topic.
  std::map<TopicId, TopicUsage> topics;
  ByStoreOperation<telemetry::Histogram> latencies = {};
};

}  // namespace weir::tier

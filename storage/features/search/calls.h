// SPDX-License-Identifier: Apache-2.0
// What both sides of the records API share: a time limit, and errors of partitions.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "common/base/error_code.h"
#include "common/base/time.h"
#include "proto/admin/records.pb.h"

namespace weir::record_service {

// How long a leader waits for its followers or for memory. Its caller waits a little longer.
inline constexpr Duration kLeaderTimeout = std::chrono::seconds(10);

inline admin::v1::PartitionError ErrorOf(int32_t partition, const Refusal& refusal) {
  admin::v1::PartitionError error;
  error.set_partition(partition);
  error.set_reason(std::string(NameOf(refusal.code)));
  error.set_message(refusal.message);
  return error;
}

}  // namespace weir::record_service

// SPDX-License-Identifier: Apache-2.0
// The limits that Fetch and ShareFetch have in common.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <utility>

#include "common/base/error_code.h"
#include "common/base/time.h"
#include "storage/kafka/requests/call.h"

namespace weir::kafka {

inline constexpr Duration kFetchWaitMax = std::chrono::seconds(60);
// fetch.max.bytes
inline constexpr int32_t kFetchBytesMax = 55 << 20;

// Returns the `let_go` of a fetch, which ends the connection.
inline auto DropSlowReader(std::weak_ptr<Peer> peer) {
  return [peer = std::move(peer)] {
    if (auto there = peer.lock()) {
      there->Drop({ErrorCode::kThrottlingQuotaExceeded,
                   "it has not taken its records for a while, and others wait for the memory that "
                   "they hold"});
    }
  };
}

}  // namespace weir::kafka

// SPDX-License-Identifier: Apache-2.0
// The clients that have sent one shard a request in a version that Kafka 4 has removed (KIP-896).
// They see only a closed connection, so health names them. Bounded, and entries expire. Pure.
#pragma once

#include <chrono>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/time.h"
#include "storage/kafka/frame.h"

namespace weir::kafka {

class OutdatedClients {
 public:
  static constexpr size_t kRequestsMax = 16;
  static constexpr Duration kLifetime = std::chrono::minutes(10);

  struct Request {
    std::string client_id;
    std::string client_host;
    int16_t api_key = 0;
    int16_t version = 0;
    auto operator<=>(const Request&) const = default;
  };

  // `address` is host:port. When it is full, the oldest entry makes way.
  void Record(const RequestFrame& frame, std::string_view address, Instant now);
  // Drops what has expired.
  std::vector<Request> Current(Instant now);

 private:
  std::map<Request, Instant> last_seen_;
};

}  // namespace weir::kafka

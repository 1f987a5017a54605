// SPDX-License-Identifier: Apache-2.0
// The topics whose automatic creation clients have asked one shard for in vain, and which clients
// those were. Bounded in number and size, and entries expire. Pure.
#pragma once

#include <chrono>
#include <compare>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/time.h"

namespace weir::kafka {

class MissingTopics {
 public:
  static constexpr size_t kRequestsMax = 64;
  // Twice the interval at which clients refresh their metadata by default.
  static constexpr Duration kLifetime = std::chrono::minutes(10);

  struct Request {
    std::string topic;
    std::string client_id;
    std::string client_host;
    auto operator<=>(const Request&) const = default;
  };

  // `topic` is a valid name; `address` is host:port. When full, the oldest entry makes way.
  void Record(std::string_view topic, std::string_view client_id, std::string_view address,
              Instant now);
  // Drops what has expired, and what `exists(topic)` by now: a topic that is deleted again is
  // missing only when a client asks again.
  template <class Exists>
  std::vector<Request> Current(Instant now, Exists exists) {
    std::erase_if(last_seen_, [&](const auto& each) {
      return each.second + kLifetime <= now || exists(each.first.topic);
    });
    std::vector<Request> current;
    for (const auto& [request, at] : last_seen_) current.push_back(request);
    return current;
  }

 private:
  std::map<Request, Instant> last_seen_;
};

}  // namespace weir::kafka

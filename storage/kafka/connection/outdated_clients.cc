// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/connection/outdated_clients.h"

#include <algorithm>
#include <ranges>

#include "common/base/excerpt.h"

namespace weir::kafka {

void OutdatedClients::Record(const RequestFrame& frame, std::string_view address, Instant now) {
  constexpr size_t kClientIdBytesMax = 128;
  // The port is left out, because it changes with every connection.
  const Request request{.client_id = Excerpt(frame.client_id.value_or(""), kClientIdBytesMax),
                        .client_host = std::string(address.substr(0, address.rfind(':'))),
                        .api_key = frame.api->key,
                        .version = frame.version};
  last_seen_[request] = now;
  if (last_seen_.size() <= kRequestsMax) return;
  last_seen_.erase(
      std::ranges::min_element(last_seen_, {}, [](const auto& each) { return each.second; }));
}

std::vector<OutdatedClients::Request> OutdatedClients::Current(Instant now) {
  std::erase_if(last_seen_, [now](const auto& each) { return each.second + kLifetime <= now; });
  const auto requests = std::views::keys(last_seen_);
  return {requests.begin(), requests.end()};
}

}  // namespace weir::kafka

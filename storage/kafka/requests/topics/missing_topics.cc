// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/requests/topics/missing_topics.h"

#include <algorithm>

#include "common/base/excerpt.h"

namespace weir::kafka {
namespace {

constexpr size_t kClientIdBytesMax = 128;

}  // namespace

void MissingTopics::Record(std::string_view topic, std::string_view client_id,
                           std::string_view address, Instant now) {
  // Without the port, which changes with every connection.
  const std::string_view host = address.substr(0, address.rfind(':'));
  last_seen_[{std::string(topic), Excerpt(client_id, kClientIdBytesMax), std::string(host)}] = now;
  if (last_seen_.size() <= kRequestsMax) return;
  last_seen_.erase(
      std::ranges::min_element(last_seen_, {}, [](const auto& each) { return each.second; }));
}

}  // namespace weir::kafka

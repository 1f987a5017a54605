// SPDX-License-Identifier: Apache-2.0
// For a request that is refused as a whole, but whose response has an error code for each item.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "storage/kafka/requests/changes.h"
#include "storage/kafka/requests/items.h"

namespace weir::kafka {

// `admitted`, unless that allows a request with too many items.
inline Answer<void> WithinLimit(Answer<void> admitted, size_t item_count) {
  if (!admitted || item_count <= kChangesMax) return admitted;
  return Refuse(ErrorCode::kPolicyViolation, "a request can have at most " +
                                                 std::to_string(kChangesMax) + " items, not " +
                                                 std::to_string(item_count));
}

// The items point into `refused`. Only the first ones repeat its message, so that a caller without
// any permission cannot make a response many times the size of its request.
template <class Item>
std::vector<Item> RefuseEach(const Answer<void>& refused, size_t count) {
  constexpr size_t kMessagesMax = 100;
  std::vector<Item> items(count);
  for (size_t i = 0; i < count; ++i) {
    Tell(refused, items[i]);
    if (i >= kMessagesMax) items[i].error_message = std::nullopt;
  }
  return items;
}

}  // namespace weir::kafka

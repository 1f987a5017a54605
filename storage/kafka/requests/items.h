// SPDX-License-Identifier: Apache-2.0
// Requests about several things, each of which is answered for itself.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <type_traits>
#include <vector>

#include "common/base/error_code.h"

namespace weir::kafka {

// A partition as a request names it, and what it says of it.
template <class Topic, class Partition>
struct NamedPartition {
  const Topic& topic;
  const Partition& partition;
};

// All of them, topic by topic. They lie in `topics`, which outlive them.
template <class Topic, class Partition>
std::vector<NamedPartition<Topic, Partition>> PartitionsIn(
    const std::vector<Topic>& topics, std::vector<Partition> Topic::* partitions) {
  std::vector<NamedPartition<Topic, Partition>> all;
  for (const Topic& topic : topics) {
    for (const Partition& partition : topic.*partitions) all.push_back({topic, partition});
  }
  return all;
}

// What `name` reads of more than one of the items.
template <class Items, class Name>
auto NamedTwice(const Items& items, Name name) {
  using Key = std::decay_t<decltype(std::invoke(name, *items.begin()))>;
  std::set<Key> seen;
  std::set<Key> twice;
  for (const auto& item : items) {
    if (!seen.insert(std::invoke(name, item)).second) twice.insert(std::invoke(name, item));
  }
  return twice;
}

// Nobody can say which of the two was meant.
inline std::unexpected<Refusal> RefuseTwice() {
  return Refuse(ErrorCode::kInvalidRequest, "it is named twice in the request: name it once");
}

// Kafka answers a read as often as the request names its subject. The limit keeps a small request
// from multiplying a large response.
template <class Key>
class RepeatLimit {
 public:
  Answer<void> Count(const Key& key) {
    if (++counts_[key] <= kRepeatsMax) return {};
    return Refuse(ErrorCode::kInvalidRequest, "it is named too often in the request: name it once");
  }

 private:
  static constexpr size_t kRepeatsMax = 4;
  std::map<Key, size_t> counts_;
};

// Says in an item of an answer what became of it. The words live as long as `answer`.
template <class T, class Item>
void Tell(const Answer<T>& answer, Item& item) {
  item.error_code = static_cast<int16_t>(answer ? ErrorCode::kNone : answer.error().code);
  if constexpr (requires { item.error_message; }) {
    item.error_message = std::nullopt;
    if (!answer) item.error_message = answer.error().message;
  }
}

}  // namespace weir::kafka

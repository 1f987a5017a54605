// SPDX-License-Identifier: Apache-2.0
// Reads and updates the nested maps that records are folded into. An empty value and a missing one
// are the same, so that tombstones leave nothing behind. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/collections/persistent_map.h"

namespace weir::coordinator {

// An empty one where there is none.
template <class K, class V>
const V& At(const PersistentMap<K, V>& map, const K& key) {
  static const V kNone{};
  const V* found = map.Find(key);
  return found ? *found : kNone;
}

template <class K, class V, class How>
void Change(PersistentMap<K, V>& map, const K& key, How how) {
  V value = At(map, key);
  how(value);
  if (value == V{}) {
    map.Erase(key);
  } else {
    map.Set(key, std::move(value));
  }
}

template <class V>
void Put(PersistentMap<std::string, V>& map, const std::string& key,
         std::optional<std::string_view> value, std::optional<V> (*read)(std::string_view)) {
  if (!value) {
    map.Erase(key);
  } else if (auto found = read(*value)) {
    map.Set(key, std::move(*found));
  }
}

}  // namespace weir::coordinator

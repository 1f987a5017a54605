// SPDX-License-Identifier: Apache-2.0
// A bounded cache that keeps the entries used most recently. One strand.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <utility>

namespace weir::access {

template <class Value>
class LoginCache {
 public:
  // It holds up to twice as many.
  static constexpr size_t kGenerationSize = 4096;

  // Null if there is none. Valid until the next call.
  const Value* Find(const std::string& key) {
    if (const auto found = young_.find(key); found != young_.end()) return &found->second;
    auto old = old_.extract(key);
    return old ? &Insert(key, std::move(old.mapped())) : nullptr;
  }

  const Value& Insert(const std::string& key, Value value) {
    if (young_.size() >= kGenerationSize) old_ = std::exchange(young_, {});
    return young_.insert_or_assign(key, std::move(value)).first->second;
  }

 private:
  std::map<std::string, Value> young_;
  std::map<std::string, Value> old_;
};

}  // namespace weir::access

// SPDX-License-Identifier: Apache-2.0
// Names, each of which is due at one time. A value.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/time.h"

namespace weir::coordinator {

class Deadlines {
 public:
  // Instant::Never(): it has none.
  void Set(const std::string& name, Instant at) {
    const auto found = by_name_.find(name);
    if (found == by_name_.end()) {
      if (at == Instant::Never()) return;
      by_name_.emplace(name, at);
      by_time_.emplace(at, name);
      return;
    }
    // Every heartbeat and offset commit moves a deadline, so its node is reused.
    auto node = by_time_.extract(by_time_.find(Key(found->second, name)));
    if (at == Instant::Never()) {
      by_name_.erase(found);
      return;
    }
    found->second = node.value().first = at;
    by_time_.insert(std::move(node));
  }
  void SetIfNone(const std::string& name, Instant at) {
    if (!Has(name)) Set(name, at);
  }
  void Clear(const std::string& name) { Set(name, Instant::Never()); }

  bool Has(const std::string& name) const { return by_name_.contains(name); }
  size_t size() const { return by_name_.size(); }
  Instant next() const { return by_time_.empty() ? Instant::Never() : by_time_.begin()->first; }

  std::optional<std::string> TakeDue(Instant now) {
    if (next() > now) return std::nullopt;
    std::string name = by_time_.begin()->second;
    Clear(name);
    return name;
  }

 private:
  using Key = std::pair<Instant, std::string_view>;
  struct Earlier {
    using is_transparent = void;
    bool operator()(const Key& a, const Key& b) const { return a < b; }
  };

  std::map<std::string, Instant> by_name_;
  std::set<std::pair<Instant, std::string>, Earlier> by_time_;
};

}  // namespace weir::coordinator

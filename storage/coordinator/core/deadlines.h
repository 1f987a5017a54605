// SPDX-License-Identifier: Apache-2.0
// Names, each of which is due at one time. A value.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "common/base/time.h"

namespace weir::coordinator {

class Deadlines {
 public:
  // Instant::Never(): it has none.
  void Set(const std::string& name, Instant at) {
    if (auto before = by_name_.extract(name)) by_time_.erase({before.mapped(), name});
    if (at == Instant::Never()) return;
    by_name_.emplace(name, at);
    by_time_.emplace(at, name);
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
  std::map<std::string, Instant> by_name_;
  std::set<std::pair<Instant, std::string>> by_time_;
};

}  // namespace weir::coordinator

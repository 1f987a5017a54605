// SPDX-License-Identifier: Apache-2.0
#include "common/pattern/dotted_names.h"

#include <algorithm>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

namespace weir::pattern {
namespace {

// A value under what is left of its name.
struct Member {
  std::string_view name;
  const JsonValue* value = nullptr;

  std::string_view head() const { return name.substr(0, name.find('.')); }
  bool is_dotted() const { return name.contains('.'); }
};

void AppendMembersOf(const JsonValue& object, std::vector<Member>& members) {
  for (const JsonValue& member : object) members.push_back({member.name, &member});
}

class NestedCopy {
 public:
  // `depth` counts the objects around it.
  void AddValue(const JsonValue& value, std::string_view name, int depth) {
    if (value.kind == JsonValue::Kind::kObject) {
      std::vector<Member> members;
      AppendMembersOf(value, members);
      return AddObject(members, name, depth);
    }
    const size_t at = Open(value, name);
    for (const JsonValue& element : value) AddValue(element, {}, depth);
    Close(at);
  }

  const std::vector<JsonValue>& values() const { return values_; }
  bool is_too_large() const { return values_.size() > kJsonValuesMax; }

 private:
  void AddObject(std::span<Member> members, std::string_view name, int depth) {
    const size_t at = Open({.kind = JsonValue::Kind::kObject}, name);
    // No pattern has a longer path.
    if (depth >= kJsonDepthMax) return Close(at);
    std::ranges::sort(members, {},
                      [](const Member& each) { return std::pair(each.head(), each.value); });
    for (auto rest = members; !rest.empty() && !is_too_large();) {
      const auto end = std::ranges::upper_bound(rest, rest.front().head(), {}, &Member::head);
      AddNamesakes({rest.begin(), end}, depth + 1);
      rest = {end, rest.end()};
    }
    Close(at);
  }

  // Their names begin alike. Without a dot among them, a repeated name stays repeated.
  void AddNamesakes(std::span<const Member> namesakes, int depth) {
    const std::string_view head = namesakes.front().head();
    const bool is_merged = std::ranges::any_of(namesakes, &Member::is_dotted);
    std::vector<Member> merged;
    for (const Member& member : namesakes) {
      if (member.is_dotted()) {
        merged.push_back({member.name.substr(head.size() + 1), member.value});
      } else if (is_merged && member.value->kind == JsonValue::Kind::kObject) {
        AppendMembersOf(*member.value, merged);
      } else {
        AddValue(*member.value, head, depth);
      }
    }
    if (is_merged) AddObject(merged, head, depth);
  }

  size_t Open(const JsonValue& value, std::string_view name) {
    values_.emplace_back(value).name = name;
    return values_.size() - 1;
  }
  void Close(size_t at) {
    values_[at].descendants = static_cast<uint32_t>(values_.size() - at - 1);
  }

  std::vector<JsonValue> values_;
};

}  // namespace

bool NestDottedNames(std::vector<JsonValue>& values, size_t at) {
  const auto is_dotted = [](const JsonValue& each) { return each.name.contains('.'); };
  if (std::ranges::none_of(std::span(values).subspan(at), is_dotted)) return true;
  NestedCopy copy;
  copy.AddValue(values[at], values[at].name, 0);
  if (copy.is_too_large()) return false;
  values.resize(at);
  values.insert(values.end(), copy.values().begin(), copy.values().end());
  return true;
}

}  // namespace weir::pattern

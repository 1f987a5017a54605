// SPDX-License-Identifier: Apache-2.0
#include "common/schema/json/document/value.h"

#include <algorithm>

namespace weir::schema::json {
namespace {

// One round of FNV-1a, with a shift so that the high bits of `word` reach the low ones.
uint64_t MixedHash(uint64_t hash, uint64_t word) {
  hash = (hash ^ word) * 0x100000001B3;
  return hash ^ (hash >> 29);
}

uint64_t MixedHash(uint64_t hash, std::string_view text) {
  for (const char byte : text) hash = MixedHash(hash, static_cast<unsigned char>(byte));
  return MixedHash(hash, text.size());
}

size_t OwnBytes(const Value& value) {
  return value.name.size() + (value.is_container() ? 0 : value.size);
}

}  // namespace

const Value* Value::Find(std::string_view member_name) const {
  if (!is_object()) return nullptr;
  const std::span<const Value> members = children();
  const auto found = std::ranges::lower_bound(members, member_name, {}, &Value::name);
  return found != members.end() && found->name == member_name ? &*found : nullptr;
}

std::optional<std::string_view> Value::FindString(std::string_view member_name) const {
  const Value* found = Find(member_name);
  return found != nullptr && found->is_string() ? std::optional(found->text()) : std::nullopt;
}

bool AreEqual(const Value& a, const Value& b, StepBudget& budget) {
  budget.SpendOnBytes(OwnBytes(a) + OwnBytes(b));
  if (a.kind != b.kind) return false;
  if (a.is_number()) return a.number() == b.number();
  if (a.is_string()) return a.text() == b.text();
  if (a.children().size() != b.children().size()) return false;
  for (size_t index = 0; index < a.children().size(); ++index) {
    const Value& ours = a.children()[index];
    const Value& theirs = b.children()[index];
    if (!AreEqual(ours, theirs, budget) || ours.name != theirs.name) return false;
  }
  return true;
}

uint64_t HashOf(const Value& value, StepBudget& budget) {
  budget.SpendOnBytes(OwnBytes(value));
  uint64_t hash = MixedHash(0xCBF29CE484222325, static_cast<uint64_t>(value.kind));
  if (value.is_number()) return MixedHash(hash, value.number().Hash());
  if (value.is_string()) return MixedHash(hash, value.text());
  for (const Value& child : value.children()) {
    hash = MixedHash(MixedHash(hash, child.name), HashOf(child, budget));
  }
  return hash;
}

void SortByHash(std::span<HashedValue> values) {
  std::ranges::sort(values, [](const HashedValue& a, const HashedValue& b) {
    return a.hash != b.hash ? a.hash < b.hash : a.value->position < b.value->position;
  });
}

const Value* FindEqual(std::span<const HashedValue> sorted, HashedValue wanted,
                       StepBudget& budget) {
  auto at = std::ranges::lower_bound(sorted, wanted.hash, {}, &HashedValue::hash);
  for (; at != sorted.end() && at->hash == wanted.hash && !budget.is_exhausted(); ++at) {
    if (AreEqual(*at->value, *wanted.value, budget)) return at->value;
  }
  return nullptr;
}

}  // namespace weir::schema::json

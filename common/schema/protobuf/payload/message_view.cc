// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/payload/message_view.h"

#include <algorithm>
#include <map>

namespace weir::schema::protobuf {
namespace {

constexpr auto kByField = [](const Occurrence& a, const Occurrence& b) {
  return a.field < b.field;
};

}  // namespace

MessageView::MessageView(const MessageType& type, Occurrences parts) {
  occurrences_.reserve(std::min<size_t>(type.fields.size(), 32));
  int oneof_members = 0;
  for (const Occurrence& part : parts) {
    for (std::string_view rest = part.bytes(); !rest.empty();) {
      const std::string_view before = rest;
      const WireField wire = TakeField(rest);
      const Field* field = type.FindByTag(wire.tag);
      const bool is_number = wire.bytes.data() == nullptr;
      if (field == nullptr || (is_number && !field->Admits(wire.bits))) {
        unknown_number_ = NumberOf(wire.tag);
        unknown_fields_ += before.substr(0, before.size() - rest.size());
        continue;
      }
      occurrences_.push_back({field, is_number ? wire.bits : wire.bytes.size(), wire.bytes.data(),
                              occurrences_.size()});
      if (field->oneof != Field::kNoOneof) ++oneof_members;
    }
  }
  if (oneof_members > 1) DropReplacedOneofMembers();
  if (!std::is_sorted(occurrences_.begin(), occurrences_.end(), kByField)) {
    std::sort(occurrences_.begin(), occurrences_.end(), [](const auto& a, const auto& b) {
      return a.field != b.field ? a.field < b.field : a.position < b.position;
    });
  }
}

void MessageView::DropReplacedOneofMembers() {
  // Going backwards, a oneof's last member counts until another one appears.
  std::map<int32_t, const Field*> counting;
  for (auto each = occurrences_.rbegin(); each != occurrences_.rend(); ++each) {
    if (each->field->oneof == Field::kNoOneof) continue;
    const Field*& member = counting.try_emplace(each->field->oneof, each->field).first->second;
    if (member != each->field) member = each->field = nullptr;
  }
  std::erase_if(occurrences_, [](const Occurrence& each) { return each.field == nullptr; });
}

Occurrences MessageView::Of(const Field& field) const {
  const auto [begin, end] =
      std::equal_range(occurrences_.begin(), occurrences_.end(), Occurrence{&field}, kByField);
  return {begin, end};
}

Occurrences TakeFirstField(Occurrences& rest) {
  size_t count = 1;
  while (count < rest.size() && rest[count].field == rest[0].field) ++count;
  const Occurrences first = rest.first(count);
  rest = rest.subspan(count);
  return first;
}

Occurrences Elements::Next() {
  while (!packed_.empty() || !rest_.empty()) {
    if (!packed_.empty()) {
      current_ = {current_.field, TakeNumber(current_.field->wire_type, packed_)};
      if (current_.field->Admits(current_.bits)) return {&current_, 1};
      continue;
    }
    current_ = rest_.front();
    rest_ = rest_.subspan(1);
    if (!current_.field->is_numeric() || current_.data == nullptr) return {&current_, 1};
    packed_ = current_.bytes();
  }
  return {};
}

}  // namespace weir::schema::protobuf

// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/source/layout.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "common/base/strings.h"
#include "common/schema/protobuf/payload/legible.h"

namespace weir::schema::protobuf {
namespace {

using FieldList = std::vector<const pb::FieldDescriptor*>;
using MessageList = std::vector<const pb::Descriptor*>;

// The message that a map field or a group declares, or null.
const pb::Descriptor* DeclaredBy(const pb::FieldDescriptor& field) {
  const bool declares = field.is_map() || field.type() == pb::FieldDescriptor::TYPE_GROUP;
  return declares ? field.message_type() : nullptr;
}

bool IsBare(const pb::FieldDescriptor& field) {
  return field.options().ByteSizeLong() == 0 && !field.has_default_value() &&
         field.containing_oneof() == nullptr && DeclaredBy(field) == nullptr;
}

// Whether the syntax of a map or a group says all that there is to say about the field's type.
bool HasSourceForm(const pb::FieldDescriptor& field) {
  const pb::Descriptor& type = *field.message_type();
  if (field.is_map()) {
    constexpr size_t kMapEntryOptionBytes = 2;
    return !field.is_extension() && type.options().ByteSizeLong() == kMapEntryOptionBytes &&
           IsBare(*type.field(0)) && IsBare(*type.field(1));
  }
  return field.name() == LowerCase(type.name());
}

std::unexpected<Problem> RejectLayout(const std::string& name) {
  return Reject(Legible(name), "its map entry or group is not as protoc declares one",
                "declare the field as map<KEY, VALUE> or as a group");
}

void SortByNumber(FieldList& fields) {
  std::sort(fields.begin(), fields.end(), [](const auto* a, const auto* b) {
    return std::tuple(std::string_view(a->containing_type()->full_name()), a->number()) <
           std::tuple(std::string_view(b->containing_type()->full_name()), b->number());
  });
}

// No record is a map entry, so the entries may trade their places among the messages.
void SortMapEntries(const FieldList& sorted_fields, MessageList& messages) {
  MessageList entries;
  for (const pb::FieldDescriptor* field : sorted_fields) {
    if (field->is_map()) entries.push_back(field->message_type());
  }
  const std::set<const pb::Descriptor*> is_entry(entries.begin(), entries.end());
  auto next = entries.begin();
  for (const pb::Descriptor*& message : messages) {
    if (is_entry.contains(message)) message = *next++;
  }
}

// A oneof stands where its first field does.
std::vector<Member> GroupByOneof(const FieldList& fields) {
  std::vector<Member> members;
  std::map<const pb::OneofDescriptor*, size_t> places;
  for (const pb::FieldDescriptor* field : fields) {
    const pb::OneofDescriptor* oneof = field->real_containing_oneof();
    const size_t place =
        oneof == nullptr ? members.size() : places.try_emplace(oneof, members.size()).first->second;
    if (place == members.size()) members.push_back({.oneof = oneof});
    members[place].fields.push_back(field);
  }
  return members;
}

// Sorts the items that have an index among the places that they take, and leaves the others.
template <class Item, class IndexOf>
void SortIndexed(std::vector<Item>& items, IndexOf index_of) {
  std::multimap<int, Item> sorted;
  for (const Item& item : items) {
    if (index_of(item) >= 0) sorted.emplace(index_of(item), item);
  }
  auto next = sorted.begin();
  for (Item& item : items) {
    if (index_of(item) >= 0) item = (next++)->second;
  }
}

class ScopeLayout {
 public:
  explicit ScopeLayout(MessageList messages) : messages_(std::move(messages)) {
    for (const pb::Descriptor* message : messages_) {
      indexes_.emplace(message, static_cast<int>(indexes_.size()));
    }
  }

  Checked<std::vector<Member>> Place(const FieldList& fields) {
    for (const pb::FieldDescriptor* field : fields) {
      const pb::Descriptor* type = DeclaredBy(*field);
      if (type == nullptr) continue;
      const bool is_its_own = indexes_.contains(type) && declared_by_fields_.insert(type).second;
      if (!is_its_own || !HasSourceForm(*field)) return RejectLayout(field->full_name());
    }
    for (Member& member : InIndexOrder(GroupByOneof(fields))) {
      PlaceMessagesBelow(IndexOf(member));
      for (const pb::FieldDescriptor* field : member.fields) {
        const int index = IndexOf(*field);
        if (index >= 0 && index != next_index_++) return RejectLayout(field->full_name());
      }
      placed_.push_back(std::move(member));
    }
    PlaceMessagesBelow(static_cast<int>(messages_.size()));
    return std::move(placed_);
  }

 private:
  // Of the first message that it declares, or -1.
  int IndexOf(const pb::FieldDescriptor& field) const {
    return DeclaredBy(field) == nullptr ? -1 : indexes_.at(DeclaredBy(field));
  }
  int IndexOf(const Member& member) const {
    for (const pb::FieldDescriptor* field : member.fields) {
      if (IndexOf(*field) >= 0) return IndexOf(*field);
    }
    return -1;
  }

  std::vector<Member> InIndexOrder(std::vector<Member> members) const {
    for (Member& member : members) {
      SortIndexed(member.fields, [&](const pb::FieldDescriptor* field) { return IndexOf(*field); });
    }
    SortIndexed(members, [&](const Member& member) { return IndexOf(member); });
    return members;
  }

  void PlaceMessagesBelow(int index) {
    while (next_index_ < index && !declared_by_fields_.contains(messages_[next_index_])) {
      placed_.push_back({.message = messages_[next_index_++]});
    }
  }

  MessageList messages_;
  std::map<const pb::Descriptor*, int> indexes_;
  std::set<const pb::Descriptor*> declared_by_fields_;
  std::vector<Member> placed_;
  int next_index_ = 0;
};

Checked<std::vector<Member>> LayOutScope(FieldList fields, FieldList extensions,
                                         MessageList messages, Order order) {
  if (order == Order::kMapsFirst) {
    std::ranges::sort(messages, {}, [](const auto* each) {
      return std::pair(!each->options().map_entry(), each->index());
    });
  }
  if (order != Order::kDeclared) {
    SortByNumber(fields);
    SortByNumber(extensions);
    SortMapEntries(fields, messages);
  }
  fields.insert(fields.end(), extensions.begin(), extensions.end());
  return ScopeLayout(std::move(messages)).Place(fields);
}

}  // namespace

Checked<std::vector<Member>> LayOut(const pb::FileDescriptor& file, Order order) {
  return LayOutScope({}, ListOf(file, &pb::FileDescriptor::extension, file.extension_count()),
                     ListOf(file, &pb::FileDescriptor::message_type, file.message_type_count()),
                     order);
}

Checked<std::vector<Member>> LayOut(const pb::Descriptor& message, Order order) {
  return LayOutScope(ListOf(message, &pb::Descriptor::field, message.field_count()),
                     ListOf(message, &pb::Descriptor::extension, message.extension_count()),
                     ListOf(message, &pb::Descriptor::nested_type, message.nested_type_count()),
                     order);
}

}  // namespace weir::schema::protobuf

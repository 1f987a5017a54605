// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/source/bounds.h"

#include <algorithm>
#include <set>

#include "common/schema/protobuf/payload/legible.h"

namespace weir::schema::protobuf {
namespace {

std::string LastName(const std::string& name) { return name.substr(name.rfind('.') + 1); }

Checked<void> CheckNameLength(const std::string& name, size_t scope_bytes = 0) {
  if (scope_bytes + name.size() <= kFullNameBytesMax) return {};
  return OverLimit(Legible(name),
                   "a name with its package and enclosing messages may have at most " +
                       std::to_string(kFullNameBytesMax) + " bytes");
}

template <class Declarations>
Checked<void> CheckNames(const Declarations& declarations, size_t scope_bytes) {
  for (const auto& each : declarations) {
    if (auto fits = CheckNameLength(each.name(), scope_bytes); !fits) return fits;
  }
  return {};
}

// `Scope` is a file or a message.
template <class Scope>
Checked<void> CheckScope(const Scope& scope,
                         const pb::RepeatedPtrField<pb::DescriptorProto>& messages,
                         size_t scope_bytes, int depth) {
  Checked<void> fits = CheckNames(messages, scope_bytes);
  if (fits) fits = CheckNames(scope.extension(), scope_bytes);
  if (fits) fits = CheckNames(scope.enum_type(), scope_bytes);
  for (const pb::EnumDescriptorProto& each : scope.enum_type()) {
    if (fits) fits = CheckNames(each.value(), scope_bytes);
  }
  for (const pb::DescriptorProto& each : messages) {
    if (depth >= kDeclarationDepthMax) {
      return OverLimit(Legible(each.name()), "messages may be declared at most " +
                                                 std::to_string(kDeclarationDepthMax) +
                                                 " levels deep");
    }
    const size_t inner_bytes = scope_bytes + each.name().size() + 1;
    if (fits) fits = CheckNames(each.field(), inner_bytes);
    if (fits) fits = CheckScope(each, each.nested_type(), inner_bytes, depth + 1);
  }
  return fits;
}

int64_t ComparisonsFor(const pb::Message& part, int index) {
  if (const auto* message = pb::DynamicCastToGenerated<pb::DescriptorProto>(&part)) {
    const int64_t ranges = message->reserved_range_size() + message->extension_range_size();
    return ranges * (ranges + message->field_size() + message->extension_size());
  }
  if (const auto* type = pb::DynamicCastToGenerated<pb::EnumDescriptorProto>(&part)) {
    const int64_t ranges = type->reserved_range_size();
    return ranges * (ranges + type->value_size());
  }
  return part.GetDescriptor() == pb::UninterpretedOption::descriptor() ? index : 0;
}

}  // namespace

void ForEachPart(pb::Message& part, const std::function<void(pb::Message&, int)>& visit) {
  const pb::Reflection& reflection = *part.GetReflection();
  std::vector<const pb::FieldDescriptor*> fields;
  reflection.ListFields(part, &fields);
  for (const pb::FieldDescriptor* field : fields) {
    if (field->message_type() == nullptr) continue;
    const int count = field->is_repeated() ? reflection.FieldSize(part, field) : 1;
    for (int index = 0; index < count; ++index) {
      pb::Message& inner = field->is_repeated()
                               ? *reflection.MutableRepeatedMessage(&part, field, index)
                               : *reflection.MutableMessage(&part, field);
      visit(inner, index);
      ForEachPart(inner, visit);
    }
  }
}

Checked<void> CheckBounds(pb::FileDescriptorProto& file) {
  if (std::ranges::count(file.package(), '.') >= kPackagePartsMax) {
    return OverLimit(Legible(file.package()),
                     "a package may have at most " + std::to_string(kPackagePartsMax) + " parts");
  }
  const size_t scope_bytes = file.package().size() + 1;
  Checked<void> fits = CheckNameLength(file.package());
  if (fits) fits = CheckNames(file.service(), scope_bytes);
  if (fits) fits = CheckScope(file, file.message_type(), scope_bytes, 0);
  if (!fits) return fits;
  int64_t comparisons = 0;
  ForEachPart(file, [&](pb::Message& part, int at) { comparisons += ComparisonsFor(part, at); });
  if (comparisons <= kComparisonsMax) return {};
  return OverLimit("", "the reserved ranges, extension ranges and options may take at most " +
                           std::to_string(kComparisonsMax) + " comparisons to check");
}

void OptionMessages::Add(pb::FileDescriptorProto& file) {
  ForEachPart(file, [&](pb::Message& part, int) {
    if (const auto* message = pb::DynamicCastToGenerated<pb::DescriptorProto>(&part)) {
      Name& name = names_[message->name()];
      ++name.declarations;
      for (const pb::FieldDescriptorProto& field : message->field()) {
        if (field.has_type_name()) name.contains.push_back(LastName(field.type_name()));
      }
    }
    const auto* field = pb::DynamicCastToGenerated<pb::FieldDescriptorProto>(&part);
    if (field != nullptr && field->has_extendee() && field->has_type_name()) {
      names_[LastName(field->extendee())].contains.push_back(LastName(field->type_name()));
    }
  });
}

Checked<void> OptionMessages::Check() const {
  std::vector<std::string> pending = {"FileOptions",    "MessageOptions", "FieldOptions",
                                      "OneofOptions",   "EnumOptions",    "EnumValueOptions",
                                      "ServiceOptions", "MethodOptions",  "ExtensionRangeOptions"};
  std::set<std::string> seen;
  size_t messages = 0;
  while (!pending.empty()) {
    const auto found = names_.find(pending.back());
    pending.pop_back();
    if (found == names_.end() || !seen.insert(found->first).second) continue;
    messages += found->second.declarations;
    pending.insert(pending.end(), found->second.contains.begin(), found->second.contains.end());
  }
  if (messages <= kOptionMessagesMax) return {};
  return OverLimit("", "custom options may be made of at most " +
                           std::to_string(kOptionMessagesMax) + " message types");
}

}  // namespace weir::schema::protobuf

// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/source/table_builder.h"

#include <string>

namespace weir::schema::protobuf {
namespace {

bool IsProto3(const pb::FileDescriptor& file) {
  return file.syntax() == pb::FileDescriptor::SYNTAX_PROTO3;
}

std::string NamedTypeOf(const pb::FieldDescriptor& field) {
  if (field.message_type() != nullptr) return field.message_type()->full_name();
  return field.enum_type() != nullptr ? field.enum_type()->full_name() : "";
}

bool HasFieldsOf(const pb::Descriptor& message, const pb::Descriptor& original) {
  if (!IsProto3(*message.file()) || message.field_count() != original.field_count() ||
      message.oneof_decl_count() != original.oneof_decl_count()) {
    return false;
  }
  for (int i = 0; i < original.field_count(); ++i) {
    const pb::FieldDescriptor& wanted = *original.field(i);
    const pb::FieldDescriptor* field = message.FindFieldByNumber(wanted.number());
    if (field == nullptr || field->type() != wanted.type() || field->label() != wanted.label() ||
        (field->containing_oneof() == nullptr) != (wanted.containing_oneof() == nullptr) ||
        NamedTypeOf(*field) != NamedTypeOf(wanted)) {
      return false;
    }
  }
  return true;
}

// A schema may declare something else under such a name, so the name alone is not enough.
WellKnown WellKnownOf(const pb::Descriptor& message) {
  if (!message.full_name().starts_with("google.protobuf.")) return WellKnown::kNone;
  const pb::Descriptor* original =
      pb::DescriptorPool::generated_pool()->FindMessageTypeByName(message.full_name());
  if (original == nullptr || !HasFieldsOf(message, *original)) return WellKnown::kNone;
  switch (original->well_known_type()) {
    case pb::Descriptor::WELLKNOWNTYPE_UNSPECIFIED:
      return WellKnown::kNone;
    case pb::Descriptor::WELLKNOWNTYPE_ANY:
      return WellKnown::kAny;
    case pb::Descriptor::WELLKNOWNTYPE_DURATION:
      return WellKnown::kDuration;
    case pb::Descriptor::WELLKNOWNTYPE_FIELDMASK:
      return WellKnown::kFieldMask;
    case pb::Descriptor::WELLKNOWNTYPE_TIMESTAMP:
      return WellKnown::kTimestamp;
    case pb::Descriptor::WELLKNOWNTYPE_VALUE:
      return WellKnown::kValue;
    default:
      return WellKnown::kWrapper;
  }
}

}  // namespace

const MessageType& TableBuilder::Add(const pb::Descriptor& message) {
  const MessageType& type = Declare(message);
  DefinePending();
  return type;
}

void TableBuilder::AddImportedFile(const pb::FileDescriptor& file) {
  for (int i = 0; i < file.message_type_count(); ++i) AddWithNested(*file.message_type(i));
}

void TableBuilder::AddOwnFile(const pb::FileDescriptor& file) {
  table_.package = file.package();
  for (int i = 0; i < file.message_type_count(); ++i) {
    AddOwn(*file.message_type(i), {}, table_.top_level);
  }
  DefinePending();
}

void TableBuilder::AddWithNested(const pb::Descriptor& message) {
  Add(message);
  for (int i = 0; i < message.nested_type_count(); ++i) AddWithNested(*message.nested_type(i));
}

void TableBuilder::AddOwn(const pb::Descriptor& message, std::vector<int32_t> indexes,
                          NestedMessages& scope) {
  MessageType& type = Declare(message);
  indexes.push_back(message.index());
  type.indexes = indexes;
  scope.all.push_back(&type);
  if (!type.is_map_entry) scope.without_map_entries.push_back(&type);
  for (int i = 0; i < message.nested_type_count(); ++i) {
    AddOwn(*message.nested_type(i), indexes, type.nested);
  }
}

MessageType& TableBuilder::Declare(const pb::Descriptor& message) {
  MessageType*& declared = declared_[&message];
  if (declared != nullptr) return *declared;
  // A schema may declare a name of descriptor.proto again. The first one is found by that name.
  const bool is_hidden = table_.messages.contains(message.full_name());
  auto& [name, type] =
      *table_.messages.try_emplace((is_hidden ? "." : "") + message.full_name()).first;
  type.name = name;
  const std::string& package = message.file()->package();
  type.name_in_package = type.name.substr(package.empty() ? 0 : package.size() + 1);
  type.is_map_entry = message.options().map_entry();
  type.well_known = WellKnownOf(message);
  pending_.emplace_back(&message, &type);
  declared = &type;
  return type;
}

void TableBuilder::DefinePending() {
  while (!pending_.empty()) {
    const auto [message, type] = pending_.back();
    pending_.pop_back();
    Define(*message, *type);
  }
}

void TableBuilder::Define(const pb::Descriptor& message, MessageType& type) {
  std::vector<const pb::FieldDescriptor*> fields;
  for (int i = 0; i < message.field_count(); ++i) fields.push_back(message.field(i));
  if (message.extension_range_count() > 0) pool_.FindAllExtensions(&message, &fields);
  type.fields.reserve(fields.size());
  for (const pb::FieldDescriptor* field : fields) type.fields.push_back(FieldOf(*field));
  for (int i = 0; i < message.real_oneof_decl_count(); ++i) {
    type.oneofs.push_back(message.oneof_decl(i)->name());
  }
  type.Index();
}

Field TableBuilder::FieldOf(const pb::FieldDescriptor& field) {
  const pb::OneofDescriptor* oneof = field.real_containing_oneof();
  const std::string name = field.is_extension() ? "[" + field.full_name() + "]" : field.name();
  const bool is_proto3 = IsProto3(*field.file());
  return {
      .number = static_cast<uint32_t>(field.number()),
      .type = static_cast<FieldType>(field.type()),
      .is_utf8_checked = is_proto3 && field.type() == pb::FieldDescriptor::TYPE_STRING,
      .is_closed_enum = !is_proto3 && field.enum_type() != nullptr,
      .is_repeated = field.is_repeated(),
      .is_required = field.is_required(),
      .is_packed = field.is_packed(),
      .has_presence = field.has_presence() || (field.is_extension() && !field.is_repeated()),
      .oneof = oneof != nullptr ? oneof->index() : Field::kNoOneof,
      .message = field.message_type() != nullptr ? &Declare(*field.message_type()) : nullptr,
      .enumeration = field.enum_type() != nullptr ? &EnumOf(*field.enum_type()) : nullptr,
      .name = name,
      .json_name = field.is_extension() ? name : field.json_name(),
  };
}

const EnumType& TableBuilder::EnumOf(const pb::EnumDescriptor& source) {
  const auto [entry, is_new] = table_.enums.try_emplace(source.full_name());
  EnumType& type = entry->second;
  if (!is_new) return type;
  type.name = entry->first;
  for (int i = 0; i < source.value_count(); ++i) {
    const pb::EnumValueDescriptor* value = source.value(i);
    const bool is_alias = source.FindValueByNumber(value->number()) != value;
    type.constants.push_back({value->number(), is_alias, value->name()});
  }
  type.Index();
  return type;
}

}  // namespace weir::schema::protobuf

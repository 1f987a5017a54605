// SPDX-License-Identifier: Apache-2.0
#include "tests/api/wire.h"

namespace weir::wire {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::EnumDescriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::MethodDescriptor;

// Those that change what is sent.
std::string OptionsOf(const FieldDescriptor& field) {
  std::string options;
  if (field.json_name() != field.camelcase_name()) options += " as " + field.json_name();
  if (field.is_packable() && !field.is_packed()) options += " unpacked";
  return options;
}

void Add(const MethodDescriptor& method, Lines& lines) {
  auto type = [](const Descriptor* message, bool streams) {
    return (streams ? "stream " : "") + message->full_name();
  };
  lines.insert("method " + method.service()->full_name() + "/" + method.name() + " (" +
               type(method.input_type(), method.client_streaming()) + ") returns (" +
               type(method.output_type(), method.server_streaming()) + ")");
}

void Add(const FieldDescriptor& field, Lines& lines) {
  std::string type = field.type_name();
  if (field.message_type() != nullptr) type = field.message_type()->full_name();
  if (field.enum_type() != nullptr) type = field.enum_type()->full_name();
  if (field.is_repeated()) type = "repeated " + type;
  const auto* choice = field.real_containing_oneof();
  const std::string name = "field " + field.containing_type()->full_name() + " " +
                           std::to_string(field.number()) + " " + field.name() + " ";
  type += (choice != nullptr ? " of " + choice->name() : "") + OptionsOf(field);
  // A field that becomes optional still reads all that was sent before.
  lines.insert(name + type);
  if (field.has_optional_keyword()) lines.insert(name + "optional " + type);
}

void Add(const EnumDescriptor& values, Lines& lines) {
  for (int i = 0; i < values.value_count(); ++i) {
    lines.insert("value " + values.full_name() + " " + std::to_string(values.value(i)->number()) +
                 " " + values.value(i)->name());
  }
}

void Add(const Descriptor& message, Lines& lines) {
  for (int i = 0; i < message.field_count(); ++i) Add(*message.field(i), lines);
  for (int i = 0; i < message.enum_type_count(); ++i) Add(*message.enum_type(i), lines);
  for (int i = 0; i < message.nested_type_count(); ++i) Add(*message.nested_type(i), lines);
}

}  // namespace

Lines LinesOf(const google::protobuf::FileDescriptor& file) {
  Lines lines;
  for (int i = 0; i < file.message_type_count(); ++i) Add(*file.message_type(i), lines);
  for (int i = 0; i < file.enum_type_count(); ++i) Add(*file.enum_type(i), lines);
  for (int i = 0; i < file.service_count(); ++i) {
    for (int j = 0; j < file.service(i)->method_count(); ++j) {
      Add(*file.service(i)->method(j), lines);
    }
  }
  return lines;
}

}  // namespace weir::wire

// SPDX-License-Identifier: Apache-2.0
#include "common/security/admin/redaction.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/unknown_field_set.h>

#include <algorithm>
#include <array>
#include <string_view>

namespace weir::security {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using google::protobuf::Reflection;

constexpr std::array<std::string_view, 8> kSecretFields = {
    "password",   "salted_password", "salt",        "stored_key",
    "server_key", "secret",          "private_key", "schema_registry_password"};

void RedactChildren(Message& message, const FieldDescriptor* field) {
  const Reflection& reflection = *message.GetReflection();
  if (!field->is_repeated()) {
    if (reflection.HasField(message, field)) Redact(*reflection.MutableMessage(&message, field));
    return;
  }
  for (int i = 0; i < reflection.FieldSize(message, field); ++i) {
    Redact(*reflection.MutableRepeatedMessage(&message, field, i));
  }
}

}  // namespace

void Redact(Message& message) {
  const auto& descriptor = *message.GetDescriptor();
  for (int i = 0; i < descriptor.field_count(); ++i) {
    const FieldDescriptor* field = descriptor.field(i);
    if (std::ranges::count(kSecretFields, std::string_view(field->name())) > 0) {
      message.GetReflection()->ClearField(&message, field);
      // What a later version has added beside a secret may be one too.
      message.GetReflection()->MutableUnknownFields(&message)->Clear();
    } else if (field->message_type() != nullptr && !field->is_map()) {
      RedactChildren(message, field);
    }
  }
}

}  // namespace weir::security

// SPDX-License-Identifier: Apache-2.0
#include "common/api/field_path.h"

#include <string>

#include "common/base/excerpt.h"

namespace weir::api {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;

Answer<const FieldDescriptor*> FieldIn(const Descriptor& type, std::string_view name) {
  std::string known;
  for (int i = 0; i < type.field_count(); ++i) {
    const FieldDescriptor* field = type.field(i);
    if (field->name() == name || field->json_name() == name) return field;
    known += (i == 0 ? "" : ", ") + field->name();
  }
  return Refuse(ErrorCode::kInvalidRequest,
                type.name() + " has no field '" + Excerpt(name, 100) + "'; it has " + known);
}

}  // namespace

Answer<FieldPath> PathIn(const Descriptor* type, std::string_view text) {
  FieldPath path;
  while (type != nullptr) {
    const size_t dot = text.find('.');
    const auto field = FieldIn(*type, text.substr(0, dot));
    if (!field) return std::unexpected(field.error());
    path.push_back(*field);
    if (dot == std::string_view::npos) return path;
    text.remove_prefix(dot + 1);
    type = (*field)->message_type();
  }
  return Refuse(ErrorCode::kInvalidRequest,
                "'" + path.back()->name() + "' has no fields within it: end the name there");
}

}  // namespace weir::api

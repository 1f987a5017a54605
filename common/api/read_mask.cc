// SPDX-License-Identifier: Apache-2.0
#include "common/api/read_mask.h"

#include <string>

namespace weir::api {

using google::protobuf::Message;

Answer<ReadMask> ReadMask::Parse(const google::protobuf::Descriptor* type,
                                 const google::protobuf::FieldMask& mask) {
  ReadMask parsed;
  if (mask.paths().empty()) return parsed;
  for (const std::string& text : mask.paths()) {
    if (text == "*") return ReadMask();
    auto path = PathIn(type, text);
    if (!path) return Refuse(path.error().code, "read_mask: " + path.error().message);
    parsed.whole_.insert(*path);
    for (path->pop_back(); !path->empty(); path->pop_back()) parsed.entered_.insert(*path);
  }
  for (const char* name : {"next_page_token", "metadata_index"}) {
    if (const auto* field = type->FindFieldByName(name)) parsed.whole_.insert(FieldPath{field});
  }
  return parsed;
}

void ReadMask::Trim(Message& message) const {
  FieldPath at;
  if (!whole_.empty()) Trim(message, at);
}

void ReadMask::Trim(Message& message, FieldPath& at) const {
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  std::vector<const google::protobuf::FieldDescriptor*> present;
  reflection.ListFields(message, &present);
  at.emplace_back();
  for (const auto* field : present) {
    at.back() = field;
    if (whole_.contains(at) || field->name() == "caveats") continue;
    if (!entered_.contains(at)) {
      reflection.ClearField(&message, field);
    } else if (!field->is_repeated()) {
      Trim(*reflection.MutableMessage(&message, field), at);
    } else {
      for (int i = 0; i < reflection.FieldSize(message, field); ++i)
        Trim(*reflection.MutableRepeatedMessage(&message, field, i), at);
    }
  }
  at.pop_back();
}

}  // namespace weir::api

// SPDX-License-Identifier: Apache-2.0
// Reads the effect of a response whose type is known only at run time. Pure.
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/empty.pb.h>
#include <google/protobuf/unknown_field_set.h>

#include "proto/admin/effect.pb.h"

namespace weir::consent {

// It is empty for a method that cannot destroy.
inline admin::v1::Effect EffectIn(const google::protobuf::MethodDescriptor& method,
                                  const google::protobuf::Empty& response) {
  admin::v1::Effect effect;
  const auto* field = method.output_type()->FindFieldByName("effect");
  const auto& fields = google::protobuf::Empty::GetReflection()->GetUnknownFields(response);
  for (int i = 0; field != nullptr && i < fields.field_count(); ++i) {
    if (fields.field(i).number() != field->number()) continue;
    effect.ParseFromString(fields.field(i).length_delimited());
  }
  return effect;
}

}  // namespace weir::consent

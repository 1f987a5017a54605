// SPDX-License-Identifier: Apache-2.0
// The fields of a response that its caller wants (AIP-157). Protobuf's own trimming does not reach
// through lists, which is where a mask saves most. Pure.
#pragma once

#include <google/protobuf/field_mask.pb.h>

#include <set>

#include "common/api/field_path.h"

namespace weir::api {

class ReadMask {
 public:
  // No path, or "*": all. next_page_token and metadata_index always stay.
  static Answer<ReadMask> Parse(const google::protobuf::Descriptor* type,
                                const google::protobuf::FieldMask& mask);

  void Trim(google::protobuf::Message& message) const;

 private:
  void Trim(google::protobuf::Message& message, FieldPath& at) const;

  // Fields that stay whole, and those that they lie in.
  std::set<FieldPath> whole_;
  std::set<FieldPath> entered_;
};

}  // namespace weir::api

// SPDX-License-Identifier: Apache-2.0
// The command that changes mirrors and their topics. A value.
#pragma once

#include <cstdint>
#include <optional>

#include "controller/decide/request_key.h"
#include "proto/node/mirror_changes.pb.h"

namespace weir::decide {

struct ChangeMirror {
  static constexpr bool kIsOfFeature = true;

  node::v1::ChangeMirrorRequest request;
  std::optional<RequestKey> request_id = {};
  bool validate_only = false;
  // For the ids of new topics, and the placement of their replicas.
  uint64_t seed = 0;
};

}  // namespace weir::decide

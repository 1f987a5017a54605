// SPDX-License-Identifier: Apache-2.0
// What a cluster's image and its nodes say, as the layout that a rebalance is planned on. Pure.
#pragma once

#include <map>

#include "common/base/bytes.h"
#include "common/base/error_code.h"
#include "common/metadata/image.h"
#include "controller/balance/layout.h"

namespace weir::service {

struct Survey {
  struct Node {
    int64_t room_bytes = 0;
    // A GetLoadResponse as it came: to read them all is no work for the strand.
    Bytes load;
  };
  metadata::Image image;
  // Those that take part.
  std::map<NodeId, Node> nodes;
};

// Refused where a node that holds replicas takes no part, or has said what cannot be read.
Answer<balance::Layout> LayoutOf(const Survey& survey);

}  // namespace weir::service

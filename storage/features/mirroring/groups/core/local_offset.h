// SPDX-License-Identifier: Apache-2.0
// The offsets that groups have in this cluster. Values.
#pragma once

#include <map>
#include <string>

#include "common/base/ids.h"

namespace weir::mirror {

struct LocalOffset {
  Offset offset;
  // Otherwise a client of this cluster has set it.
  bool is_mirrored = false;
};

struct LocalGroup {
  bool is_share_group = false;
  std::map<PartitionId, LocalOffset> offsets = {};
};
using LocalGroups = std::map<std::string, LocalGroup>;

}  // namespace weir::mirror

// SPDX-License-Identifier: Apache-2.0
// Where a mirror's rounds run. Pure.
#pragma once

#include "common/metadata/image.h"
#include "common/metadata/mirror.h"

namespace weir::mirror {

// The node whose first shard runs the mirror's rounds, or kNoNode. Two nodes may both think so for
// a moment.
NodeId SyncNodeOf(const metadata::Image& image, const metadata::Mirror& mirror);

}  // namespace weir::mirror

// SPDX-License-Identifier: Apache-2.0
// replica.alter.log.dirs.io.max.bytes.per.second, as it holds for one node.
#pragma once

#include <cstdint>

#include "common/base/ids.h"
#include "common/metadata/image.h"

namespace weir::metadata {

// The bytes per second that the node may copy between its data directories.
int64_t DirectoryMoveRateOf(const Image& image, NodeId node);

}  // namespace weir::metadata

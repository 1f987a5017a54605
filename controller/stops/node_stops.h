// SPDX-License-Identifier: Apache-2.0
// Whether a storage node that can wait may stop. Pure.
#pragma once

#include <optional>
#include <string>

#include "common/metadata/image.h"

namespace weir::stops {

// Which partitions would have too few in sync without `node`, in words; nothing: it may go. `tip`
// has all stops that were granted, so that of two who ask at once the second sees the first gone.
std::optional<std::string> WhyNodeStays(const metadata::Image& tip, NodeId node);

}  // namespace weir::stops

// SPDX-License-Identifier: Apache-2.0
// The operations of nodes that are emptied. The work is DrainStep's; they say how far it is. Pure.
#pragma once

#include "controller/decide/operations/ledger.h"

namespace weir::decide {

// The one that empties `node` and has not ended, or kNoOperation.
metadata::OperationId DrainOf(const metadata::Image& image, NodeId node);

// Brings all of them up to date. A node that is being emptied without one gets one if it has
// replicas, as after an upgrade in the middle of a drain, or if it is `asked`. Returns that of
// `asked`.
metadata::OperationId FollowDrains(Ledger& ledger, NodeId asked = kNoNode);

}  // namespace weir::decide

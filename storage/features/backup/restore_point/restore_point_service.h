// SPDX-License-Identifier: Apache-2.0
// The service weir.node.v1.RestorePoints. Each shard serves it, and visits the others on their
// strands.
#pragma once

#include <vector>

#include "common/host/host.h"

namespace weir::coordinator {
class Coordinators;
}  // namespace weir::coordinator

namespace weir::tier {

class LogCuts;

struct CuttingShard {
  host::Strand* strand = nullptr;
  // Used only on that strand.
  LogCuts* cuts = nullptr;
};

// For `strand`, to which `coordinators` belongs. All of them outlive the methods.
host::Methods RestorePointMethods(host::Strand* strand, coordinator::Coordinators* coordinators,
                                  std::vector<CuttingShard> shards);

}  // namespace weir::tier

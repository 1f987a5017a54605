// SPDX-License-Identifier: Apache-2.0
// Whatever a run has done, the cluster must live on: it restarts, takes a backup, and a new cluster
// restores that with the same definitions and the same uploaded records.
#pragma once

#include "tests/combined/deployment.h"

namespace weir::combined {

// A failure is the deployment's stall. This replaces the cluster, so the history is judged first.
void RestartBackUpAndRestore(Deployment& deployment);

}  // namespace weir::combined

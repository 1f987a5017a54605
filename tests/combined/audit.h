// SPDX-License-Identifier: Apache-2.0
// The end of a run: the faults end, the applications catch up, and every partition is read.
#pragma once

#include "tests/combined/deployment.h"

namespace weir::combined {

// What the operator does after an unclean election, which can lose markers.
void AbortHangingTransactions(Deployment& deployment);

// Adds a lookup of each schema id and each node's list of versions to the history.
void ReadSchemas(Deployment& deployment, bool is_final);

// Adds a final read of each partition to the history, and of each replica of the events.
void ReadAllTopics(Deployment& deployment);

// Adds the final reads to the history. It reads the events from each replica, and once more when
// they have been compacted and have left the disks.
void Audit(Deployment& deployment);

}  // namespace weir::combined

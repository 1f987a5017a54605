// SPDX-License-Identifier: Apache-2.0
// What the operator of a standby cluster does, which mirrors the topics that clients write to.
#pragma once

#include <optional>

#include "tests/combined/deployment.h"

namespace weir::combined {

// Between two actions. It creates the standby if there is none, does what a stopped partition asks
// for, and may start a fault of the standby or of the network to it.
void OperateMirror(Deployment& deployment);

// Promotes the copy or fails over to it, with faults on both sides, and notes in the history what
// that reports. The applications stay at the source. Returns a producer id of the standby that
// the source has used too, unless the run has stalled.
std::optional<ProducerId> CutOver(Deployment& deployment);

// Runs the applications at the standby and audits it. It may then fail back, and read the source.
void AuditCopy(Deployment& deployment, ProducerId producer);

}  // namespace weir::combined

// SPDX-License-Identifier: Apache-2.0
// What the operator does while the applications run. An action that destroys records notes in the
// history what it announced, and no more.
#pragma once

#include "tests/combined/deployment.h"

namespace weir::combined {

// False if it had no effect, for example because it was refused. Most return while the cluster is
// still at work, so that the next one strikes in the middle of that.
bool Perform(Action action, Deployment& deployment);
// False unless it has sent all dead letters back.
bool Redrive(Deployment& deployment);

// These need a rare order of events to do harm, so each arranges one. They are in sequences.cc.
bool ElectUncleanly(Deployment& deployment);
bool DestroyAndRestore(Deployment& deployment);
bool ReplaySlowly(Deployment& deployment);
bool RecoverQuorum(Deployment& deployment);

}  // namespace weir::combined

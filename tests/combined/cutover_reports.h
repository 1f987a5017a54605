// SPDX-License-Identifier: Apache-2.0
// Notes what the commands of a cutover have reported, so that the ledger can hold them to it.
#pragma once

#include <string>
#include <vector>

#include "proto/admin/mirrors.pb.h"
#include "tests/combined/deployment.h"

namespace weir::combined {

inline constexpr char kMirror[] = "mirrors/standby";

// May first pause the mirror. Returns when a verification began that has succeeded, or else time 0.
WallTime VerifyCopy(Deployment& deployment);
// The source has these topics, and the promotion has ended.
void NotePromotion(Deployment& deployment, const std::vector<std::string>& topics);
void NoteFailback(Deployment& deployment, const admin::v1::FailBackMirrorResponse& response);
// The deployment's site is the old source.
void ReadAroundFailback(Deployment& deployment, bool is_before);

}  // namespace weir::combined

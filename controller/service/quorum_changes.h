// SPDX-License-Identifier: Apache-2.0
// Who may be added to the quorum, and who may leave it: refused is what the quorum could not carry
// out now, or would not survive. Pure.
#pragma once

#include "controller/decide/commands.h"
#include "controller/quorum/quorum.h"
#include "proto/admin/admin.pb.h"

namespace weir::service {

// What the new one supports is still to be asked.
Answer<decide::AddLearner> AddTo(const quorum::Quorum::Description& quorum,
                                 const admin::v1::AddControllerRequest& request);
Answer<decide::RemoveVoter> RemoveFrom(const quorum::Quorum::Description& quorum,
                                       const admin::v1::RemoveControllerRequest& request);

// Predicts whether the leader could transfer its leadership to another voter: the one that the
// request names, or any. It fails with the error code of a transfer that nobody takes up.
Answer<void> CheckSuccessor(const quorum::Quorum::Description& quorum, ControllerId leader,
                            const admin::v1::TransferLeadershipRequest& request);

}  // namespace weir::service

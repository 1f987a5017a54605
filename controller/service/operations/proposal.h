// SPDX-License-Identifier: Apache-2.0
// A rebalance that is planned: its moves for the log, and its plan for the caller. Pure, and too
// slow for a strand.
#pragma once

#include "controller/balance/plan.h"
#include "controller/decide/operation_commands.h"
#include "controller/service/operations/survey.h"
#include "proto/admin/operations.pb.h"

namespace weir::service {

struct Proposal {
  decide::PlannedMoves moves;
  admin::v1::RebalancePlan plan;
};

Answer<Proposal> Propose(const Survey& survey, const balance::Goal& goal,
                         const metadata::Pace& pace);

}  // namespace weir::service

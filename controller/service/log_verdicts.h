// SPDX-License-Identifier: Apache-2.0
// Turns a node's log reports into a command, and the command's outcome into verdicts. Pure.
#pragma once

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "controller/decide/log_reports.h"
#include "controller/decide/outcomes.h"
#include "proto/node/session.pb.h"

namespace weir::service {

decide::LogReports CommandFor(NodeId node, NodeEpoch epoch, const node::v1::LogReports& reports);
// A refusal confirms nobody.
node::v1::LogVerdicts VerdictsOn(const node::v1::LogReports& reports,
                                 const Answer<decide::Outcome>& outcome);

}  // namespace weir::service

// SPDX-License-Identifier: Apache-2.0
// A leader's log report as the controller receives it. Pure.
#pragma once

#include "common/base/ids.h"
#include "proto/node/session.pb.h"
#include "storage/replica/effects.h"

namespace weir::partition {

node::v1::LogReports::Report ReportMessage(const PartitionId& id,
                                           const replica::ReportLogs& effect);

}  // namespace weir::partition

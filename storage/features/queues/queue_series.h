// SPDX-License-Identifier: Apache-2.0
// The series of the queues that a node coordinates. On any thread.
#pragma once

#include <vector>

#include "common/telemetry/sheet.h"
#include "proto/admin/queues.pb.h"

namespace weir::queues {

void PutQueues(telemetry::Sheet& sheet, const std::vector<admin::v1::Queue>& queues);

}  // namespace weir::queues

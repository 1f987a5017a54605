// SPDX-License-Identifier: Apache-2.0
// Asks a group's coordinator for its members, offsets and lag in all topics. One strand.
#pragma once

#include <string>

#include "common/host/task.h"
#include "proto/admin/coordinators.pb.h"
#include "storage/coordinator/peers.h"

namespace weir::statistics {

host::Task<Answer<admin::v1::Group>> DescribeGroup(coordinator::Peers* peers, std::string id,
                                                   Duration timeout);

}  // namespace weir::statistics

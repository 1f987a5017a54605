// SPDX-License-Identifier: Apache-2.0
// How many records a change of settings destroys through remote.log.delete.on.disable.
#pragma once

#include <string>

#include "cli/command/cluster.h"

namespace weir::cli {

// Says so if `change` destroys records, and asks a person at the terminal. kOk to go on. An empty
// `topic` stands for the cluster's defaults.
host::Task<int> ConfirmGivenUpRecords(Cluster& cluster, Common common, std::string topic,
                                      admin::v1::UpdateConfigsRequest change);

}  // namespace weir::cli

// SPDX-License-Identifier: Apache-2.0
// Warns of a setting that a mirror will undo.
#pragma once

#include <string>

#include "cli/command/cluster.h"

namespace weir::cli {

// It says nothing unless `topic` is a read-only copy.
host::Task<void> WarnOfMirroredSettings(Cluster& cluster, std::string topic,
                                        admin::v1::UpdateConfigsRequest change);

}  // namespace weir::cli

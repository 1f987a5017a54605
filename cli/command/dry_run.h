// SPDX-License-Identifier: Apache-2.0
// --dry-run, where the cluster judges the request.
#pragma once

#include "cli/command/cluster.h"

namespace weir::cli {

inline const char* StatusOf(const Common& common) { return common.dry_run ? "POSSIBLE" : "OK"; }

// For the methods that have had `validate_only` since level 4 of "metadata": an older process
// skips the field, and does the real thing. kOk unless a dry run could reach one.
host::Task<int> CheckDryRun(Cluster& cluster, Common common);

}  // namespace weir::cli

// SPDX-License-Identifier: Apache-2.0
// --dry-run, where the cluster judges the request.
#pragma once

#include "cli/command/cluster.h"

namespace weir::cli {

inline const char* StatusOf(const Common& common) { return common.dry_run ? "POSSIBLE" : "OK"; }

}  // namespace weir::cli

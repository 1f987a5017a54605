// SPDX-License-Identifier: Apache-2.0
// How a cluster is, in its own words.
#pragma once

#include "cli/command/cluster.h"

namespace weir::cli {

// Reasons of findings that commands act on.
inline constexpr char kNodesDown[] = "nodes_down";
inline constexpr char kNoNodes[] = "no_nodes";

// One that is older than this question knows less: what its counts say is found here.
host::Task<client::Outcome<weir::admin::v1::GetHealthResponse>> AskHealth(Cluster& cluster);

}  // namespace weir::cli

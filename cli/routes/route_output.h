// SPDX-License-Identifier: Apache-2.0
// Prints the responses of the Routes service.
#pragma once

#include "cli/command/cluster.h"
#include "proto/admin/routes.pb.h"

namespace weir::cli {

void PrintRoutes(const Common& common, const weir::admin::v1::ListRoutesResponse& response);
void PrintRoute(const Common& common, const weir::admin::v1::GetRouteResponse& response);
// `has_offsets`: the records were read from a topic.
void PrintRouteTest(const Common& common, const weir::admin::v1::TestRouteResponse& response,
                    bool has_offsets);

}  // namespace weir::cli

// SPDX-License-Identifier: Apache-2.0
// Where partitions are led, as gRPC's clients are told it.
#pragma once

#include <string>
#include <vector>

#include "common/access/authorization/access_control.h"
#include "common/host/network.h"
#include "common/metadata/image.h"
#include "proto/log/log.pb.h"

namespace weir::grpc_edge {

// The topics of these names, or all that the caller may describe.
log::v1::LocateResponse DescribeCluster(const metadata::Image& image,
                                        const std::vector<std::string>& topics,
                                        access::AccessControl& access, const host::Caller& caller);

}  // namespace weir::grpc_edge

// SPDX-License-Identifier: Apache-2.0
// The bucket of a dev cluster: the --bucket flags in its nodes' command lines.
#pragma once

#include <map>
#include <string>

#include "cli/dev/processes/dev_state.h"
#include "common/base/error.h"

namespace weir::cli {

// Values by the name of the node's flag, such as "bucket_endpoint". An empty value is not given.
using DevBucketFlags = std::map<std::string, std::string>;

// Replaces the nodes' bucket flags, unless none is given. Nodes run in the cluster's directory, so
// relative paths are resolved against `working_directory`. Returns whether anything changed.
Result<bool> SetBucketFlags(DevState& state, const DevBucketFlags& flags,
                            const std::string& working_directory);

}  // namespace weir::cli

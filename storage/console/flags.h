// SPDX-License-Identifier: Apache-2.0
// Reads the --console_* flags, which storage/main.cc defines, and the file that one of them names.
#pragma once

#include <vector>

#include "common/base/error.h"
#include "common/flags/flags.h"
#include "common/host/endpoint.h"
#include "storage/console/config.h"

namespace weir::console {

// `own_endpoints` are the addresses of this node, with or without a port; some may be empty. The
// result has no files. kInvalid, with the flag to change.
Result<Config> ReadFlags(const flags::Loaded& loaded,
                         const std::vector<host::Endpoint>& own_endpoints);

}  // namespace weir::console

// SPDX-License-Identifier: Apache-2.0
// The request id of an admin call that changes something, by which it is found in the log of each
// process that it passes. Other calls are left as they are.
#pragma once

#include <string>

#include "common/host/clock.h"
#include "common/host/network.h"

namespace weir::edge {

// `reply`, after a line in the log. The clock outlives it.
host::Reply Logged(const std::string& method, const Bytes& request, const host::Clock& clock,
                   host::Reply reply);
host::Methods Logged(host::Methods methods, const host::Clock& clock);

}  // namespace weir::edge

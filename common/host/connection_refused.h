// SPDX-License-Identifier: Apache-2.0
// Tells a refused connection from the other causes of kUnavailable. gRPC's status has no code for
// it, so every Network puts the system's text for ECONNREFUSED into the status message.
#pragma once

#include <string_view>

#include "common/host/call_status.h"

namespace weir::host {

inline constexpr std::string_view kConnectionRefused = "Connection refused";

// The machine is reachable, and no process listens at the port.
inline bool IsConnectionRefused(const CallStatus& status) {
  return status.code == StatusCode::kUnavailable && status.message.contains(kConnectionRefused);
}

}  // namespace weir::host

// SPDX-License-Identifier: Apache-2.0
// The responses of the HTTP API: JSON documents, and errors in the Connect protocol's form. Pure.
#pragma once

#include <string>

#include "common/host/call_status.h"
#include "common/http/message.h"

namespace weir::gateway {

http::Response JsonResponse(std::string json);

// {"code": "not_found", "message": ..., "reason": ..., "metadata": {...}}, with the HTTP status
// that belongs to the code. `status` is not ok.
http::Response ErrorResponse(const host::CallStatus& status);

// The same for an error of HTTP itself, such as 405 or 413.
http::Response ErrorResponse(int http_status, std::string message);

}  // namespace weir::gateway

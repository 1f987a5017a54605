// SPDX-License-Identifier: Apache-2.0
// Authenticates and authorizes a request of the HTTP port, with the users and ACLs of gRPC.
#pragma once

#include <string>
#include <string_view>

#include "common/access/security_services.h"
#include "common/http/server.h"

namespace weir::access {

// Serves `page` if the caller may DESCRIBE the cluster. Otherwise the status is 401 for missing or
// bad credentials, 403 for a denial, or 503 while neither can be checked. Nothing is checked unless
// the HTTP listener uses SASL or authorization is on.
void GuardPage(SecurityServices& security, const std::string& path, const http::Page& page,
               const host::Caller& caller, std::string_view query,
               Callback<void(http::Response)> answer);

}  // namespace weir::access

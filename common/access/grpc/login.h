// SPDX-License-Identifier: Apache-2.0
// The login of a gRPC call or an HTTP request, each of which brings its own credentials.
#pragma once

#include <string_view>

#include "common/access/security_services.h"
#include "common/base/callback.h"
#include "common/base/error_code.h"
#include "common/host/network.h"

namespace weir::access {

// Whether anonymous callers are refused there.
bool RequiresLogin(const security::Settings& settings, std::string_view listener);

// `done` gets the caller with its identity and without its authorization header, perhaps within
// the call. Errors are those of Authenticator::Authenticate, and SASL_AUTHENTICATION_FAILED for an
// anonymous caller if Caller::listener requires a login.
void LogIn(SecurityServices& security, const host::Caller& caller,
           Callback<void(Answer<host::Caller>)> done);

}  // namespace weir::access

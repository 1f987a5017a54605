// SPDX-License-Identifier: Apache-2.0
// How an Interceptor tells the network that a port requires a login.
#pragma once

namespace weir::host {

// The key of a UnaryMethod that the Interceptor adds to the methods of such a port. The network
// does not serve it. It calls it with the Caller of every call but health checks, before it reads
// the call's message, and ends the call with any status but OK. Until one call has passed, a
// connection gets limited bytes and time.
inline constexpr char kLoginCheck[] = "login check";

}  // namespace weir::host

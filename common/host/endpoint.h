// SPDX-License-Identifier: Apache-2.0
// Where a process can be reached.
#pragma once

#include <string>
#include <string_view>

namespace weir::host {

// "host:port"; IPv6 hosts in brackets.
using Endpoint = std::string;

// Without port and brackets. An IPv4 address that a dual-stack socket has mapped to IPv6 is
// returned as IPv4. The port may be missing.
std::string_view HostOf(std::string_view endpoint);

// `host` is as HostOf returns it.
bool IsLoopback(std::string_view host);

}  // namespace weir::host

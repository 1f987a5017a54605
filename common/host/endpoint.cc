// SPDX-License-Identifier: Apache-2.0
#include "common/host/endpoint.h"

#include <algorithm>

namespace weir::host {

std::string_view HostOf(std::string_view endpoint) {
  if (!endpoint.starts_with('[')) {
    // Several colons without brackets are an IPv6 address without a port.
    const size_t colon = endpoint.find(':');
    return colon == endpoint.rfind(':') ? endpoint.substr(0, colon) : endpoint;
  }
  std::string_view host = endpoint.substr(1, endpoint.find(']') - 1);
  constexpr std::string_view kMappedIpv4 = "::ffff:";
  if (host.starts_with(kMappedIpv4) && host.contains('.')) host.remove_prefix(kMappedIpv4.size());
  return host;
}

bool IsLoopback(std::string_view host) {
  const bool is_ipv4 = host.find_first_not_of("0123456789.") == std::string_view::npos &&
                       std::ranges::count(host, '.') == 3;
  return host == "localhost" || host == "::1" || (is_ipv4 && host.starts_with("127."));
}

}  // namespace weir::host

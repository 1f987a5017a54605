// SPDX-License-Identifier: Apache-2.0
#include "common/flags/addresses.h"

#include <charconv>
#include <sstream>

namespace weir::flags {

bool IsReachable(const std::string& endpoint) {
  size_t colon = endpoint.rfind(':');
  if (colon == std::string::npos || colon == 0) return false;
  int port = 0;
  const char* end = endpoint.data() + endpoint.size();
  auto parsed = std::from_chars(endpoint.data() + colon + 1, end, port);
  return parsed.ec == std::errc() && parsed.ptr == end && port > 0 && port <= 65535;
}

Result<std::vector<std::string>> AddressesIn(const std::string& flag, const std::string& value) {
  std::vector<std::string> addresses;
  std::istringstream list(value);
  for (std::string address; std::getline(list, address, ',');) {
    if (!IsReachable(address))
      return Fail(Error::Kind::kInvalid, flag + ": '" + address + "' is not host:port");
    addresses.push_back(address);
  }
  return addresses;
}

}  // namespace weir::flags

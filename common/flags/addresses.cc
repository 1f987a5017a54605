// SPDX-License-Identifier: Apache-2.0
#include "common/flags/addresses.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <string_view>

#include "common/flags/values.h"

namespace weir::flags {

bool IsReachable(const std::string& endpoint) {
  size_t colon = endpoint.rfind(':');
  if (colon == std::string::npos || colon == 0) return false;
  const auto fits_a_host = [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view("-._:%[]").contains(static_cast<char>(c));
  };
  if (!std::ranges::all_of(endpoint, fits_a_host)) return false;
  int port = 0;
  const char* end = endpoint.data() + endpoint.size();
  auto parsed = std::from_chars(endpoint.data() + colon + 1, end, port);
  return parsed.ec == std::errc() && parsed.ptr == end && port > 0 && port <= 65535;
}

std::string AddressHint(const std::string& text) {
  if (text.contains("://")) return ": leave out " + text.substr(0, text.find("://")) + "://";
  if (text.contains('@')) return ": leave out " + text.substr(0, text.find('@') + 1);
  if (text.contains('$')) return ": nothing has expanded its variable";
  if (text.find_first_of(" \t\n;") != std::string::npos)
    return ": addresses need commas between them";
  return "";
}

Result<std::vector<std::string>> AddressesIn(const std::string& flag, const std::string& value) {
  std::vector<std::string> addresses;
  for (const std::string& address : ItemsOf(value)) {
    if (address.empty()) continue;
    if (!IsReachable(address)) {
      return Fail(Error::Kind::kInvalid,
                  flag + ": " + Printable(address) + " is not host:port" + AddressHint(address));
    }
    addresses.push_back(address);
  }
  return addresses;
}

}  // namespace weir::flags

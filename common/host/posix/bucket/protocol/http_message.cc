// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/protocol/http_message.h"

#include "common/base/strings.h"
#include "common/http/url.h"

namespace weir::cloud {

std::string EncodePath(std::string_view path) {
  std::string encoded;
  for (const char& c : path) encoded += c == '/' ? "/" : http::PercentEncoded({&c, 1});
  return encoded;
}

std::string EncodeQuery(const std::map<std::string, std::string>& parameters) {
  std::map<std::string, std::string> encoded;
  for (const auto& [name, value] : parameters) {
    encoded[http::PercentEncoded(name)] = http::PercentEncoded(value);
  }
  return Joined(encoded, "&", [](const auto& each) { return each.first + "=" + each.second; });
}

}  // namespace weir::cloud

// SPDX-License-Identifier: Apache-2.0
// URLs and their queries. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace weir::http {

// Decoded names and values, in order. A name may repeat.
using QueryParameters = std::vector<std::pair<std::string, std::string>>;

// "+" is a blank. Returns nothing if a "%" is not followed by two hexadecimal digits.
std::optional<QueryParameters> ParseQuery(std::string_view query);

// The decoded segments between the slashes of a path, in which "+" stands for itself. Slashes at
// its start and one at its end do not count. Returns nothing for a bad "%".
std::optional<std::vector<std::string>> SplitPath(std::string_view path);

// Encodes everything but letters, digits and "-._~".
std::string PercentEncoded(std::string_view text);

struct Url {
  // These two are in lower case. An IPv6 address has no brackets.
  std::string scheme;
  std::string host;
  // The scheme's default if the URL has none, or else 0.
  int port = 0;
  // With the query, and without the fragment.
  std::string path;

  bool is_http() const { return (scheme == "http" || scheme == "https") && port != 0; }
  // As a browser writes it in the Origin header: without the path and without a default port.
  std::string Origin() const;
};

// libcurl parses it, so the host is the one that a request would reach: "127.1" is "127.0.0.1".
// Returns nothing if the URL has no host, has a user name, or is malformed.
std::optional<Url> ParseUrl(std::string_view text);

// An http or https URL without user, query or fragment.
struct BaseUrl {
  bool is_https = false;
  // In lower case. An IPv6 address has no brackets.
  std::string host;
  uint16_t port = 0;
  // Begins and ends with a slash.
  std::string path = "/";

  std::string Origin() const { return Url{is_https ? "https" : "http", host, port}.Origin(); }
  std::string ToString() const { return Origin() + path; }
};

std::optional<BaseUrl> ParseBaseUrl(std::string_view text);

}  // namespace weir::http

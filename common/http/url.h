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

// The parts of "scheme://host:port/path?query#fragment" as they are written. They point into the
// text, and each caller decides which schemes and characters it accepts.
struct UrlParts {
  std::string_view scheme;
  // It is never empty, and has no brackets.
  std::string_view host;
  bool has_brackets = false;
  std::optional<uint16_t> port;
  // The path and the query, without the fragment. It may be empty.
  std::string_view target;
};

// Returns nothing if the URL has a user name, or a malformed host or port.
std::optional<UrlParts> SplitUrl(std::string_view text);

// An http or https URL without user, query or fragment.
struct BaseUrl {
  bool is_https = false;
  // In lower case. An IPv6 address has no brackets.
  std::string host;
  uint16_t port = 0;
  // Begins and ends with a slash.
  std::string path = "/";

  // As a browser writes it in the Origin header: without the path and without a default port.
  std::string Origin() const;
  std::string ToString() const { return Origin() + path; }
};

std::optional<BaseUrl> ParseBaseUrl(std::string_view text);

}  // namespace weir::http

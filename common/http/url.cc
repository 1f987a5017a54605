// SPDX-License-Identifier: Apache-2.0
#include "common/http/url.h"

#include <http_parser.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <ranges>

namespace weir::http {
namespace {

constexpr uint16_t kHttpPort = 80;
constexpr uint16_t kHttpsPort = 443;
constexpr size_t kUrlBytesMax = 2048;

std::optional<std::string> PercentDecoded(std::string_view text) {
  std::string decoded;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      decoded += text[i] == '+' ? ' ' : text[i];
      continue;
    }
    if (text.size() - i < 3) return std::nullopt;
    const char* digits = text.data() + i + 1;
    uint8_t byte = 0;
    if (std::from_chars(digits, digits + 2, byte, 16).ptr != digits + 2) return std::nullopt;
    decoded += static_cast<char>(byte);
    i += 2;
  }
  return decoded;
}

}  // namespace

std::optional<QueryParameters> ParseQuery(std::string_view query) {
  QueryParameters parameters;
  for (const auto part : std::views::split(query, '&')) {
    const std::string_view parameter(part);
    if (parameter.empty()) continue;
    const size_t equals = parameter.find('=');
    auto name = PercentDecoded(parameter.substr(0, equals));
    auto value = PercentDecoded(equals == parameter.npos ? "" : parameter.substr(equals + 1));
    if (!name || !value) return std::nullopt;
    parameters.emplace_back(*std::move(name), *std::move(value));
  }
  return parameters;
}

std::string PercentEncoded(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string encoded;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) || std::string_view("-._~").contains(c)) {
      encoded += c;
    } else {
      encoded += {'%', kDigits[byte / 16], kDigits[byte % 16]};
    }
  }
  return encoded;
}

std::string LowerCase(std::string_view text) {
  std::string lower(text);
  std::ranges::transform(lower, lower.begin(), [](unsigned char c) { return std::tolower(c); });
  return lower;
}

std::string BaseUrl::Origin() const {
  std::string origin = is_https ? "https://" : "http://";
  origin += host.contains(':') ? "[" + host + "]" : host;
  if (port != (is_https ? kHttpsPort : kHttpPort)) origin += ":" + std::to_string(port);
  return origin;
}

std::optional<BaseUrl> ParseBaseUrl(std::string_view text) {
  http_parser_url parts{};
  if (text.size() > kUrlBytesMax || text.find_first_of("?#@") != text.npos ||
      http_parser_parse_url(text.data(), text.size(), 0, &parts) != 0) {
    return std::nullopt;
  }
  auto part = [&](http_parser_url_fields field) {
    return text.substr(parts.field_data[field].off, parts.field_data[field].len);
  };
  const std::string scheme = LowerCase(part(UF_SCHEMA));
  if (scheme != "http" && scheme != "https") return std::nullopt;
  BaseUrl url{scheme == "https", LowerCase(part(UF_HOST)), parts.port, std::string(part(UF_PATH))};
  if (url.port == 0) url.port = url.is_https ? kHttpsPort : kHttpPort;
  if (!url.path.ends_with('/')) url.path += '/';
  return url;
}

}  // namespace weir::http

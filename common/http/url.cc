// SPDX-License-Identifier: Apache-2.0
#include "common/http/url.h"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <ranges>

#include "common/base/strings.h"

namespace weir::http {
namespace {

constexpr uint16_t kHttpPort = 80;
constexpr uint16_t kHttpsPort = 443;
constexpr size_t kUrlBytesMax = 2048;

std::optional<std::string> PercentDecoded(std::string_view text, char plus = ' ') {
  std::string decoded;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      decoded += text[i] == '+' ? plus : text[i];
      continue;
    }
    if (text.size() - i < 3) return std::nullopt;
    const auto byte = FromHex(text.substr(i + 1, 2));
    if (!byte) return std::nullopt;
    decoded += *byte;
    i += 2;
  }
  return decoded;
}

// Accepts "host", "host:port", "[v6]" and "[v6]:port".
bool SplitHostAndPort(std::string_view text, UrlParts& url) {
  const size_t colon = text.rfind(':');
  if (colon != text.npos && !text.ends_with(']')) {
    const auto parsed = std::from_chars(text.begin() + colon + 1, text.end(), url.port.emplace());
    if (parsed.ec != std::errc() || parsed.ptr != text.end()) return false;
    text = text.substr(0, colon);
  }
  url.has_brackets = text.starts_with('[') && text.ends_with(']');
  url.host = url.has_brackets ? text.substr(1, text.size() - 2) : text;
  return !url.host.empty() &&
         url.host.find_first_of(url.has_brackets ? "@[]" : "@[]:") == text.npos;
}

bool IsWord(std::string_view text, std::string_view punctuation) {
  return !text.empty() && std::ranges::all_of(text, [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) || punctuation.contains(c);
  });
}

// A zone may follow the address, as in "fe80::1%eth0".
bool HasIpv6Characters(std::string_view host) {
  const size_t end = host.find_first_not_of("0123456789abcdefABCDEF:.");
  return end == host.npos || (end > 0 && host[end] == '%' && IsWord(host.substr(end + 1), "%.-_~"));
}

bool IsPathCharacter(unsigned char c) { return (c > ' ' && c != 0x7f) || c == '\t' || c == '\f'; }

bool HasValidCharacters(const UrlParts& url) {
  return (url.has_brackets ? HasIpv6Characters(url.host) : IsWord(url.host, ".-_")) &&
         std::ranges::all_of(url.target, IsPathCharacter);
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

std::optional<std::vector<std::string>> SplitPath(std::string_view path) {
  path.remove_prefix(std::min(path.find_first_not_of('/'), path.size()));
  if (path.ends_with('/')) path.remove_suffix(1);
  std::vector<std::string> segments;
  for (const auto part : std::views::split(path, '/')) {
    auto segment = PercentDecoded(std::string_view(part), '+');
    if (!segment) return std::nullopt;
    segments.push_back(*std::move(segment));
  }
  return segments;
}

std::string PercentEncoded(std::string_view text) {
  std::string encoded;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) || std::string_view("-._~").contains(c)) {
      encoded += c;
    } else {
      encoded += "%" + UpperHex({&c, 1});
    }
  }
  return encoded;
}

std::optional<UrlParts> SplitUrl(std::string_view text) {
  constexpr std::string_view kSeparator = "://";
  text = text.substr(0, text.find('#'));
  const size_t scheme_end = text.find(kSeparator);
  if (scheme_end == text.npos) return std::nullopt;
  const std::string_view rest = text.substr(scheme_end + kSeparator.size());
  const size_t target_at = std::min(rest.find_first_of("/?"), rest.size());
  UrlParts url{.scheme = text.substr(0, scheme_end), .target = rest.substr(target_at)};
  if (!SplitHostAndPort(rest.substr(0, target_at), url)) return std::nullopt;
  return url;
}

std::string BaseUrl::Origin() const {
  std::string origin = is_https ? "https://" : "http://";
  origin += host.contains(':') ? "[" + host + "]" : host;
  if (port != (is_https ? kHttpsPort : kHttpPort)) origin += ":" + std::to_string(port);
  return origin;
}

std::optional<BaseUrl> ParseBaseUrl(std::string_view text) {
  if (text.size() > kUrlBytesMax || text.find_first_of("?#@") != text.npos) return std::nullopt;
  const auto parts = SplitUrl(text);
  if (!parts || !HasValidCharacters(*parts)) return std::nullopt;
  const std::string scheme = LowerCase(parts->scheme);
  if (scheme != "http" && scheme != "https") return std::nullopt;
  BaseUrl url{scheme == "https", LowerCase(parts->host), parts->port.value_or(0),
              std::string(parts->target)};
  if (url.port == 0) url.port = url.is_https ? kHttpsPort : kHttpPort;
  if (!url.path.ends_with('/')) url.path += '/';
  return url;
}

}  // namespace weir::http

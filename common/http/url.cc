// SPDX-License-Identifier: Apache-2.0
#include "common/http/url.h"

#include <curl/curl.h>
#include <glog/logging.h>

#include <algorithm>
#include <cctype>
#include <memory>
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

bool IsAlphanumericOr(std::string_view text, std::string_view punctuation) {
  return std::ranges::all_of(text, [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) || punctuation.contains(c);
  });
}

using CurlText = std::unique_ptr<char, decltype(&curl_free)>;

// Empty if the URL has no such part.
std::string PartOf(CURLU* url, CURLUPart part) {
  char* text = nullptr;
  if (curl_url_get(url, part, &text, CURLU_DEFAULT_PORT) != CURLUE_OK) return "";
  return CurlText(text, curl_free).get();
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
  // To libcurl, a size of 0 means that a NUL ends the text.
  if (text.empty()) return "";
  const CurlText encoded(curl_easy_escape(nullptr, text.data(), static_cast<int>(text.size())),
                         curl_free);
  CHECK(encoded != nullptr);
  return encoded.get();
}

std::string Url::Origin() const {
  std::string origin = scheme + "://" + (host.contains(':') ? "[" + host + "]" : host);
  if (port != (scheme == "https" ? kHttpsPort : kHttpPort)) origin += ":" + std::to_string(port);
  return origin;
}

std::optional<Url> ParseUrl(std::string_view text) {
  const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> parsed(curl_url(), curl_url_cleanup);
  constexpr unsigned kFlags = CURLU_NON_SUPPORT_SCHEME | CURLU_PATH_AS_IS | CURLU_DISALLOW_USER;
  if (text.contains('\0') ||
      curl_url_set(parsed.get(), CURLUPART_URL, std::string(text).c_str(), kFlags) != CURLUE_OK) {
    return std::nullopt;
  }
  const auto part = [&](CURLUPart name) { return PartOf(parsed.get(), name); };
  const std::string host = LowerCase(part(CURLUPART_HOST));
  const bool is_ipv6 = host.starts_with('[') && host.ends_with(']');
  Url url{.scheme = part(CURLUPART_SCHEME),
          .host = is_ipv6 ? host.substr(1, host.size() - 2) : host,
          .port = std::stoi("0" + part(CURLUPART_PORT)),
          .path = part(CURLUPART_PATH)};
  // libcurl would also take the host of "http:/a" and "http:///a" from the path.
  const std::string_view rest = text.substr(url.scheme.size());
  if (!rest.starts_with("://") || rest.starts_with(":///")) return std::nullopt;
  const std::string zone = part(CURLUPART_ZONEID);
  if (host.empty() || !IsAlphanumericOr(is_ipv6 ? zone : host, ".-_")) return std::nullopt;
  if (!zone.empty()) url.host += "%" + zone;
  if (const std::string query = part(CURLUPART_QUERY); !query.empty()) url.path += "?" + query;
  return url;
}

std::optional<BaseUrl> ParseBaseUrl(std::string_view text) {
  if (text.size() > kUrlBytesMax || text.find_first_of("?#@") != text.npos) return std::nullopt;
  const auto url = ParseUrl(text);
  if (!url || !url->is_http()) return std::nullopt;
  return BaseUrl{url->scheme == "https", url->host, static_cast<uint16_t>(url->port),
                 url->path + (url->path.ends_with('/') ? "" : "/")};
}

}  // namespace weir::http

// SPDX-License-Identifier: Apache-2.0
#include "common/access/session/cookies.h"

#include <ranges>
#include <utility>

#include "common/base/strings.h"

namespace weir::access {
namespace {

http::BaseUrl DirectUrlOf(const http::Request& request) {
  const bool is_https = request.caller.is_encrypted;
  return http::ParseBaseUrl((is_https ? "https://" : "http://") +
                            std::string(request.Header("host")))
      .value_or(http::BaseUrl{.is_https = is_https});
}

}  // namespace

std::string CookieName(std::string_view purpose, NodeId node, const http::Request& request) {
  return "weir-" + std::string(purpose) + "-" + std::to_string(node.value()) + "-" +
         std::to_string(DirectUrlOf(request).port);
}

std::vector<std::string> CookieValues(const http::Request& request, std::string_view name) {
  const std::string prefix = std::string(name) + "=";
  std::vector<std::string> values;
  for (const auto& [header, text] : request.headers) {
    if (header != "cookie") continue;
    for (const auto part : std::views::split(text, ';')) {
      const std::string_view pair = TrimmedLeft(std::string_view(part), " ");
      if (pair.starts_with(prefix) && pair != prefix) {
        values.emplace_back(pair.substr(prefix.size()));
      }
    }
  }
  return values;
}

http::BaseUrl BrowserUrlOf(const http::Request& request, const ConsoleLoginConfig& config) {
  // A proxy may rewrite Host, but it leaves Origin as the browser wrote it.
  const std::string_view origin = request.Header("origin");
  if (config.url && (origin.empty() || origin == config.url->Origin())) return *config.url;
  return http::ParseBaseUrl(origin).value_or(DirectUrlOf(request));
}

void SetCookie(const Cookie& cookie, const http::BaseUrl& url, http::Response& response) {
  std::string text = cookie.name + "=" + cookie.value + "; Path=" + url.path + "; HttpOnly";
  text += cookie.is_lax ? "; SameSite=Lax" : "; SameSite=Strict";
  if (url.is_https) text += "; Secure";
  if (cookie.value.empty()) text += "; Max-Age=0";
  response.headers.emplace_back("Set-Cookie", std::move(text));
}

}  // namespace weir::access

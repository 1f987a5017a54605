// SPDX-License-Identifier: Apache-2.0
#include "common/http/host_check.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "common/http/url.h"

namespace weir::http {
namespace {

// Nobody can register a name below these in the public DNS.
constexpr auto kPrivateDomains =
    std::to_array<std::string_view>({".localhost", ".internal", ".svc", ".cluster.local"});

// A page can change the value of Accept-Language, even to nothing, but it cannot remove the header.
constexpr auto kBrowserHeaders =
    std::to_array<std::string_view>({"accept-language", "origin", "referer", "sec-fetch-site"});

bool IsIpLiteral(std::string_view host) {
  return host.contains(':') || host.find_first_not_of("0123456789.") == std::string_view::npos;
}

bool IsPrivateName(std::string_view host) {
  return !host.contains('.') ||
         std::ranges::any_of(kPrivateDomains, [&](auto domain) { return host.ends_with(domain); });
}

}  // namespace

bool HasTrustedHost(const Request& request, const std::vector<std::string>& own_names) {
  // With TLS, the browser has checked the name against this process's certificate. Every browser
  // sends the header, and some health checks do not.
  if (request.caller.is_encrypted || request.Header("host").empty()) return true;
  const auto url = ParseBaseUrl("http://" + std::string(request.Header("host")));
  if (!url) return false;
  std::string_view host = url->host;
  if (host.ends_with('.')) host.remove_suffix(1);
  return IsIpLiteral(host) || IsPrivateName(host) || std::ranges::count(own_names, host) > 0;
}

bool MayComeFromBrowser(const Request& request) {
  return request.Header("user-agent").starts_with("Mozilla/") ||
         std::ranges::any_of(request.headers, [](const auto& header) {
           return std::ranges::count(kBrowserHeaders, header.first) > 0;
         });
}

}  // namespace weir::http

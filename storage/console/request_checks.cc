// SPDX-License-Identifier: Apache-2.0
#include "storage/console/request_checks.h"

#include <string>
#include <string_view>

#include "common/base/excerpt.h"
#include "common/base/strings.h"
#include "common/edge/refusal_status.h"
#include "common/gateway/json_response.h"
#include "common/http/url.h"

namespace weir::console {
namespace {

constexpr size_t kQuotedBytesMax = 200;

http::Response Forbidden(const std::string& reason, const std::string& message) {
  return gateway::ErrorResponse(
      edge::StatusOf(host::StatusCode::kPermissionDenied, reason, message));
}

// The origin that the request is addressed to, if the browser has used this scheme.
std::optional<http::BaseUrl> TargetOf(const http::Request& request, bool is_https) {
  return http::ParseBaseUrl((is_https ? "https://" : "http://") +
                            std::string(request.Header("host")));
}

bool IsOwnOrigin(const Config& config, const http::Request& request, std::string_view origin) {
  if (config.url && origin == config.url->Origin()) return true;
  // A proxy may have ended TLS, but no proxy adds it.
  const bool is_https = request.caller.is_encrypted || origin.starts_with("https:");
  const auto target = TargetOf(request, is_https);
  return target && origin == target->Origin();
}

}  // namespace

http::Response UnknownHost(const std::string& message) {
  return Forbidden("UNKNOWN_HOST", message + ", or set --console_url to the URL that you use");
}

std::optional<http::Response> CheckOrigin(const Config& config, const http::Request& request) {
  const std::string_view site = request.Header("sec-fetch-site");
  const std::string_view origin = request.Header("origin");
  // "none" is a URL that the user has typed.
  if (!site.empty() && site != "same-origin" && site != "none") {
    return Forbidden("CROSS_ORIGIN_REQUEST", "pages of other origins cannot use this API");
  }
  if (origin.empty() || IsOwnOrigin(config, request, origin)) return std::nullopt;
  return Forbidden("CROSS_ORIGIN_REQUEST",
                   "pages of " + Excerpt(origin, kQuotedBytesMax) +
                       " cannot use this API; if that is a proxy in front of this console, start "
                       "the node with --console_url set to its URL");
}

std::optional<http::Response> CheckContentType(const http::Request& request) {
  std::string type = LowerCase(request.Header("content-type"));
  type = type.substr(0, type.find_first_of("; \t"));
  if (request.method != "POST" || type == "application/json") return std::nullopt;
  return gateway::ErrorResponse(415, "a POST needs the header Content-Type: application/json");
}

}  // namespace weir::console

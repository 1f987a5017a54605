// SPDX-License-Identifier: Apache-2.0
#include "storage/console/router.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <ranges>
#include <string>
#include <utility>

#include "common/base/strings.h"
#include "common/edge/refusal_status.h"
#include "common/gateway/gateway.h"
#include "common/gateway/json_response.h"
#include "storage/console/request_checks.h"

namespace weir::console {
namespace {

using std::chrono::seconds;

constexpr char kContentSecurityPolicy[] =
    "default-src 'self'; object-src 'none'; frame-ancestors 'none'; base-uri 'none'; "
    "form-action 'self'";

http::Response WithSecurityHeaders(http::Response response) {
  http::Headers& headers = response.headers;
  if (std::ranges::count(headers, "Cache-Control", &http::Headers::value_type::first) == 0) {
    headers.emplace_back("Cache-Control", "no-store");
  }
  headers.insert(headers.end(), {{"Content-Security-Policy", kContentSecurityPolicy},
                                 {"X-Content-Type-Options", "nosniff"},
                                 {"Referrer-Policy", "same-origin"},
                                 {"Cross-Origin-Resource-Policy", "same-origin"}});
  return response;
}

bool IsApiPath(std::string_view path) {
  if (!path.starts_with(gateway::kApiPath)) return false;
  path.remove_prefix(gateway::kApiPath.size());
  return path.empty() || path.starts_with('/');
}

// The identity provider sends the browser here. The login checks its own state parameter.
bool IsOidcCallback(const http::Request& request) {
  return request.method == "GET" && request.path == "/auth/oidc/callback";
}

bool AcceptsGzip(const http::Request& request) {
  std::string accepted = LowerCase(request.Header("accept-encoding"));
  std::erase(accepted, ' ');
  return std::ranges::any_of(std::views::split(accepted, ','), [](const auto& part) {
    const std::string_view coding(part);
    const bool has_weight = coding.find_first_of("123456789") != coding.npos;
    return coding == "gzip" || (coding.starts_with("gzip;") && has_weight);
  });
}

http::Response LoginFailure(const Refusal& refusal, const http::Request& request) {
  http::Response response = gateway::ErrorResponse(edge::ToStatus(refusal));
  if (response.status != 401) return response;
  // Asked for Basic, a browser would show a dialog of its own in place of the login page.
  const bool is_browser = !request.Header("origin").empty() ||
                          !request.Header("sec-fetch-site").empty() ||
                          !request.Header("referer").empty();
  response.headers.emplace_back("WWW-Authenticate", is_browser
                                                        ? R"(Bearer realm="weir")"
                                                        : R"(Basic realm="weir", charset="UTF-8")");
  return response;
}

}  // namespace

http::Options ServerOptions() {
  return {.keeps_alive = true,
          .connections_max = 128,
          // The admin API does not depend on telling a browser from a program.
          .serves_programs_at_any_host = false,
          .head_bytes_max = 32 << 10,
          .body_bytes_max = 16 << 20,
          .total_request_bytes_max = 32 << 20,
          .total_response_bytes_max = 64 << 20,
          .connection_timeout = std::nullopt,
          // Proxies often keep a connection for 60 s, and fail a request if it is closed sooner.
          .idle_timeout = seconds(75),
          .head_timeout = seconds(10),
          .body_timeout = seconds(60),
          .responder_timeout = seconds(90),
          .write_timeout = seconds(30),
          .error_response = [](int status, const std::string& message) {
            return WithSecurityHeaders(status == 403 ? UnknownHost(message)
                                                     : gateway::ErrorResponse(status, message));
          }};
}

void Router::Serve(http::Request request, http::Respond respond) {
  respond = [inner = std::move(respond)](http::Response response) mutable {
    inner(WithSecurityHeaders(std::move(response)));
  };
  // A proxy may or may not have removed the path of --console_url.
  const std::string prefix = config_.url ? config_.url->path : "/";
  if (request.path + "/" == prefix) {
    const std::string query = request.query.empty() ? "" : "?" + request.query;
    return respond({.status = 307, .headers = {{"Location", prefix + query}}});
  }
  if (request.path.starts_with(prefix)) request.path.erase(0, prefix.size() - 1);
  Route(std::move(request), std::move(respond));
}

void Router::Route(http::Request request, http::Respond respond) {
  const bool is_api = IsApiPath(request.path);
  if (!is_api && !request.path.starts_with("/auth/")) return respond(ServeFile(request));
  if (auto refusal = CheckOrigin(config_, request); refusal && !IsOidcCallback(request)) {
    return respond(*std::move(refusal));
  }
  if (auto refusal = CheckContentType(request)) return respond(*std::move(refusal));
  if (is_api) return ServeApi(std::move(request), std::move(respond));
  backends_.auth(std::move(request), std::move(respond));
}

void Router::ServeApi(http::Request request, http::Respond respond) {
  const auto held = std::make_shared<http::Request>(std::move(request));
  auto serve = [this, held, respond = std::move(respond)](Answer<host::Caller> caller) mutable {
    if (!caller) return respond(LoginFailure(caller.error(), *held));
    http::Request authenticated = *held;
    authenticated.caller = *std::move(caller);
    authenticated.MarkAuthenticated();
    backends_.api(std::move(authenticated), std::move(respond));
  };
  backends_.authenticate(*held, lifetime_.Bind(std::move(serve)));
}

http::Response Router::ServeFile(const http::Request& request) const {
  const std::string path = request.path == "/" ? "/index.html" : request.path;
  const auto file = std::ranges::find(config_.files, path, &StaticFile::path);
  if (file == config_.files.end()) {
    return gateway::ErrorResponse(404,
                                  "the console is at / and its API at /api; to serve them under "
                                  "another path, start the node with --console_url");
  }
  if (request.method != "GET") {
    http::Response response = gateway::ErrorResponse(405, "use GET");
    response.headers.emplace_back("Allow", "GET, HEAD");
    return response;
  }
  // The names of the files stay the same in an upgrade, so a browser must ask each time.
  http::Response response{.type = std::string(file->type),
                          .headers = {{"Cache-Control", "no-cache"},
                                      {"ETag", std::string(file->etag)},
                                      {"Vary", "Accept-Encoding"}}};
  if (request.Header("if-none-match").contains(file->etag)) {
    response.status = 304;
  } else if (AcceptsGzip(request)) {
    response.headers.emplace_back("Content-Encoding", "gzip");
    response.body = Bytes(nullptr, file->gzipped);
  } else {
    response.body = Bytes(nullptr, file->content);
  }
  return response;
}

}  // namespace weir::console

// SPDX-License-Identifier: Apache-2.0
#include "common/access/session/console_login.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "common/access/authentication/sasl_mechanisms.h"
#include "common/access/grpc/login.h"
#include "common/access/session/cookies.h"
#include "common/access/session/oidc_client.h"
#include "common/base/strings.h"
#include "common/edge/refusal_status.h"
#include "common/gateway/json_response.h"
#include "common/host/tls.h"
#include "common/security/jwt/json_object.h"
#include "common/security/sasl/messages.h"

namespace weir::access {
namespace {

using security::LoginMethod;

constexpr size_t kSessionIdBytes = 32;
// With it, the cookie of a login in progress stays below the 4,096 bytes that browsers accept.
constexpr size_t kViewBytesMax = 2048;
constexpr size_t kLoginBodyBytesMax = 4 * security::kPasswordMessageBytesMax;

std::unexpected<Refusal> Unauthenticated(std::string message) {
  return Refuse(ErrorCode::kSaslAuthenticationFailed, std::move(message));
}

// Those of the current password and, during a rotation, of the previous one. Sorted.
std::vector<std::string> PasswordKeysOf(const security::Identity& identity,
                                        const metadata::Image& image) {
  std::vector<std::string> keys;
  if (identity.method != LoginMethod::kPassword) return keys;
  const security::User* user =
      image.security.users.Find(identity.principal.substr(security::kUserPrefix.size()));
  if (user == nullptr) return keys;
  for (const auto& [mechanism, credential] : user->credentials) {
    keys.push_back(credential.keys.stored_key);
    if (credential.previous_keys) keys.push_back(credential.previous_keys->stored_key);
  }
  std::ranges::sort(keys);
  return keys;
}

Result<std::string> BasicAuthorizationOf(const Bytes& body) {
  const auto json =
      body.size() <= kLoginBodyBytesMax ? security::ParseJsonObject(body.ToString()) : std::nullopt;
  const std::string user = json ? security::StringOf(*json, "user") : "";
  const std::string password = json ? security::StringOf(*json, "password") : "";
  if (user.empty() || password.empty()) {
    return Fail(Error::Kind::kInvalid, R"(the body must be {"user": "...", "password": "..."})");
  }
  if (user.contains(':')) {
    return Fail(Error::Kind::kInvalid,
                "a user name with a colon cannot log in over HTTP; write alice, not User:alice");
  }
  return "Basic " + EncodeBase64(user + ":" + password);
}

std::string ParameterOf(const http::Request& request, std::string_view name) {
  for (const auto& [key, value] :
       http::ParseQuery(request.query).value_or(http::QueryParameters())) {
    if (key == name) return value;
  }
  return "";
}

// Only a fragment is accepted, so a login can never end at another site.
std::string ViewOf(const http::Request& request) {
  std::string view = ParameterOf(request, "view");
  const bool is_valid = view.starts_with("#/") && view.size() <= kViewBytesMax &&
                        std::ranges::all_of(view, [](char c) { return c > ' ' && c <= '~'; });
  return is_valid ? view : "";
}

std::string RedirectUriOf(const http::BaseUrl& url) {
  return url.ToString() + "auth/oidc/callback";
}

http::Response RedirectTo(std::string location) {
  return {.status = 303, .headers = {{"Location", std::move(location)}}};
}

// The login page has a text for each. The cause itself is only for the operator.
std::string_view CodeOf(OidcFailure failure) {
  switch (failure) {
    case OidcFailure::kExpired:
      return "expired";
    case OidcFailure::kDenied:
      return "denied";
    case OidcFailure::kProvider:
      return "provider";
    case OidcFailure::kInvalidToken:
      return "token";
  }
  std::unreachable();
}

std::string_view ModeName(security::AuthorizationMode mode) {
  if (mode == security::AuthorizationMode::kOff) return "off";
  return mode == security::AuthorizationMode::kLog ? "log" : "enforce";
}

}  // namespace

Result<void> Validate(const ConsoleLoginConfig& config, const security::Settings& settings) {
  if (config.oidc_client_id.empty()) return {};
  if (config.identity_providers != nullptr &&
      http::ParseBaseUrl(settings.authentication.oauth.issuer)) {
    return {};
  }
  return Fail(Error::Kind::kInvalid,
              "--console_oidc_client_id needs the provider's URL in --oauth_issuer, as in "
              "https://login.example.com/realms/main");
}

ConsoleLogin::ConsoleLogin(host::Host host, SecurityServices& security, const Guard& guard,
                           ConsoleLoginConfig config)
    : host_(host),
      security_(security),
      guard_(guard),
      config_(std::move(config)),
      oidc_(config_.oidc_client_id.empty()
                ? nullptr
                : std::make_unique<OidcClient>(host, security.settings.authentication.oauth,
                                               config_)) {}

ConsoleLogin::~ConsoleLogin() = default;

void ConsoleLogin::Serve(const http::Request& request, http::Respond respond) {
  struct Route {
    std::string_view path;
    std::string_view method;
    void (ConsoleLogin::*serve)(const http::Request&, http::Respond);
  };
  static constexpr std::array kRoutes = {
      Route{"/auth/session", "POST", &ConsoleLogin::ServeSession},
      Route{"/auth/login", "POST", &ConsoleLogin::ServeLogin},
      Route{"/auth/logout", "POST", &ConsoleLogin::ServeLogout},
      Route{"/auth/oidc/start", "GET", &ConsoleLogin::ServeOidcStart},
      Route{"/auth/oidc/callback", "GET", &ConsoleLogin::ServeOidcCallback}};
  const auto* route = std::ranges::find(kRoutes, request.path, &Route::path);
  if (route == kRoutes.end()) return respond(gateway::ErrorResponse(404, "there is no such path"));
  if (request.path.starts_with("/auth/oidc/") && !oidc_) {
    return respond(gateway::ErrorResponse(404, "single sign-on needs --console_oidc_client_id"));
  }
  if (request.method == route->method) return (this->*route->serve)(request, std::move(respond));
  const std::string method(route->method);
  http::Response response = gateway::ErrorResponse(405, "this path takes only " + method);
  response.headers.emplace_back("Allow", method);
  respond(std::move(response));
}

void ConsoleLogin::Authenticate(const http::Request& request, Authenticated done) {
  host::Caller caller = CallerOf(request);
  if (caller.authorization.empty()) {
    if (const Session* session = SessionOf(request)) {
      caller.identity = session->identity;
      return done(std::move(caller));
    }
    // Otherwise the user's next action would silently be that of another principal.
    if (!SessionIdsOf(request).empty()) {
      return done(Unauthenticated("the session has ended; log in again"));
    }
    if (caller.certificate && caller.certificate->process) {
      constexpr char kCause[] = "the console needs the credentials of a user, not of a process";
      security_.audit.Record(LoginEvent{caller, "TLS", caller.certificate->subject, kCause});
      return done(Unauthenticated(kCause));
    }
  }
  LogIn(security_, caller, lifetime_.Bind(std::move(done)));
}

void ConsoleLogin::ServeSession(const http::Request& request, http::Respond respond) {
  const host::Caller caller = CallerOf(request);
  const Session* session = SessionOf(request);
  if (session != nullptr && caller.authorization.empty()) {
    return respond(Describe(session->identity.get(), /*has_session=*/true));
  }
  const bool has_stale_cookie = session == nullptr && !SessionIdsOf(request).empty();
  auto finish = [this, request, has_stale_cookie,
                 respond = std::move(respond)](const Answer<host::Caller>& client) mutable {
    if (!client && client.error().code != ErrorCode::kSaslAuthenticationFailed) {
      return respond(gateway::ErrorResponse(edge::ToStatus(client.error())));
    }
    http::Response response =
        Describe(client ? &IdentityOf(*client) : nullptr, /*has_session=*/false);
    if (has_stale_cookie) SetSessionCookie(request, "", response);
    respond(std::move(response));
  };
  // To open the login page is not a failed login, so it is not audited.
  const bool has_credentials = !caller.authorization.empty() || caller.certificate;
  if (!has_credentials && RequiresLogin(security_.settings, kConsoleListener)) {
    return finish(Unauthenticated("no credentials"));
  }
  Authenticate({.caller = request.caller}, std::move(finish));
}

void ConsoleLogin::ServeLogin(const http::Request& request, http::Respond respond) {
  if (!AcceptsPasswords()) {
    return respond(gateway::ErrorResponse(400, "this node does not accept passwords"));
  }
  auto authorization = BasicAuthorizationOf(request.body);
  if (!authorization) return respond(gateway::ErrorResponse(400, authorization.error().message));
  host::Caller caller = CallerOf(request);
  caller.authorization = *std::move(authorization);
  auto finish = [this, request,
                 respond = std::move(respond)](const Answer<host::Caller>& client) mutable {
    if (!client) return respond(gateway::ErrorResponse(edge::ToStatus(client.error())));
    http::Response response = Describe(&IdentityOf(*client), /*has_session=*/true);
    OpenSession(request, *client, "Session", response);
    respond(std::move(response));
  };
  LogIn(security_, caller, lifetime_.Bind(std::move(finish)));
}

void ConsoleLogin::ServeLogout(const http::Request& request, http::Respond respond) {
  CloseSessions(request);
  http::Response response = gateway::JsonResponse("{}");
  SetSessionCookie(request, "", response);
  respond(std::move(response));
}

void ConsoleLogin::ServeOidcStart(const http::Request& request, http::Respond respond) {
  const http::BaseUrl url = BrowserUrlOf(request, config_);
  auto finish = [this, request, url, respond = std::move(respond)](
                    const Result<OidcClient::Redirect>& redirect) mutable {
    if (!redirect) {
      return respond(ConcludeOidc(request, {.failure = OidcFailure::kProvider,
                                            .cause = redirect.error().message,
                                            .view = ViewOf(request)}));
    }
    http::Response response = RedirectTo(redirect->url);
    SetCookie({CookieName("login", config_.node_id, request), redirect->cookie, /*is_lax=*/true},
              url, response);
    respond(std::move(response));
  };
  oidc_->Start(std::string(HostOf(request.caller)), RedirectUriOf(url), ViewOf(request),
               std::move(finish));
}

void ConsoleLogin::ServeOidcCallback(const http::Request& request, http::Respond respond) {
  oidc_->Finish({.address = std::string(HostOf(request.caller)),
                 .redirect_uri = RedirectUriOf(BrowserUrlOf(request, config_)),
                 .cookies = CookieValues(request, CookieName("login", config_.node_id, request)),
                 .state = ParameterOf(request, "state"),
                 .code = ParameterOf(request, "code"),
                 .error = ParameterOf(request, "error")},
                [this, request, respond = std::move(respond)](const OidcResult& result) mutable {
                  respond(ConcludeOidc(request, result));
                });
}

http::Response ConsoleLogin::ConcludeOidc(const http::Request& request, const OidcResult& result) {
  // Relative to /auth/oidc/, so that it holds under any path of a proxy.
  const std::string home = "../../";
  host::Caller caller = CallerOf(request);
  if (!result.identity) {
    security_.audit.Record(LoginEvent{caller, "OIDC", "", result.cause});
    return RedirectTo(home + "?login_error=" + std::string(CodeOf(result.failure)) + result.view);
  }
  caller.identity = result.identity;
  http::Response response = RedirectTo(home + result.view);
  OpenSession(request, caller, "OIDC", response);
  SetCookie({CookieName("login", config_.node_id, request), "", /*is_lax=*/true},
            BrowserUrlOf(request, config_), response);
  return response;
}

void ConsoleLogin::OpenSession(const http::Request& request, const host::Caller& caller,
                               std::string_view mechanism, http::Response& response) {
  CloseSessions(request);
  const std::string id = EncodeBase64Url(host_.random.NextBytes(kSessionIdBytes));
  sessions_.Add(id, {caller.identity, PasswordKeysOf(*caller.identity, guard_.image())},
                host_.clock.Now());
  security_.audit.Record(LoginEvent{caller, mechanism, "", ""});
  SetSessionCookie(request, id, response);
  request.MarkAuthenticated();
}

void ConsoleLogin::CloseSessions(const http::Request& request) {
  for (const std::string& id : SessionIdsOf(request)) sessions_.Remove(id);
}

const Session* ConsoleLogin::SessionOf(const http::Request& request) {
  for (const std::string& id : SessionIdsOf(request)) {
    const Session* session = sessions_.Use(id, host_.clock.Now());
    if (session == nullptr) continue;
    const security::Identity& identity = *session->identity;
    // It is not known which password opened the session, so all of that time must still be valid.
    if (security_.authenticator.IsCurrent(identity) &&
        std::ranges::includes(PasswordKeysOf(identity, guard_.image()), session->password_keys)) {
      return session;
    }
    sessions_.Remove(id);
  }
  return nullptr;
}

std::vector<std::string> ConsoleLogin::SessionIdsOf(const http::Request& request) const {
  return CookieValues(request, CookieName("session", config_.node_id, request));
}

void ConsoleLogin::SetSessionCookie(const http::Request& request, const std::string& id,
                                    http::Response& response) const {
  SetCookie({CookieName("session", config_.node_id, request), id}, BrowserUrlOf(request, config_),
            response);
}

host::Caller ConsoleLogin::CallerOf(const http::Request& request) const {
  host::Caller caller = request.caller;
  caller.listener = kConsoleListener;
  caller.identity = nullptr;
  // On a node without security, the header is meant for a proxy.
  if (!guard_.is_secured()) caller.authorization.clear();
  return caller;
}

bool ConsoleLogin::AcceptsPasswords() const {
  auto takes_password = [](const std::string& mechanism) {
    return mechanism == kPlain || mechanism == kScramSha256 || mechanism == kScramSha512;
  };
  return guard_.is_secured() &&
         std::ranges::any_of(security_.settings.authentication.mechanisms, takes_password);
}

http::Response ConsoleLogin::Describe(const security::Identity* identity, bool has_session) const {
  std::vector<std::string> methods;
  if (AcceptsPasswords()) methods.emplace_back("password");
  if (oidc_) methods.emplace_back("oidc");
  nlohmann::json json = {{"principal", identity != nullptr ? identity->principal : ""},
                         {"has_session", has_session},
                         {"login_required", RequiresLogin(security_.settings, kConsoleListener)},
                         {"login_methods", methods},
                         {"console_url", config_.url ? config_.url->ToString() : ""}};
  if (identity != nullptr) {
    nlohmann::json listeners = nlohmann::json::array();
    for (const auto& [name, servers] : config_.bootstrap_servers()) {
      listeners.push_back({{"name", name},
                           {"bootstrap_servers", servers},
                           {"security_protocol", NameOf(security_.settings.ProtocolOf(name))}});
    }
    json.update({{"groups", identity->groups},
                 {"kafka_listeners", listeners},
                 {"sasl_mechanisms", security_.settings.authentication.mechanisms},
                 {"schema_registry_url", config_.schema_registry_url},
                 {"read_only", config_.is_read_only},
                 {"authorization", ModeName(security_.settings.authorization.mode)},
                 {"audit_topic", config_.audit_topic},
                 {"node_id", config_.node_id.value()},
                 {"version", config_.version}});
  }
  return gateway::JsonResponse(json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
}

}  // namespace weir::access

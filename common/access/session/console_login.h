// SPDX-License-Identifier: Apache-2.0
// Authenticates the requests of the console's listener, and serves the routes under /auth/ by which
// a browser logs in and out. The listener has already checked Host and Origin. One strand.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/access/grpc/guard.h"
#include "common/access/security_services.h"
#include "common/access/session/console_login_config.h"
#include "common/access/session/session_store.h"
#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/base/error_code.h"
#include "common/host/host.h"
#include "common/http/message.h"

namespace weir::access {

class OidcClient;
struct OidcResult;

// kInvalid, with the flag to change.
Result<void> Validate(const ConsoleLoginConfig& config, const security::Settings& settings);

class ConsoleLogin {
 public:
  using Authenticated = Callback<void(Answer<host::Caller>)>;

  // `config` is valid. `security` and `guard` belong to this strand, and outlive this.
  ConsoleLogin(host::Host host, SecurityServices& security, const Guard& guard,
               ConsoleLoginConfig config);
  ~ConsoleLogin();

  // For paths under /auth/.
  void Serve(const http::Request& request, http::Respond respond);

  // By the Authorization header, else the session cookie, else the client certificate. `done` gets
  // a caller for methods protected with Port::kConsole, perhaps within the call. The errors are
  // SASL_AUTHENTICATION_FAILED, and BROKER_NOT_AVAILABLE if credentials cannot be checked now.
  void Authenticate(const http::Request& request, Authenticated done);

 private:
  void ServeSession(const http::Request& request, http::Respond respond);
  void ServeLogin(const http::Request& request, http::Respond respond);
  void ServeLogout(const http::Request& request, http::Respond respond);
  void ServeOidcStart(const http::Request& request, http::Respond respond);
  void ServeOidcCallback(const http::Request& request, http::Respond respond);
  http::Response ConcludeOidc(const http::Request& request, const OidcResult& result);

  // Records the login, and adds the cookie to `response`.
  void OpenSession(const http::Request& request, const host::Caller& caller,
                   std::string_view mechanism, http::Response& response);
  void CloseSessions(const http::Request& request);
  // Null unless the request has the cookie of a session that is still valid.
  const Session* SessionOf(const http::Request& request);
  std::vector<std::string> SessionIdsOf(const http::Request& request) const;
  void SetSessionCookie(const http::Request& request, const std::string& id,
                        http::Response& response) const;

  host::Caller CallerOf(const http::Request& request) const;
  bool AcceptsPasswords() const;
  // `identity` is null before a login.
  http::Response Describe(const security::Identity* identity, bool has_session) const;

  const host::Host host_;
  SecurityServices& security_;
  const Guard& guard_;
  const ConsoleLoginConfig config_;
  SessionStore sessions_;
  // Null without a client id.
  const std::unique_ptr<OidcClient> oidc_;
  Lifetime lifetime_;
};

}  // namespace weir::access

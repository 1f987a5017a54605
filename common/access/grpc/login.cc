// SPDX-License-Identifier: Apache-2.0
#include "common/access/grpc/login.h"

#include <memory>
#include <string_view>
#include <utility>

namespace weir::access {

bool RequiresLogin(const security::Settings& settings, std::string_view listener) {
  if (listener == security::kInternalListener) {
    return settings.tls.internal_mode == security::InternalTls::kRequire;
  }
  return UsesSasl(settings.ProtocolOf(listener)) && !settings.migrating.contains(listener);
}

void LogIn(SecurityServices& security, const host::Caller& caller,
           Callback<void(Answer<host::Caller>)> done) {
  host::Caller known = caller;
  known.authorization.clear();
  auto finish = [&security, known = std::move(known), done = std::move(done)](
                    Answer<std::shared_ptr<const security::Identity>> identity) mutable {
    if (!identity) return done(std::unexpected(std::move(identity.error())));
    known.identity = *std::move(identity);
    const bool is_anonymous = IdentityOf(known).method == security::LoginMethod::kNone;
    if (!is_anonymous || !RequiresLogin(security.settings, known.listener)) {
      return done(std::move(known));
    }
    security.audit.Record(LoginEvent{known, "none", "", "no credentials"});
    done(Refuse(ErrorCode::kSaslAuthenticationFailed,
                "this port needs credentials: a user and password, a token or a client "
                "certificate"));
  };
  security.authenticator.Authenticate(caller, std::move(finish));
}

}  // namespace weir::access

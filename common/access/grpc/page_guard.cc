// SPDX-License-Identifier: Apache-2.0
#include "common/access/grpc/page_guard.h"

#include <utility>

#include "common/access/grpc/login.h"

namespace weir::access {
namespace {

http::Response ResponseOf(const Refusal& refusal, const security::Settings& settings) {
  if (refusal.code == ErrorCode::kClusterAuthorizationFailed) {
    return http::Words(403, refusal.message);
  }
  if (refusal.code != ErrorCode::kSaslAuthenticationFailed) {
    return http::Words(503, refusal.message);
  }
  http::Response response = http::Words(401, refusal.message);
  response.headers.emplace_back("WWW-Authenticate", R"(Basic realm="weir", charset="UTF-8")");
  if (!settings.authentication.oauth.jwks_url.empty()) {
    response.headers.emplace_back("WWW-Authenticate", R"(Bearer realm="weir")");
  }
  return response;
}

}  // namespace

void GuardPage(SecurityServices& security, const std::string& path, const http::Page& page,
               const host::Caller& caller, std::string_view query,
               Callback<void(http::Response)> answer) {
  host::Caller peer = caller;
  peer.listener = security::kHttpListener;
  if (!security.access.is_enabled() && !UsesSasl(security.settings.ProtocolOf(peer.listener))) {
    peer.authorization.clear();
    return page(peer, query, std::move(answer));
  }
  LogIn(security, peer,
        [&security, path, page, query = std::string(query),
         answer = std::move(answer)](const Answer<host::Caller>& client) mutable {
          if (!client) return answer(ResponseOf(client.error(), security.settings));
          const auto allowed = security.access.Authorize(
              *client, path, security::Operation::kDescribe, security::Resource::Cluster());
          if (!allowed) return answer(ResponseOf(allowed.error(), security.settings));
          page(*client, query, std::move(answer));
        });
}

}  // namespace weir::access

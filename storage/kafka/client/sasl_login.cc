// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/client/sasl_login.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string_view>
#include <utility>

#include "common/base/strings.h"
#include "common/http/url.h"
#include "common/security/sasl/scram_keys.h"
#include "storage/kafka/client/responses.h"
#include "storage/kafka/schema/sasl_authenticate.h"
#include "storage/kafka/schema/sasl_handshake.h"

namespace weir::kafka::client {
namespace {

using security::ScramMechanism;

constexpr std::string_view kPlain = "PLAIN";
constexpr std::string_view kOAuthBearer = "OAUTHBEARER";
// From this version on, the mechanism's messages travel in SaslAuthenticate.
constexpr int kSaslHandshakeVersionMin = 1;
constexpr size_t kNonceBytes = 24;
constexpr size_t kTokenResponseBytesMax = 256 << 10;
constexpr std::chrono::milliseconds kSessionLifetimeMax = std::chrono::hours(24 * 365);
// A session ends with its token, so the token is renewed before the connection is.
constexpr int kTokenUsePercent = 75;
constexpr int kSessionUsePercent = 85;

std::optional<ScramMechanism> ScramNamed(std::string_view name) {
  for (const ScramMechanism each : {ScramMechanism::kSha256, ScramMechanism::kSha512}) {
    if (security::NameOf(each) == name) return each;
  }
  return std::nullopt;
}

std::unexpected<Refusal> LoginFailure(std::string message) {
  return Refuse(ErrorCode::kSaslAuthenticationFailed, std::move(message));
}

std::string ListOf(const SaslHandshakeResponse& response) {
  std::string list;
  for (const std::string_view name : response.mechanisms) {
    list.append(list.empty() ? "" : ", ").append(name);
  }
  return Quotable(list);
}

// The client credentials grant of RFC 6749, section 4.4.
host::OutboundRequest TokenRequestOf(const Login& login) {
  const std::string credentials =
      http::PercentEncoded(login.user) + ":" + http::PercentEncoded(login.password);
  const std::string scope =
      login.token_scope.empty() ? "" : "&scope=" + http::PercentEncoded(login.token_scope);
  return {
      .url = login.token_url,
      .headers = {"Authorization: Basic " + EncodeBase64(credentials),
                  "Content-Type: application/x-www-form-urlencoded", "Accept: application/json"},
      .body = "grant_type=client_credentials" + scope,
      .tls = login.token_tls,
      .response_bytes_max = kTokenResponseBytesMax};
}

// The rest of the URL could hold a secret.
std::string TokenEndpointOf(const Login& login) {
  const auto url = http::ParseUrl(login.token_url);
  return "the token endpoint" + (url ? " at " + url->host : "");
}

}  // namespace

Answer<void> ValidateLogin(const Login& login) {
  const bool is_bearer = login.mechanism == kOAuthBearer;
  if (!is_bearer && login.mechanism != kPlain && !ScramNamed(login.mechanism)) {
    return LoginFailure(
        "the SASL mechanism must be PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER");
  }
  if (is_bearer && login.token_url.empty()) {
    if (IsBearerToken(login.password)) return {};
    return LoginFailure("OAUTHBEARER needs a token URL, or a token without blanks as the password");
  }
  if (login.user.empty() || login.password.empty() || login.user.contains('\0') ||
      login.password.contains('\0')) {
    return LoginFailure(login.mechanism + " needs a user and a password, both without NUL bytes");
  }
  return {};
}

host::Task<std::string> MechanismsOf(std::shared_ptr<BrokerConnection> connection) {
  const auto response =
      co_await connection->Call<SaslHandshakeApi>({}, HandshakeOptions(kSaslHandshakeVersionMin));
  const bool has_sasl = response && response->message.error_code ==
                                        std::to_underlying(ErrorCode::kUnsupportedSaslMechanism);
  co_return has_sasl ? ListOf(response->message) : "";
}

host::Task<Answer<void>> SaslLogin::LogIn(std::shared_ptr<BrokerConnection> connection) {
  CO_RETURN_IF_ERROR(co_await Handshake(connection));
  if (const auto scram = ScramNamed(login_.mechanism)) {
    co_return co_await LogInWithScram(connection, *scram);
  }
  if (login_.mechanism == kPlain) co_return co_await LogInWithPlain(connection);
  co_return co_await LogInWithToken(connection);
}

host::Task<Answer<void>> SaslLogin::Handshake(std::shared_ptr<BrokerConnection> connection) {
  const auto response = co_await connection->Call<SaslHandshakeApi>(
      {.mechanism = login_.mechanism}, HandshakeOptions(kSaslHandshakeVersionMin));
  if (!response) co_return std::unexpected(response.error());
  const auto code = static_cast<ErrorCode>(response->message.error_code);
  if (code == ErrorCode::kNone) co_return Answer<void>();
  const std::string& address = connection->address();
  if (code == ErrorCode::kIllegalSaslState) {
    co_return LoginFailure(address + " takes no login: remove it, or name a SASL listener");
  }
  co_return LoginFailure(address + " does not accept " + login_.mechanism + ": use one of " +
                         ListOf(response->message));
}

host::Task<Answer<std::string>> SaslLogin::Step(std::shared_ptr<BrokerConnection> connection,
                                                std::string message) {
  const Instant sent_at = host_.clock.Now();
  const auto response =
      co_await connection->Call<SaslAuthenticateApi>({.auth_bytes = message}, HandshakeOptions());
  if (!response) co_return std::unexpected(response.error());
  const SaslAuthenticateResponse& reply = response->message;
  if (reply.error_code != 0) {
    const std::string_view name = NameOf(static_cast<ErrorCode>(reply.error_code));
    co_return LoginFailure(connection->address() + " rejects the login with " + login_.mechanism +
                           ": " + Quotable(reply.error_message.value_or(name)));
  }
  if (reply.session_lifetime_ms > 0) {
    const Duration lifetime =
        std::min(std::chrono::milliseconds(reply.session_lifetime_ms), kSessionLifetimeMax);
    connection->UseUntil(sent_at + (lifetime / 100 * kSessionUsePercent));
  }
  co_return std::string(reply.auth_bytes);
}

host::Task<Answer<void>> SaslLogin::LogInWithPlain(std::shared_ptr<BrokerConnection> connection) {
  const auto reply = co_await Step(connection, '\0' + login_.user + '\0' + login_.password);
  if (!reply) co_return std::unexpected(reply.error());
  co_return Answer<void>();
}

host::Task<Answer<void>> SaslLogin::LogInWithScram(std::shared_ptr<BrokerConnection> connection,
                                                   ScramMechanism mechanism) {
  security::ScramClient scram(mechanism, login_.user,
                              EncodeBase64Url(host_.random.NextBytes(kNonceBytes)));
  const auto first = co_await Step(connection, scram.First());
  if (!first) co_return std::unexpected(first.error());
  const auto challenge = scram.ReadChallenge(*first);
  if (!challenge) co_return LoginFailure(connection->address() + ": " + challenge.error().message);
  const std::string salted = co_await Salted(mechanism, *challenge);
  const auto last = co_await Step(connection, scram.Final(*challenge, salted));
  if (!last) co_return std::unexpected(last.error());
  if (scram.Accepts(*last)) co_return Answer<void>();
  co_return LoginFailure(connection->address() +
                         " cannot prove that it knows the password: it may be an impostor");
}

host::Task<std::string> SaslLogin::Salted(ScramMechanism mechanism,
                                          security::ScramChallenge challenge) {
  if (salted_.salt != challenge.salt || salted_.iterations != challenge.iterations) {
    std::string value =
        co_await host::Computed(host_.work, [mechanism, password = login_.password, challenge] {
          return security::SaltPassword(mechanism, password, challenge.salt, challenge.iterations);
        });
    salted_ = {challenge.salt, challenge.iterations, std::move(value)};
  }
  co_return salted_.value;
}

// RFC 7628. A server that rejects the token says why, and fails the login at the next message.
host::Task<Answer<void>> SaslLogin::LogInWithToken(std::shared_ptr<BrokerConnection> connection) {
  const auto token = co_await Token();
  if (!token) co_return std::unexpected(token.error());
  std::string extensions = login_.extensions.empty() ? "" : "," + login_.extensions;
  std::ranges::replace(extensions, ',', '\1');
  const auto reply = co_await Step(connection, "n,,\1auth=Bearer " + *token + extensions + "\1\1");
  if (reply && reply->empty()) co_return Answer<void>();
  if (reply || reply.error().code == ErrorCode::kSaslAuthenticationFailed) token_.clear();
  if (!reply) co_return std::unexpected(reply.error());
  const auto last = co_await Step(connection, "\1");
  if (!last && last.error().code == ErrorCode::kSaslAuthenticationFailed) {
    co_return std::unexpected(last.error());
  }
  co_return LoginFailure(connection->address() + " rejects the token: " + Quotable(*reply));
}

host::Task<Answer<std::string>> SaslLogin::Token() {
  if (login_.token_url.empty()) co_return login_.password;
  if (!token_.empty() && host_.clock.Now() < token_renewal_at_) co_return token_;
  co_return co_await token_request_.Join(RequestToken());
}

host::Task<Answer<std::string>> SaslLogin::RequestToken() {
  const Instant sent_at = host_.clock.Now();
  const auto response = co_await host::Await<Result<host::OutboundResponse>>(
      [this](auto done) { host_.outbound->Send(TokenRequestOf(login_), std::move(done)); });
  const std::string endpoint = TokenEndpointOf(login_);
  if (!response) {
    const bool is_misconfigured = response.error().kind == Error::Kind::kInvalid;
    co_return Refuse(
        is_misconfigured ? ErrorCode::kSaslAuthenticationFailed : ErrorCode::kNetworkException,
        endpoint + ": " + response.error().message);
  }
  const Answer<AccessToken> token = ReadAccessToken(*response, endpoint);
  if (!token) co_return std::unexpected(token.error());
  token_ = token->value;
  token_renewal_at_ = sent_at + (token->lifetime / 100 * kTokenUsePercent);
  co_return token_;
}

}  // namespace weir::kafka::client

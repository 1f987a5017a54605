// SPDX-License-Identifier: Apache-2.0
#include "common/access/authentication/sasl_mechanisms.h"

#include <glog/logging.h>

#include <optional>
#include <utility>

#include "common/security/sasl/messages.h"
#include "common/security/sasl/principal.h"
#include "common/security/sasl/scram_server.h"

namespace weir::access {
namespace {

using security::RejectLogin;

Answer<SaslStep> Completed(std::optional<std::string> reply, Answer<security::Identity> identity) {
  if (!identity) return std::unexpected(identity.error());
  return SaslStep{std::move(reply), std::make_shared<security::Identity>(std::move(*identity))};
}

class Exchange : public SaslExchange {
 public:
  Exchange(Verifiers& verifiers, std::string address, size_t message_bytes_max)
      : verifiers_(verifiers), address_(std::move(address)), bytes_max_(message_bytes_max) {}

  void Evaluate(std::string_view message, Evaluated done) final {
    if (const auto loaded = verifiers_.CheckLoaded(); !loaded) {
      return done(std::unexpected(loaded.error()));
    }
    Step(message, std::move(done));
  }
  size_t message_bytes_max() const final { return bytes_max_; }

 protected:
  virtual void Step(std::string_view message, Evaluated done) = 0;

  Verifiers& verifiers_;
  const std::string address_;
  const size_t bytes_max_;
  Lifetime lifetime_;
};

class PlainExchange final : public Exchange {
 public:
  PlainExchange(Verifiers& verifiers, std::string address)
      : Exchange(verifiers, std::move(address), security::kPasswordMessageBytesMax) {}

 private:
  void Step(std::string_view message, Evaluated done) override {
    auto login = security::ParsePlain(message);
    if (!login) return done(std::unexpected(login.error()));
    claimed_name_ = login->user;
    verifiers_.passwords.Verify(address_, std::move(*login),
                                [done = std::move(done)](Answer<VerifiedLogin> verified) mutable {
                                  if (!verified) return done(std::unexpected(verified.error()));
                                  done(SaslStep{"", std::move(verified->identity)});
                                });
  }
};

class ScramExchange final : public Exchange {
 public:
  ScramExchange(Verifiers& verifiers, std::string address, security::ScramMechanism mechanism)
      : Exchange(verifiers, std::move(address), security::kPasswordMessageBytesMax),
        mechanism_(mechanism) {}

 private:
  void Step(std::string_view message, Evaluated done) override {
    if (server_) return FinishInTurn(*server_, std::string(message), std::move(done));
    auto first = security::ParseScramClientFirst(message);
    if (!first) return done(std::unexpected(first.error()));
    first_ = std::move(*first);
    claimed_name_ = first_.user;
    if (first_.is_token) return ChallengeForToken(std::move(done));
    done(Challenge(verifiers_.accounts.CredentialOf(first_.user, mechanism_)));
  }

  SaslStep Challenge(security::ScramCredential credential) {
    return {
        server_.emplace(mechanism_, first_, std::move(credential), NewNonce(verifiers_.host.random))
            .server_first()};
  }

  // A token's keys are not stored, so they are derived for the salt that its decoy would have.
  void ChallengeForToken(Evaluated done) {
    // No user's name has a NUL, so this salt reveals nothing about the user of that name.
    security::ScramCredential decoy = verifiers_.accounts.DecoyOf('\0' + first_.user, mechanism_);
    if (!OwnerOfToken()) return done(Challenge(std::move(decoy)));
    const std::string key = std::string(security::NameOf(mechanism_)) + first_.user;
    const security::ScramCredential* cached = verifiers_.token_credentials.Find(key);
    if (cached != nullptr) return done(Challenge(*cached));
    auto derive = [mechanism = mechanism_, secret = verifiers_.settings.delegation_tokens.secret,
                   id = first_.user, decoy = std::move(decoy)] {
      return security::DeriveTokenCredential(mechanism, secret, id, decoy.salt, decoy.iterations);
    };
    auto derived = [this, key,
                    done = std::move(done)](Answer<security::ScramCredential> credential) mutable {
      if (!credential) return done(std::unexpected(credential.error()));
      done(Challenge(verifiers_.token_credentials.Insert(key, std::move(*credential))));
    };
    verifiers_.queue.Run<security::ScramCredential>(address_, std::move(derive),
                                                    lifetime_.Bind(std::move(derived)));
  }

  Answer<security::Identity> OwnerOfToken() const {
    if (verifiers_.settings.delegation_tokens.secret.empty()) {
      return RejectLogin("delegation tokens are off without --delegation_token_secret_file");
    }
    return verifiers_.accounts.OwnerOfToken(first_.user, verifiers_.host.clock.WallNow());
  }

  void FinishInTurn(const security::ScramServer& server, std::string message, Evaluated done) {
    auto finish = [this, &server, message = std::move(message),
                   done = std::move(done)](Answer<void> turn) mutable {
      if (!turn) return done(std::unexpected(turn.error()));
      Answer<SaslStep> step = Finish(server, message);
      verifiers_.throttle.Record(address_, first_.user, step);
      done(std::move(step));
    };
    verifiers_.throttle.Await(address_, first_.user, lifetime_.Bind(std::move(finish)));
  }

  // Against the current metadata: the user or the token may have changed since the challenge.
  Answer<SaslStep> Finish(const security::ScramServer& server, std::string_view message) const {
    auto verdict = server.Verify(message);
    if (!verdict) return std::unexpected(verdict.error());
    auto identity = first_.is_token ? OwnerOfToken()
                                    : verifiers_.accounts.UserWithKey(first_.user, mechanism_,
                                                                      verdict->stored_key);
    if (identity && verdict->stored_key.empty()) return RejectLogin("wrong password");
    return Completed(std::move(verdict->server_final), std::move(identity));
  }

  const security::ScramMechanism mechanism_;
  security::ScramClientFirst first_;
  std::optional<security::ScramServer> server_;
};

class OAuthBearerExchange final : public Exchange {
 public:
  OAuthBearerExchange(Verifiers& verifiers, std::string address)
      : Exchange(verifiers, std::move(address), security::kTokenMessageBytesMax) {}

 private:
  void Step(std::string_view message, Evaluated done) override {
    auto login = security::ParseOAuthBearer(message);
    if (!login) return done(std::unexpected(login.error()));
    claimed_name_ = login->authorization_id;
    const std::string& prefix = verifiers_.settings.oauth.principal_prefix;
    std::string name = claimed_name_.empty() ? "" : prefix + claimed_name_;
    verifiers_.tokens.Verify(
        address_, std::move(login->token),
        [name = std::move(name), done = std::move(done)](Answer<VerifiedLogin> verified) mutable {
          done(Conclude(name, std::move(verified)));
        });
  }

  static Answer<SaslStep> Conclude(const std::string& authorization_id,
                                   Answer<VerifiedLogin> verified) {
    if (verified && !authorization_id.empty() &&
        verified->identity->principal != std::string(security::kUserPrefix) + authorization_id) {
      verified = RejectLogin("the authorization id is not the token's user");
    }
    if (verified) return SaslStep{"", std::move(verified->identity)};
    if (verified.error().code != ErrorCode::kSaslAuthenticationFailed) {
      return std::unexpected(verified.error());
    }
    // RFC 7628, section 3.2.2.
    return SaslStep{.reply = R"({"status":"invalid_token"})", .failure = verified.error()};
  }
};

class GssapiExchange final : public Exchange {
 public:
  GssapiExchange(Verifiers& verifiers, std::string address)
      : Exchange(verifiers, std::move(address), security::kTokenMessageBytesMax),
        acceptor_(verifiers.providers != nullptr ? verifiers.providers->NewKerberosAcceptor()
                                                 : nullptr) {}

 private:
  void Step(std::string_view message, Evaluated done) override {
    if (!acceptor_) return done(RejectLogin("GSSAPI is off without --kerberos_keytab"));
    verifiers_.queue.Run<KerberosAcceptor::Step>(
        address_,
        [acceptor = acceptor_, token = std::string(message)] { return acceptor->Accept(token); },
        lifetime_.Bind([this, done = std::move(done)](Answer<KerberosAcceptor::Step> step) mutable {
          done(Conclude(std::move(step)));
        }));
  }

  // As in Kafka, the ticket's expiry does not limit the session.
  Answer<SaslStep> Conclude(Answer<KerberosAcceptor::Step> step) {
    if (!step) return std::unexpected(step.error());
    if (step->principal.empty()) return SaslStep{std::move(step->reply)};
    claimed_name_ = step->principal;
    auto principal = verifiers_.kerberos_rules.PrincipalOf(step->principal,
                                                           verifiers_.providers->kerberos_realm());
    principal = security::WithNamePrefix(std::move(principal),
                                         verifiers_.settings.kerberos.principal_prefix);
    if (!principal) return std::unexpected(principal.error());
    return Completed(std::move(step->reply),
                     security::Identity{.principal = std::move(*principal),
                                        .method = security::LoginMethod::kKerberos});
  }

  // Shared with the job, which may outlive this.
  const std::shared_ptr<KerberosAcceptor> acceptor_;
};

}  // namespace

std::unique_ptr<SaslExchange> NewSaslExchange(std::string_view mechanism, Verifiers& verifiers,
                                              std::string address) {
  if (mechanism == kPlain) return std::make_unique<PlainExchange>(verifiers, std::move(address));
  if (mechanism == kGssapi) return std::make_unique<GssapiExchange>(verifiers, std::move(address));
  if (mechanism == kOAuthBearer) {
    return std::make_unique<OAuthBearerExchange>(verifiers, std::move(address));
  }
  CHECK(mechanism == kScramSha256 || mechanism == kScramSha512) << mechanism;
  return std::make_unique<ScramExchange>(verifiers, std::move(address),
                                         mechanism == kScramSha256
                                             ? security::ScramMechanism::kSha256
                                             : security::ScramMechanism::kSha512);
}

}  // namespace weir::access

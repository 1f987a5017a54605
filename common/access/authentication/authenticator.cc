// SPDX-License-Identifier: Apache-2.0
#include "common/access/authentication/authenticator.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "common/access/audit/audit_log.h"
#include "common/access/authentication/sasl_mechanisms.h"
#include "common/access/authentication/verifiers.h"
#include "common/access/authorization/access_control.h"
#include "common/host/tls.h"
#include "common/security/jwt/jwt.h"
#include "common/security/sasl/messages.h"
#include "common/security/sasl/principal.h"

namespace weir::access {
namespace {

bool IsEnabled(const security::AuthenticationSettings& settings, std::string_view mechanism) {
  return std::ranges::find(settings.mechanisms, mechanism) != settings.mechanisms.end();
}

std::unexpected<Error> InvalidSetting(std::string message) {
  return Fail(Error::Kind::kInvalid, std::move(message));
}

Result<void> ValidateMechanisms(const security::AuthenticationSettings& settings) {
  for (const std::string& mechanism : settings.mechanisms) {
    if (std::ranges::find(kSaslMechanisms, mechanism) != kSaslMechanisms.end()) continue;
    return InvalidSetting("--sasl_mechanisms: " + security::QuotedForLog(mechanism) +
                          " is not PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER or GSSAPI");
  }
  if (IsEnabled(settings, kOAuthBearer) && settings.oauth.jwks_url.empty()) {
    return InvalidSetting("OAUTHBEARER needs --oauth_jwks_url, the address of the issuer's keys");
  }
  if (IsEnabled(settings, kGssapi) && settings.kerberos.keytab.empty()) {
    return InvalidSetting("GSSAPI needs --kerberos_keytab, a file with the service's keys");
  }
  return {};
}

Result<void> ValidateOAuth(const security::OAuthSettings& oauth) {
  if (oauth.jwks_url.empty()) return {};
  if (oauth.issuer.empty()) {
    return InvalidSetting("--oauth_jwks_url needs --oauth_issuer, the claim iss of its tokens");
  }
  if (oauth.audiences.empty() || std::ranges::any_of(oauth.audiences, &std::string::empty)) {
    return InvalidSetting(
        "--oauth_jwks_url needs --oauth_audience, the claim aud of tokens for this cluster");
  }
  if (oauth.principal_claim.empty()) {
    return InvalidSetting("--oauth_principal_claim must name a claim, such as sub");
  }
  return {};
}

template <class Rules>
Rules ValidRules(const std::string& text) {
  auto rules = Rules::Parse(text);
  CHECK(rules) << rules.error();
  return std::move(*rules);
}

// No user can have it: a user's principal begins with "User:".
std::string PrincipalOf(const security::ProcessIdentity& process) {
  return (process.role == security::ProcessRole::kController ? "Controller:" : "Node:") +
         (process.id ? std::to_string(*process.id) : "any");
}

// What a peer learns of a refusal.
std::unexpected<Refusal> ForPeer(const Refusal& refusal) {
  if (refusal.code == ErrorCode::kBrokerNotAvailable) {
    return Refuse(refusal.code, "credentials cannot be checked now; try again");
  }
  return security::RejectLogin("authentication failed: invalid credentials");
}

}  // namespace

Result<void> Validate(const security::AuthenticationSettings& settings) {
  RETURN_IF_ERROR(ValidateMechanisms(settings));
  RETURN_IF_ERROR(ValidateOAuth(settings.oauth));
  if (auto rules = security::CertificateRules::Parse(settings.certificate_rules); !rules) {
    return std::unexpected(rules.error().While("--ssl_principal_mapping_rules"));
  }
  if (auto rules = security::KerberosRules::Parse(settings.kerberos.principal_rules); !rules) {
    return std::unexpected(rules.error().While("--kerberos_principal_rules"));
  }
  if (settings.session_max < Duration::zero()) {
    return InvalidSetting("--sasl_session_max_s must not be negative; 0 means no limit");
  }
  return {};
}

struct Authenticator::Parts {
  Parts(host::Host host, security::AuthenticationSettings settings, IdentityProviders* providers,
        AuditLog& audit_log)
      : verifiers{.host = host,
                  .certificate_rules =
                      ValidRules<security::CertificateRules>(settings.certificate_rules),
                  .kerberos_rules =
                      ValidRules<security::KerberosRules>(settings.kerberos.principal_rules),
                  .settings = std::move(settings),
                  .providers = providers},
        audit(audit_log) {}

  // Records the outcome, and tells the peer no more than it may know.
  Verified Audited(const host::Caller& caller, std::string_view mechanism, std::string name,
                   Authenticated done) {
    host::Caller recorded{caller.address, caller.client_id, caller.listener, caller.is_encrypted};
    return [this, recorded = std::move(recorded), mechanism, name = std::move(name),
            done = std::move(done)](Answer<VerifiedLogin> login) mutable {
      if (!login) {
        audit.Record(LoginEvent{recorded, mechanism, name, login.error().message});
        return done(ForPeer(login.error()));
      }
      recorded.identity = login->identity;
      if (!login->is_cached) audit.Record(LoginEvent{recorded, mechanism, name, ""});
      done(std::move(login->identity));
    };
  }

  void ByHeader(const host::Caller& caller, Authenticated done) {
    auto login = security::ParseAuthorization(caller.authorization);
    if (!login) return Audited(caller, "", "", std::move(done))(std::unexpected(login.error()));
    auto* basic = std::get_if<security::PasswordLogin>(&*login);
    Verified verified = basic != nullptr ? Audited(caller, "Basic", basic->user, std::move(done))
                                         : Audited(caller, "Bearer", "", std::move(done));
    if (const auto loaded = verifiers.CheckLoaded(); !loaded) {
      return verified(std::unexpected(loaded.error()));
    }
    const std::string address(HostOf(caller));
    if (basic == nullptr) {
      std::string& token = std::get<security::BearerLogin>(*login).token;
      return verifiers.tokens.Verify(address, std::move(token), std::move(verified));
    }
    if (!AcceptsPasswords()) {
      return verified(security::RejectLogin("--sasl_mechanisms has neither PLAIN nor SCRAM"));
    }
    verifiers.passwords.Verify(address, std::move(*basic), std::move(verified));
  }

  bool AcceptsPasswords() const {
    return IsEnabled(verifiers.settings, kPlain) || IsEnabled(verifiers.settings, kScramSha256) ||
           IsEnabled(verifiers.settings, kScramSha512);
  }

  // It needs no metadata: the first administrator bootstraps the cluster with a certificate.
  Answer<VerifiedLogin> ByCertificate(const host::PeerCertificate& certificate) {
    auto& cache = certificate.process ? processes : subjects;
    const std::string name =
        certificate.process ? security::UriOf(*certificate.process) : certificate.subject;
    if (const auto* cached = cache.Find(name)) return VerifiedLogin{*cached, /*is_cached=*/true};
    auto principal = certificate.process
                         ? PrincipalOf(*certificate.process)
                         : security::WithNamePrefix(verifiers.certificate_rules.PrincipalOf(name),
                                                    verifiers.settings.certificate_prefix);
    if (!principal) return std::unexpected(principal.error());
    security::Identity identity{.principal = std::move(*principal),
                                .method = security::LoginMethod::kCertificate,
                                .process = certificate.process};
    return VerifiedLogin{
        cache.Insert(name, std::make_shared<security::Identity>(std::move(identity)))};
  }

  Verifiers verifiers;
  AuditLog& audit;
  // Apart, so that no subject can pass for a process's URI.
  LoginCache<std::shared_ptr<const security::Identity>> subjects;
  LoginCache<std::shared_ptr<const security::Identity>> processes;
  const std::shared_ptr<const security::Identity> anonymous =
      std::make_shared<security::Identity>();
};

Authenticator::Authenticator(host::Host host, security::AuthenticationSettings settings,
                             IdentityProviders* providers, AuditLog& audit)
    : parts_(std::make_unique<Parts>(host, std::move(settings), providers, audit)) {}

Authenticator::~Authenticator() = default;

void Authenticator::Publish(const metadata::Image& image) {
  parts_->verifiers.is_loaded = !image.cluster_id.is_nil();
  parts_->verifiers.accounts.Update(image.security);
}

void Authenticator::Authenticate(const host::Caller& caller, Authenticated done) {
  if (!caller.authorization.empty()) return parts_->ByHeader(caller, std::move(done));
  if (!caller.certificate) return done(parts_->anonymous);
  auto login = parts_->ByCertificate(*caller.certificate);
  if (login && login->is_cached) return done(std::move(login->identity));
  parts_->Audited(caller, "TLS", caller.certificate->subject, std::move(done))(std::move(login));
}

Answer<std::shared_ptr<const security::Identity>> Authenticator::IdentifyBy(
    const host::PeerCertificate& certificate) {
  auto login = parts_->ByCertificate(certificate);
  if (!login) return std::unexpected(login.error());
  return std::move(login->identity);
}

std::unique_ptr<SaslExchange> Authenticator::BeginSasl(std::string_view mechanism,
                                                       const host::Caller& caller) {
  if (!IsEnabled(settings(), mechanism)) return nullptr;
  return NewSaslExchange(mechanism, parts_->verifiers, std::string(HostOf(caller)));
}

bool Authenticator::IsCurrent(const security::Identity& identity) const {
  const WallTime now = parts_->verifiers.host.clock.WallNow();
  if (identity.method == security::LoginMethod::kOAuth) {
    return !security::HasJwtExpired(identity, now);
  }
  return parts_->verifiers.accounts.IsCurrent(identity, now);
}

const security::AuthenticationSettings& Authenticator::settings() const {
  return parts_->verifiers.settings;
}

}  // namespace weir::access

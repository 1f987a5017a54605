// SPDX-License-Identifier: Apache-2.0
#include "common/access/process/process_settings.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <optional>
#include <ranges>
#include <string_view>
#include <utility>

#include "common/base/strings.h"
#include "common/flags/values.h"
#include "common/host/endpoint.h"
#include "common/http/url.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/topic_name.h"
#include "common/security/admin/unusual_names.h"

namespace weir::access {
namespace {

using security::AuthorizationMode;
using security::ClientAuth;
using security::InternalTls;
using security::Protocol;

template <class T>
using Choices = std::initializer_list<std::pair<std::string_view, T>>;

constexpr Choices<Protocol> kProtocols = {
    {NameOf(Protocol::kPlaintext), Protocol::kPlaintext},
    {NameOf(Protocol::kSsl), Protocol::kSsl},
    {NameOf(Protocol::kSaslPlaintext), Protocol::kSaslPlaintext},
    {NameOf(Protocol::kSaslSsl), Protocol::kSaslSsl}};
constexpr int64_t kSecondsMax = int64_t{10} * 365 * 24 * 3600;

// Reads flags, and keeps the first mistake.
class FlagReader {
 public:
  explicit FlagReader(const FlagValues& flags) : flags_(flags) {}

  std::string Text(const std::string& flag, const std::string& otherwise = "") const {
    const auto found = flags_.find(flag);
    return found == flags_.end() || found->second.empty() ? otherwise : found->second;
  }

  std::vector<std::string> List(const std::string& flag) const {
    std::vector<std::string> items = flags::ItemsOf(Text(flag));
    std::erase(items, "");
    return items;
  }

  template <class T>
  T Choose(const std::string& flag, const std::string& word, Choices<T> choices) {
    std::string names;
    for (const auto& [name, value] : choices) {
      if (EqualsIgnoringCase(name, word)) return value;
      names += (names.empty() ? "" : ", ") + std::string(name);
    }
    Reject("--" + flag + ": " + flags::Printable(word) + " is not one of " + names);
    return choices.begin()->second;
  }

  Duration Seconds(const std::string& flag, Duration otherwise, int64_t min) {
    const std::string text = Text(flag);
    if (text.empty()) return otherwise;
    int64_t seconds = -1;
    std::from_chars(text.data(), text.data() + text.size(), seconds);
    if (seconds >= min && seconds <= kSecondsMax) return std::chrono::seconds(seconds);
    Reject("--" + flag + " is from " + std::to_string(min) + " to " + std::to_string(kSecondsMax));
    return otherwise;
  }

  void Reject(std::string why) {
    if (!mistake_) mistake_ = Error{Error::Kind::kInvalid, std::move(why)};
  }
  const std::optional<Error>& mistake() const { return mistake_; }

 private:
  const FlagValues& flags_;
  std::optional<Error> mistake_;
};

security::TlsFiles ReadTlsFiles(FlagReader& flags, const std::string& prefix) {
  security::TlsFiles files{flags.Text(prefix + "_cert"), flags.Text(prefix + "_key"),
                           flags.Text(prefix + "_ca")};
  if (files.certificate.empty() != files.key.empty()) {
    flags.Reject("--" + prefix + "_cert and --" + prefix + "_key go together: give both");
  }
  return files;
}

// Returns whether any listener requires a certificate.
bool ReadClientAuth(FlagReader& flags, security::TlsSettings& tls) {
  bool is_required = false;
  for (const std::string& item : flags.List("tls_client_auth")) {
    const size_t equals = item.find('=');
    const bool names_listener = equals != std::string::npos;
    ClientAuth& setting = names_listener
                              ? tls.listener_client_auth[flags::Unquoted(item.substr(0, equals))]
                              : tls.client_auth;
    setting = flags.Choose<ClientAuth>(
        "tls_client_auth", flags::Unquoted(names_listener ? item.substr(equals + 1) : item),
        {{"none", ClientAuth::kNone},
         {"requested", ClientAuth::kRequested},
         {"required", ClientAuth::kRequired}});
    is_required |= setting == ClientAuth::kRequired;
  }
  return is_required;
}

security::TlsSettings ReadTls(FlagReader& flags) {
  security::TlsSettings tls{ReadTlsFiles(flags, "tls"), ReadTlsFiles(flags, "client_tls")};
  const bool has_certificate = !tls.internal.certificate.empty();
  tls.internal_mode = flags.Choose<InternalTls>(
      "internal_tls", flags.Text("internal_tls", has_certificate ? "require" : "off"),
      {{"off", InternalTls::kOff},
       {"accept", InternalTls::kAccept},
       {"connect", InternalTls::kConnect},
       {"require", InternalTls::kRequire}});
  const bool requires_certificates = ReadClientAuth(flags, tls);
  tls.revocations = flags.Text("tls_crl");
  if (!tls.revocations.empty() && !has_certificate && tls.client.authority.empty()) {
    flags.Reject(
        "--tls_crl needs the authority of the certificates in --tls_ca or --client_tls_ca");
  }
  if (has_certificate == tls.internal.authority.empty()) {
    flags.Reject("--tls_cert, --tls_key and --tls_ca go together: give all three");
  }
  if (tls.internal_mode != InternalTls::kOff && !has_certificate) {
    flags.Reject(
        "--internal_tls needs --tls_cert, --tls_key and --tls_ca; weir cert creates these files");
  }
  if (requires_certificates && !has_certificate && tls.client.authority.empty()) {
    flags.Reject("--tls_client_auth=required needs the authority of clients in --client_tls_ca");
  }
  return tls;
}

void ReadProtocol(FlagReader& flags, const std::string& item, ProcessSettings& out) {
  // Kafka's listener.security.protocol.map has a colon there.
  const size_t between = item.find_first_of("=:");
  const std::string name = flags::Unquoted(item.substr(0, between));
  std::string names;
  bool is_known = false;
  for (const Listener& listener : out.process.listeners) {
    if (listener.name == security::kInternalListener) continue;
    names += (names.empty() ? "" : ", ") + listener.name;
    is_known |= listener.name == name;
  }
  if (between == std::string::npos || !is_known) {
    return flags.Reject("--listener_security: " + flags::Printable(item) +
                        " is not NAME=PROTOCOL with one of this process's listeners: " + names +
                        ". --internal_tls secures the internal port");
  }
  const Protocol protocol =
      flags.Choose("listener_security", flags::Unquoted(item.substr(between + 1)), kProtocols);
  if (out.security.protocols.try_emplace(name, protocol).first->second != protocol) {
    flags.Reject("--listener_security: " + flags::Printable(item) +
                 " contradicts the listener's name, or an earlier entry");
  }
}

void ReadProtocols(FlagReader& flags, ProcessSettings& out) {
  for (const Listener& listener : out.process.listeners) {
    const auto* named =
        std::ranges::find(kProtocols, listener.name, &std::pair<std::string_view, Protocol>::first);
    if (named != kProtocols.end()) out.security.protocols[listener.name] = named->second;
  }
  for (const std::string& item : flags.List("listener_security")) ReadProtocol(flags, item, out);
  for (const Listener& listener : out.process.listeners) {
    if (listener.protocol_from.empty()) continue;
    out.security.protocols.try_emplace(listener.name,
                                       out.security.ProtocolOf(listener.protocol_from));
  }
  const security::TlsSettings& tls = out.security.tls;
  for (const auto& [name, protocol] : out.security.protocols) {
    if (UsesTls(protocol) && tls.internal.certificate.empty() && tls.client.certificate.empty()) {
      flags.Reject("the listener " + name +
                   " uses TLS, which needs --tls_cert, --tls_key and --tls_ca; weir cert creates "
                   "these files");
    }
  }
  for (const auto& [name, client_auth] : tls.listener_client_auth) {
    if (UsesTls(out.security.ProtocolOf(name))) continue;
    flags.Reject("--tls_client_auth: " + flags::Printable(name) +
                 " is not a listener of this process with SSL or SASL_SSL in --listener_security");
  }
  for (const std::string& name : flags.List("migrating_listeners")) {
    out.security.migrating.emplace(
        flags.Choose<std::string_view>("migrating_listeners", name,
                                       {{"client", security::kClientListener},
                                        {"http", security::kHttpListener},
                                        {"schema-registry", "schema-registry"}}));
  }
}

security::OAuthSettings ReadOAuth(FlagReader& flags) {
  security::OAuthSettings oauth{.jwks_url = flags.Text("oauth_jwks_url"),
                                .jwks_authority = flags.Text("oauth_jwks_ca"),
                                .issuer = flags.Text("oauth_issuer"),
                                .audiences = flags.List("oauth_audience")};
  oauth.principal_claim = flags.Text("oauth_principal_claim", oauth.principal_claim);
  oauth.groups_claim = flags.Text("oauth_groups_claim", oauth.groups_claim);
  const size_t host = oauth.jwks_url.find("://") + 3;
  const size_t at_sign = oauth.jwks_url.find('@');
  if (at_sign != std::string::npos && at_sign < oauth.jwks_url.find('/', host)) {
    flags.Reject("--oauth_jwks_url must not contain a user or password: flags are not secret");
  }
  if (oauth.jwks_url.empty() && (!oauth.issuer.empty() || !oauth.audiences.empty())) {
    flags.Reject("--oauth_issuer and --oauth_audience need the issuer's keys in --oauth_jwks_url");
  }
  return oauth;
}

void ReadPrincipalPrefixes(FlagReader& flags, security::AuthenticationSettings& out) {
  std::vector<std::string> prefixes;
  for (const std::string& item : flags.List("principal_prefixes")) {
    const size_t equals = std::min(item.find('='), item.size());
    std::string* prefix =
        flags.Choose<std::string*>("principal_prefixes", flags::Unquoted(item.substr(0, equals)),
                                   {{"oauth", &out.oauth.principal_prefix},
                                    {"kerberos", &out.kerberos.principal_prefix},
                                    {"certificate", &out.certificate_prefix}});
    *prefix = flags::Unquoted(item.substr(std::min(equals + 1, item.size())));
    const auto overlaps = [prefix](const std::string& other) {
      return other.starts_with(*prefix) || prefix->starts_with(other);
    };
    if (prefix->empty() || std::ranges::any_of(prefixes, overlaps)) {
      flags.Reject("--principal_prefixes: " + flags::Printable(item) +
                   " needs a prefix that no other one begins with, as in oauth=idp/,kerberos=krb/");
    }
    prefixes.push_back(*prefix);
  }
}

security::AuthenticationSettings ReadAuthentication(FlagReader& flags) {
  security::AuthenticationSettings out;
  out.session_max = flags.Seconds("sasl_session_max_s", out.session_max, 0);
  out.certificate_rules = flags.Text("ssl_principal_mapping_rules", out.certificate_rules);
  out.oauth = ReadOAuth(flags);
  security::KerberosSettings& kerberos = out.kerberos;
  kerberos.keytab = flags.Text("kerberos_keytab");
  kerberos.service_name = flags.Text("kerberos_service_name", kerberos.service_name);
  kerberos.principal_rules = flags.Text("kerberos_principal_rules", kerberos.principal_rules);
  security::DelegationTokenSettings& tokens = out.delegation_tokens;
  tokens.renewal_period = flags.Seconds("delegation_token_renewal_s", tokens.renewal_period, 1);
  tokens.lifetime_max = flags.Seconds("delegation_token_lifetime_s", tokens.lifetime_max, 1);

  ReadPrincipalPrefixes(flags, out);

  if (!out.oauth.jwks_url.empty()) out.mechanisms.emplace_back("OAUTHBEARER");
  if (!kerberos.keytab.empty()) out.mechanisms.emplace_back("GSSAPI");
  if (auto chosen = flags.List("sasl_mechanisms"); !chosen.empty()) {
    out.mechanisms = std::move(chosen);
  }
  for (std::string& name : out.mechanisms) name = UpperCase(name);
  return out;
}

// A certificate's subject has commas, but not before "User:".
bool IsOnePrincipal(std::string_view text) {
  constexpr std::array kPrefixes = {security::kUserPrefix, security::kGroupPrefix,
                                    security::kRolePrefix};
  auto begins = [text](std::string_view prefix) {
    return text.starts_with(prefix) && text.size() > prefix.size();
  };
  auto repeats = [text](std::string_view prefix) { return text.substr(1).contains(prefix); };
  return std::ranges::any_of(kPrefixes, begins) && std::ranges::none_of(kPrefixes, repeats);
}

security::AuthorizationSettings ReadAuthorization(FlagReader& flags) {
  security::AuthorizationSettings out;
  out.mode = flags.Choose<AuthorizationMode>("authorization", flags.Text("authorization", "off"),
                                             {{"off", AuthorizationMode::kOff},
                                              {"log", AuthorizationMode::kLog},
                                              {"enforce", AuthorizationMode::kEnforce}});
  out.allows_everyone_if_no_acl_found = flags.Text("allow_everyone_if_no_acl_found") == "true";
  const std::string super_users = flags.Text("super_users");
  for (const auto item : std::views::split(super_users, ';')) {
    std::string principal = flags::Unquoted(std::string_view(item));
    if (principal.empty()) continue;
    if (!IsOnePrincipal(principal) || principal == security::kEveryUser) {
      flags.Reject("--super_users: " + flags::Printable(principal) +
                   " is not one principal; write 'User:admin;User:backup', with semicolons");
    }
    // An identity provider chooses the names of groups, and they may be any text.
    const auto mistake = security::MistakeInPrincipal(principal);
    if (mistake && principal.starts_with(security::kUserPrefix)) {
      flags.Reject("--super_users: " + flags::Printable(principal) + " " + *mistake +
                   ". Semicolons separate principals, as in 'User:admin;User:backup'");
    }
    out.super_users.push_back(std::move(principal));
  }
  if (out.mode != AuthorizationMode::kOff && out.super_users.empty()) {
    flags.Reject(
        "--authorization needs a super user, or nobody could create the first ACL: add "
        "--super_users=User:admin");
  }
  return out;
}

AuditSettings ReadAudit(FlagReader& flags) {
  AuditSettings audit{.path = flags.Text("audit_log"), .topic = flags.Text("audit_topic")};
  if (!audit.topic.empty() &&
      (!metadata::ValidateTopicName(audit.topic) || metadata::IsInternalTopic(audit.topic))) {
    flags.Reject("--audit_topic: " + flags::Printable(audit.topic) +
                 " is not the name of an ordinary topic");
  }
  std::vector<std::string> events = flags.List("audit_events");
  if (events.empty()) events = {"logins", "denials", "changes"};
  for (const std::string& name : events) {
    const auto event = flags.Choose<bool AuditEvents::*>("audit_events", name,
                                                         {{"logins", &AuditEvents::logins},
                                                          {"denials", &AuditEvents::denials},
                                                          {"changes", &AuditEvents::changes},
                                                          {"grants", &AuditEvents::grants}});
    audit.events.*event = !audit.path.empty() || !audit.topic.empty();
  }
  return audit;
}

bool Authenticates(const security::Settings& settings, const std::string& listener) {
  if (listener == security::kInternalListener) {
    return settings.tls.internal_mode == InternalTls::kRequire;
  }
  // It serves only probes to a caller whom no ACL allows more.
  if (listener == security::kHttpListener &&
      settings.authorization.mode == AuthorizationMode::kEnforce) {
    return true;
  }
  if (settings.migrating.contains(listener)) return false;
  const Protocol protocol = settings.ProtocolOf(listener);
  return UsesSasl(protocol) ||
         (UsesTls(protocol) && settings.tls.ClientAuthOf(listener) == ClientAuth::kRequired);
}

std::vector<std::string> ReadHostNames(FlagReader& flags, const ProcessDescription& process) {
  std::vector<host::Endpoint> endpoints = flags.List("http_host_names");
  for (const std::string& name : endpoints) {
    if (name.contains(':') || name.contains('/') || !http::ParseBaseUrl("http://" + name)) {
      flags.Reject("--http_host_names: " + flags::Printable(name) +
                   " is not a DNS name without scheme, port or wildcard, as in weir.example.com");
    }
  }
  for (const Listener& listener : process.listeners) endpoints.push_back(listener.bound);
  endpoints.insert(endpoints.end(), process.other_endpoints.begin(), process.other_endpoints.end());
  std::vector<std::string> names;
  for (const host::Endpoint& endpoint : endpoints) {
    std::string name = LowerCase(host::HostOf(endpoint));
    if (name.ends_with('.')) name.pop_back();
    if (!name.empty() && std::ranges::count(names, name) == 0) names.push_back(std::move(name));
  }
  return names;
}

}  // namespace

std::string ProcessSettings::name() const {
  return std::string(NameOf(process.role)) + "-" + std::to_string(process.id);
}

Result<ProcessSettings> ParseProcessSettings(ProcessDescription process, const FlagValues& flags) {
  FlagReader reader(flags);
  ProcessSettings settings{.process = std::move(process)};
  settings.security.tls = ReadTls(reader);
  ReadProtocols(reader, settings);
  settings.security.host_names = ReadHostNames(reader, settings.process);
  settings.security.authentication = ReadAuthentication(reader);
  settings.security.authorization = ReadAuthorization(reader);
  settings.token_secret_path = reader.Text("delegation_token_secret_file");
  settings.audit = ReadAudit(reader);
  if (const auto& mistake = reader.mistake()) return std::unexpected(*mistake);
  return settings;
}

std::vector<std::string> ExposedListeners(const ProcessSettings& settings) {
  std::vector<std::string> exposed;
  for (const Listener& listener : settings.process.listeners) {
    if (listener.bound.empty() || host::IsLoopback(host::HostOf(listener.bound))) continue;
    if (!Authenticates(settings.security, listener.name)) exposed.push_back(listener.name);
  }
  return exposed;
}

std::vector<std::string> ListenersExemptFromClientAuth(const ProcessSettings& settings) {
  const security::TlsSettings& tls = settings.security.tls;
  std::vector<std::string> exempt;
  if (tls.client_auth != ClientAuth::kRequired) return exempt;
  for (const Listener& listener : settings.process.listeners) {
    const std::string& name = listener.name;
    const bool follows_default = name == security::kClientListener ||
                                 !listener.protocol_from.empty() ||
                                 tls.listener_client_auth.contains(name);
    if (!follows_default && settings.security.ProtocolOf(name) == Protocol::kSaslSsl)
      exempt.push_back(name);
  }
  return exempt;
}

}  // namespace weir::access

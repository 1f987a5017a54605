// SPDX-License-Identifier: Apache-2.0
// The security settings of one process, as its flags give them. The defaults secure nothing. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/time.h"

namespace weir::security {

// Listeners other than Kafka's: a node's gRPC port for clients, its internal port (which is also
// the name of a controller's one gRPC port), and the HTTP port.
inline constexpr std::string_view kClientListener = "client";
inline constexpr std::string_view kInternalListener = "internal";
inline constexpr std::string_view kHttpListener = "http";

enum class Protocol : uint8_t { kPlaintext, kSsl, kSaslPlaintext, kSaslSsl };

// As in Kafka's security.protocol.
constexpr std::string_view NameOf(Protocol protocol) {
  constexpr std::string_view kNames[] = {"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"};
  return kNames[static_cast<uint8_t>(protocol)];
}

constexpr bool UsesTls(Protocol protocol) {
  return protocol == Protocol::kSsl || protocol == Protocol::kSaslSsl;
}
constexpr bool UsesSasl(Protocol protocol) {
  return protocol == Protocol::kSaslPlaintext || protocol == Protocol::kSaslSsl;
}

// The steps of a migration to mutual TLS between processes. Neighbouring steps interoperate.
enum class InternalTls : uint8_t {
  kOff,
  // Accepts both, and connects in plaintext.
  kAccept,
  // Accepts both, and connects with TLS.
  kConnect,
  kRequire,
};

// Kafka's ssl.client.auth.
enum class ClientAuth : uint8_t { kNone, kRequested, kRequired };

// Paths of PEM files.
struct TlsFiles {
  std::string certificate;
  std::string key;
  std::string authority;
};

struct TlsSettings {
  // For other Weir processes.
  TlsFiles internal;
  // For clients. What is empty here is taken from `internal`.
  TlsFiles client;
  InternalTls internal_mode = InternalTls::kOff;
  ClientAuth client_auth = ClientAuth::kRequested;
  // By the listener's name. An entry replaces `client_auth`.
  std::map<std::string, ClientAuth, std::less<>> listener_client_auth = {};
  // A file of certificate revocation lists. Empty: none.
  std::string revocations = {};

  ClientAuth ClientAuthOf(std::string_view listener, ClientAuth otherwise) const {
    const auto found = listener_client_auth.find(listener);
    return found == listener_client_auth.end() ? otherwise : found->second;
  }
  ClientAuth ClientAuthOf(std::string_view listener) const {
    return ClientAuthOf(listener, client_auth);
  }
};

struct OAuthSettings {
  // An https, http or file URL. Empty: OAUTHBEARER is off.
  std::string jwks_url;
  // A PEM file of authorities for that URL. Empty: the system's.
  std::string jwks_authority;
  std::string issuer;
  std::vector<std::string> audiences;
  std::string principal_claim = "sub";
  std::string groups_claim = "groups";
  std::string principal_prefix = {};
};

struct KerberosSettings {
  // Empty: GSSAPI is off.
  std::string keytab;
  std::string service_name = "kafka";
  std::string principal_rules = "DEFAULT";
  std::string principal_prefix = {};
};

struct DelegationTokenSettings {
  // The key itself. Empty: delegation tokens are off.
  std::string secret;
  Duration renewal_period = std::chrono::hours(24);
  Duration lifetime_max = std::chrono::hours(7 * 24);
};

struct AuthenticationSettings {
  std::vector<std::string> mechanisms = {"SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"};
  // Kafka's connections.max.reauth.ms. Zero: only a token's expiry limits a session.
  Duration session_max{};
  // Kafka's ssl.principal.mapping.rules.
  std::string certificate_rules = "DEFAULT";
  OAuthSettings oauth;
  KerberosSettings kerberos;
  DelegationTokenSettings delegation_tokens;
  // Like the prefixes of tokens and tickets, it comes before the user's name.
  std::string certificate_prefix = {};
};

enum class AuthorizationMode : uint8_t {
  kOff,
  // Allows everything, and records what kEnforce would deny.
  kLog,
  kEnforce,
};

struct AuthorizationSettings {
  AuthorizationMode mode = AuthorizationMode::kOff;
  // Principals.
  std::vector<std::string> super_users;
  bool allows_everyone_if_no_acl_found = false;
};

struct Settings {
  // By the listener's name. One that is missing is PLAINTEXT.
  std::map<std::string, Protocol, std::less<>> protocols;
  // The listeners for clients that still accept plaintext and anonymous callers during a migration,
  // whatever their protocol.
  std::set<std::string, std::less<>> migrating;
  // The names at which browsers reach the HTTP listeners, in lower case and without a final dot.
  std::vector<std::string> host_names = {};
  TlsSettings tls;
  AuthenticationSettings authentication;
  AuthorizationSettings authorization;

  Protocol ProtocolOf(std::string_view listener) const {
    const auto found = protocols.find(listener);
    return found == protocols.end() ? Protocol::kPlaintext : found->second;
  }
};

}  // namespace weir::security

// SPDX-License-Identifier: Apache-2.0
#include "common/access/process/security_flags.h"

#include <gflags/gflags.h>

#include <utility>

#include "common/flags/paths.h"

DEFINE_string(tls_cert, "",
              "A PEM file with this process's certificate, which names it as "
              "weir://CLUSTER/ROLE/ID (weir cert issue). All PEM files are reloaded when they "
              "change. In a path, {id} stands for --id.");
DEFINE_string(tls_key, "", "A PEM file with the private key of --tls_cert.");
DEFINE_string(tls_ca, "", "A PEM file with the authorities that sign the cluster's certificates.");
DEFINE_string(tls_crl, "",
              "A file with certificate revocation lists, as PEM or DER (weir cert revoke). It is "
              "reloaded when it changes, and applies to open connections too.");
DEFINE_string(internal_tls, "",
              "Mutual TLS between Weir's processes: off, accept, connect or require, in the order "
              "of a migration. Empty: require if --tls_cert is set, else off.");
DEFINE_string(client_tls_cert, "", "Another certificate to present to clients. Empty: --tls_cert.");
DEFINE_string(client_tls_key, "", "A PEM file with the private key of --client_tls_cert.");
DEFINE_string(client_tls_ca, "",
              "The authorities that sign the certificates of clients. Empty: --tls_ca.");
DEFINE_string(tls_client_auth, "requested",
              "Whether a client of an SSL listener presents a certificate: none, requested or "
              "required. Without one it is User:ANONYMOUS. Add NAME=VALUE, with commas, for single "
              "listeners; only that applies to a Kafka listener with SASL_SSL.");
DEFINE_string(listener_security, "",
              "NAME=PROTOCOL,... with PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL. NAME is http, "
              "and on a storage node also client, console, schema-registry or a Kafka listener. "
              "Other listeners are PLAINTEXT, unless a protocol is their name.");
DEFINE_string(migrating_listeners, "",
              "Any of client, http and schema-registry: they still accept plaintext and anonymous "
              "callers, whatever their protocol.");
DEFINE_string(http_host_names, "",
              "Further DNS names, with commas between them, at which browsers may reach this "
              "process's HTTP listeners without TLS. Its own names, IP addresses and the private "
              "names of containers need no entry.");
DEFINE_string(sasl_mechanisms, "",
              "The SASL mechanisms to accept. Empty: SCRAM-SHA-256, SCRAM-SHA-512 and PLAIN, with "
              "OAUTHBEARER and GSSAPI if they are configured.");
DEFINE_string(ssl_principal_mapping_rules, "DEFAULT",
              "How a certificate's subject becomes a user name, as in Kafka.");
DEFINE_string(principal_prefixes, "",
              "METHOD=PREFIX,... with oauth, kerberos or certificate. With oauth=idp/, the subject "
              "admin of a token is User:idp/admin, so that it cannot name a local user.");
DEFINE_string(oauth_jwks_url, "",
              "Where the token issuer's public keys are: an https or file URL. Empty: tokens are "
              "not accepted.");
DEFINE_string(oauth_jwks_ca, "",
              "A PEM file with the authorities for --oauth_jwks_url. Empty: the system's.");
DEFINE_string(oauth_issuer, "", "The iss claim that a token must have.");
DEFINE_string(
    oauth_audience, "",
    "A token's aud claim, or its client_id if it has no aud, must have one of these values.");
DEFINE_string(oauth_principal_claim, "sub", "The claim of a token that is the user's name.");
DEFINE_string(oauth_groups_claim, "groups", "The claim of a token that lists the user's groups.");
DEFINE_string(authorization, "off",
              "Whether ACLs apply: off, log or enforce. With log everything is allowed, and what "
              "enforce would deny is logged.");
DEFINE_string(super_users, "",
              "Principals that may do everything, with semicolons between them: User:admin.");
DEFINE_bool(allow_everyone_if_no_acl_found, false,
            "A resource to which no ACL applies is open to everybody.");
DEFINE_string(audit_log, "", "A file for the audit log in JSON lines, or stderr. Empty: none.");
DEFINE_string(audit_topic, "", "An existing topic that gets the audit log too. Empty: none.");
DEFINE_string(audit_events, "logins,denials,changes",
              "What the audit log records: logins, denials, changes, grants.");

namespace weir::access {
namespace {

std::string WithId(std::string path, int32_t id) {
  constexpr std::string_view kPlaceholder = "{id}";
  for (size_t at = 0; (at = path.find(kPlaceholder, at)) != std::string::npos;) {
    path.replace(at, kPlaceholder.size(), std::to_string(id));
  }
  return path;
}

}  // namespace

Result<ProcessSettings> ReadSecurityFlags(ProcessDescription process, const flags::Loaded& loaded) {
  FlagValues values;
  for (const flags::Flag& flag : loaded.flags) values[flag.name] = flag.value;
  for (const char* name : {"tls_cert", "tls_key", "tls_ca", "tls_crl", "client_tls_cert",
                           "client_tls_key", "client_tls_ca", "oauth_jwks_ca", "kerberos_keytab",
                           "delegation_token_secret_file", "audit_log"}) {
    const auto written = loaded.as_written.find(name);
    if (written == loaded.as_written.end()) continue;
    auto path = flags::PathIn(WithId(written->second, process.id));
    if (!path) return std::unexpected(path.error().While(std::string("--") + name));
    values[name] = *std::move(path);
  }
  return ParseProcessSettings(std::move(process), values);
}

}  // namespace weir::access

// SPDX-License-Identifier: Apache-2.0
// How the command secures its connections and authenticates, as one source gives it: the options,
// the environment, a profile or the cluster of `weir dev`.
#pragma once

#include <array>
#include <string>

#include "common/base/error.h"

namespace weir::cli {

struct Credentials {
  // For a server that the system's authorities trust. An authority or a certificate implies it.
  bool tls = false;
  std::string tls_ca;
  std::string tls_cert;
  std::string tls_key;
  std::string user;
  std::string password_file;
  std::string token_file;
  // Only from the environment. It is never stored or printed.
  std::string password;

  bool uses_tls() const { return tls || !tls_ca.empty() || !tls_cert.empty(); }
  bool has_password() const { return !password.empty() || !password_file.empty(); }
  // It logs in with a password or a token, which the server gets to see.
  bool has_login() const { return !user.empty() || !token_file.empty() || has_password(); }
  bool operator==(const Credentials&) const = default;
};

// A text field that a profile can store.
struct CredentialField {
  // In the profile's file, and in JSON.
  const char* key;
  const char* option;
  const char* variable;
  std::string Credentials::* member;
  bool is_path;
  const char* help;
};

inline constexpr auto kCredentialFields = std::to_array<CredentialField>({
    {"tls_ca", "--tls-ca", "WEIR_CLI_TLS_CA", &Credentials::tls_ca, true,
     "Use TLS, and trust the authorities in this PEM file"},
    {"tls_cert", "--tls-cert", "WEIR_CLI_TLS_CERT", &Credentials::tls_cert, true,
     "Authenticate with the certificate in this PEM file"},
    {"tls_key", "--tls-key", "WEIR_CLI_TLS_KEY", &Credentials::tls_key, true,
     "The private key of --tls-cert"},
    {"user", "--user", "WEIR_CLI_USER", &Credentials::user, false,
     "Log in as this user; prompts for the password unless it is given"},
    {"password_file", "--password-file", "WEIR_CLI_PASSWORD_FILE", &Credentials::password_file,
     true, "The file with the password of --user"},
    {"token_file", "--token-file", "WEIR_CLI_TOKEN_FILE", &Credentials::token_file, true,
     "Log in with the OAuth token in this file"},
});

// `preferred`, completed from `fallback`. Two identities are never mixed: if `preferred` names a
// certificate, a token or another user, the identity of `fallback` is dropped.
Credentials Merged(Credentials preferred, const Credentials& fallback);

// Only the TLS settings. They disclose no secret to a server.
Credentials WithoutLogin(const Credentials& credentials);

// kInvalid if a part is missing, or two contradict each other.
Result<void> CheckCredentials(const Credentials& credentials);

// With each relative path taken from `directory`.
Credentials WithAbsolutePaths(Credentials credentials, const std::string& directory);

// From the variables WEIR_CLI_*. An empty one counts as not set.
Result<Credentials> CredentialsInEnvironment();

}  // namespace weir::cli

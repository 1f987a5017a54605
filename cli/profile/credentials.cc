// SPDX-License-Identifier: Apache-2.0
#include "cli/profile/credentials.h"

#include <cstdlib>
#include <filesystem>

#include "common/flags/paths.h"
#include "common/flags/values.h"

namespace weir::cli {
namespace {

std::string RawVariable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

bool NamesAnotherIdentity(const Credentials& preferred, const Credentials& fallback) {
  return (!preferred.tls_cert.empty() && preferred.tls_cert != fallback.tls_cert) ||
         (!preferred.token_file.empty() && preferred.token_file != fallback.token_file) ||
         (!preferred.user.empty() && preferred.user != fallback.user);
}

void TakePassword(Credentials& to, const Credentials& from) {
  if (to.has_password()) return;
  to.password = from.password;
  to.password_file = from.password_file;
}

}  // namespace

Credentials Merged(Credentials preferred, const Credentials& fallback) {
  if (preferred.tls_ca.empty()) preferred.tls_ca = fallback.tls_ca;
  if (!NamesAnotherIdentity(preferred, fallback)) {
    preferred.tls_cert = fallback.tls_cert;
    if (preferred.tls_key.empty()) preferred.tls_key = fallback.tls_key;
    preferred.token_file = fallback.token_file;
    preferred.user = fallback.user;
    TakePassword(preferred, fallback);
  } else if (!preferred.user.empty() && fallback.user.empty()) {
    // As in: WEIR_CLI_PASSWORD=... weir --user alice
    TakePassword(preferred, fallback);
  }
  // Dropping a certificate must not turn TLS off.
  if (fallback.tls || (fallback.uses_tls() && !preferred.uses_tls())) preferred.tls = true;
  return preferred;
}

Credentials WithoutLogin(const Credentials& credentials) {
  return {.tls = credentials.tls,
          .tls_ca = credentials.tls_ca,
          .tls_cert = credentials.tls_cert,
          .tls_key = credentials.tls_key};
}

Result<void> CheckCredentials(const Credentials& credentials) {
  const auto invalid = [](const char* message) { return Fail(Error::Kind::kInvalid, message); };
  if (credentials.tls_cert.empty() != credentials.tls_key.empty()) {
    return invalid("a certificate needs its key: give both --tls-cert and --tls-key");
  }
  if (credentials.user.contains(':')) {
    return invalid(
        "--user takes the name alone, without ':'; give the password with --password-file or "
        "WEIR_CLI_PASSWORD");
  }
  if (!credentials.user.empty() && !credentials.token_file.empty()) {
    return invalid("give either --user or --token-file, not both");
  }
  if (credentials.has_password() && credentials.user.empty()) {
    return invalid(
        "a password to log in with is given, but no --user (the password of a new user is "
        "--new-password-file)");
  }
  return {};
}

Credentials WithAbsolutePaths(Credentials credentials, const std::string& directory) {
  for (const CredentialField& field : kCredentialFields) {
    std::string& path = credentials.*field.member;
    if (!field.is_path || path.empty()) continue;
    const std::filesystem::path expanded = flags::PathIn(path).value_or(path);
    path = (directory / expanded).lexically_normal().string();
  }
  return credentials;
}

Result<Credentials> CredentialsInEnvironment() {
  // A password is taken as it is: it may begin with a quote or end with a blank.
  Credentials credentials{.password = RawVariable("WEIR_CLI_PASSWORD")};
  for (const CredentialField& field : kCredentialFields) {
    const std::string written = RawVariable(field.variable);
    const Result<std::string> value =
        field.is_path ? flags::PathIn(written) : flags::Unquoted(written);
    if (!value) return std::unexpected(value.error().While(field.variable));
    credentials.*field.member = *value;
  }
  const std::string tls = flags::Unquoted(RawVariable("WEIR_CLI_TLS"));
  credentials.tls = tls == "true" || tls == "1";
  if (!credentials.tls && !tls.empty() && tls != "false" && tls != "0") {
    return Fail(Error::Kind::kInvalid,
                "WEIR_CLI_TLS is " + flags::Printable(tls) + ": write true or false");
  }
  if (!credentials.password.empty() && !credentials.password_file.empty()) {
    return Fail(Error::Kind::kInvalid,
                "both WEIR_CLI_PASSWORD and WEIR_CLI_PASSWORD_FILE are set: unset one");
  }
  return credentials;
}

}  // namespace weir::cli

// SPDX-License-Identifier: Apache-2.0
#include "cli/connection/login.h"

#include <algorithm>
#include <cctype>
#include <iostream>

#include "cli/connection/secret_input.h"
#include "cli/output/terminal.h"
#include "common/base/strings.h"
#include "common/flags/values.h"
#include "common/host/endpoint.h"

namespace weir::cli {
namespace {

Result<std::string> PasswordOf(const Credentials& credentials) {
  if (!credentials.password.empty()) return credentials.password;
  if (!credentials.password_file.empty()) return ReadSecretFile(credentials.password_file);
  if (CanPrompt()) return PromptForSecret("Password for " + credentials.user + ": ");
  return Fail(Error::Kind::kInvalid, "there is no terminal to prompt for the password of " +
                                         credentials.user +
                                         ": give --password-file FILE, or set WEIR_CLI_PASSWORD");
}

Result<std::string> BearerHeader(const std::string& path) {
  const auto line = ReadSecretFile(path);
  if (!line) return line;
  const std::string token = flags::Unquoted(*line);
  // The characters of RFC 6750, section 2.1.
  const auto is_allowed = [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view("-._~+/=").contains(static_cast<char>(c));
  };
  if (token.empty() || !std::ranges::all_of(token, is_allowed)) {
    return Fail(Error::Kind::kInvalid,
                "cannot use " + path + ": it must hold the token alone, without 'Bearer' or JSON");
  }
  // A server resets a call with more headers, and cannot say why.
  constexpr size_t kTokenBytesMax = 60 << 10;
  if (token.size() > kTokenBytesMax) {
    return Fail(Error::Kind::kInvalid,
                "cannot use " + path +
                    ": a token may have 60 KiB; have its issuer put fewer groups into it");
  }
  return "Bearer " + token;
}

Result<std::string> AuthorizationHeader(const Credentials& credentials) {
  if (!credentials.token_file.empty()) return BearerHeader(credentials.token_file);
  if (credentials.user.empty()) return "";
  const auto password = PasswordOf(credentials);
  if (!password) return password;
  return "Basic " + EncodeBase64(credentials.user + ":" + *password);
}

}  // namespace

Result<Login> LoadLogin(const Credentials& credentials) {
  RETURN_IF_ERROR(CheckCredentials(credentials));
  Login login{.user = credentials.user};
  if (credentials.uses_tls()) {
    auto loaded = host::LoadClientCredentials({.certificate = credentials.tls_cert,
                                               .key = credentials.tls_key,
                                               .authority = credentials.tls_ca});
    if (!loaded) return std::unexpected(loaded.error());
    login.transport.credentials = *std::move(loaded);
  }
  auto header = AuthorizationHeader(credentials);
  if (!header) return std::unexpected(header.error());
  login.transport.authorization = *std::move(header);
  return login;
}

void WarnOfPlaintext(const std::string& secret, const std::vector<std::string>& endpoints) {
  const auto remote = std::ranges::find_if_not(endpoints, host::IsLoopback, host::HostOf);
  if (remote == endpoints.end()) return;
  std::cerr << Terminal::Errors().Painted(Colour::kYellow, "weir: warning:") << ' ' << secret
            << " is sent unencrypted to " << *remote << "; use TLS with --tls-ca FILE or --tls\n";
}

}  // namespace weir::cli

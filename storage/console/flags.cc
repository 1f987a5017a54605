// SPDX-License-Identifier: Apache-2.0
#include "storage/console/flags.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "common/flags/addresses.h"
#include "common/flags/paths.h"
#include "common/flags/values.h"
#include "common/input/bounded_read.h"

namespace weir::console {
namespace {

constexpr size_t kSecretBytesMax = 4096;

std::unexpected<Error> Invalid(std::string message) {
  return Fail(Error::Kind::kInvalid, std::move(message));
}

std::string ValueOf(const flags::Loaded& loaded, std::string_view name) {
  const auto flag = std::ranges::find(loaded.flags, name, &flags::Flag::name);
  return flag == loaded.flags.end() ? "" : flag->value;
}

Result<host::Endpoint> ParseListen(const std::string& text) {
  const host::Endpoint endpoint = text.starts_with(':') ? "0.0.0.0" + text : text;
  if (endpoint.ends_with(":0") || flags::IsReachable(endpoint)) return endpoint;
  return Invalid("--console_listen: " + flags::Printable(text) +
                 " is not host:port, as in 127.0.0.1:9295 or :9295");
}

// An error does not quote the text, which may hold a password.
Result<http::BaseUrl> ParseUrl(const std::string& text) {
  const auto url = http::ParseBaseUrl(text);
  if (!url) {
    return Invalid(
        "--console_url must be an http or https URL without user, query or fragment, as in "
        "https://weir.example.com/console/");
  }
  // A request whose prefix the proxy has removed would lose this part of its path, too.
  if (url->path == "/api/" || url->path == "/auth/" || url->path == "/auth/oidc/") {
    return Invalid("--console_url: the console itself uses the path " + url->path +
                   "; choose another");
  }
  return *url;
}

Result<std::string> ReadSecret(const std::string& written_path) {
  const auto path = flags::PathIn(written_path);
  if (!path) return std::unexpected(path.error());
  const auto content = input::ReadFile(*path, input::kSecret);
  if (!content) return Invalid(content.error().message);
  std::string secret = *content;
  secret.erase(secret.find_last_not_of('\n') + 1);
  if (!secret.empty() && secret.size() <= kSecretBytesMax) return secret;
  return Invalid(*path + " must hold 1 to " + std::to_string(kSecretBytesMax) + " bytes");
}

Result<void> ReadOidc(const flags::Loaded& loaded, Config& config) {
  const std::string secret_flag = "console_oidc_client_secret_file";
  const bool has_secret = !ValueOf(loaded, secret_flag).empty();
  config.oidc_client_id = ValueOf(loaded, "console_oidc_client_id");
  if (config.oidc_client_id.empty()) {
    if (has_secret) return Invalid("--" + secret_flag + " needs --console_oidc_client_id");
    return {};
  }
  if (ValueOf(loaded, "oauth_issuer").empty()) {
    return Invalid("--console_oidc_client_id needs the identity provider's URL in --oauth_issuer");
  }
  if (!has_secret) return {};
  auto secret = ReadSecret(loaded.as_written.at(secret_flag));
  if (!secret) return std::unexpected(secret.error().While("--" + secret_flag));
  config.oidc_client_secret = *std::move(secret);
  return {};
}

}  // namespace

Result<Config> ReadFlags(const flags::Loaded& loaded) {
  Config config;
  const std::string listen_text = ValueOf(loaded, "console_listen");
  if (listen_text.empty()) return config;
  const auto listen = ParseListen(listen_text);
  if (!listen) return std::unexpected(listen.error());
  config.listen = *listen;
  if (const std::string text = ValueOf(loaded, "console_url"); !text.empty()) {
    const auto url = ParseUrl(text);
    if (!url) return std::unexpected(url.error());
    config.url = *url;
  }
  config.is_read_only = ValueOf(loaded, "console_read_only") == "true";
  RETURN_IF_ERROR(ReadOidc(loaded, config));
  return config;
}

}  // namespace weir::console

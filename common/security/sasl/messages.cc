// SPDX-License-Identifier: Apache-2.0
#include "common/security/sasl/messages.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/strings.h"
#include "common/security/sasl/principal.h"

namespace weir::security {
namespace {

std::optional<std::string_view> After(std::string_view prefix, std::string_view text) {
  if (!text.starts_with(prefix)) return std::nullopt;
  return text.substr(prefix.size());
}

bool IsVisibleAscii(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~'; });
}

std::unexpected<Refusal> Malformed(std::string_view what) {
  return RejectLogin("malformed " + std::string(what));
}

std::unexpected<Refusal> TooLarge(std::string_view message, size_t bytes_max) {
  return RejectLogin("a message of " + std::to_string(message.size()) +
                     " bytes exceeds the limit of " + std::to_string(bytes_max));
}

std::unexpected<Refusal> ActsForAnother() {
  return RejectLogin("the authorization id must be empty or the user's name");
}

// A saslname, in which "," and "=" are written "=2C" and "=3D".
std::optional<std::string> UnescapeName(std::string_view escaped) {
  std::string name;
  while (const auto plain = TakeTerminated(escaped, '=')) {
    name += *plain;
    if (!escaped.starts_with("2C") && !escaped.starts_with("3D")) return std::nullopt;
    name += escaped.starts_with("2C") ? ',' : '=';
    escaped.remove_prefix(2);
  }
  name += escaped;
  if (name.empty()) return std::nullopt;
  return name;
}

// Removes "n,," or "n,a=NAME,", and returns that name.
Answer<std::string> TakeGs2Header(std::string_view& message) {
  const auto binding = TakeTerminated(message, ',');
  const auto authorization = TakeTerminated(message, ',');
  if (!binding || !authorization) return Malformed("GS2 header");
  if (binding->starts_with("p=")) return RejectLogin("channel binding is not supported");
  if (binding != "n" && binding != "y") return Malformed("GS2 header");
  if (authorization->empty()) return std::string();
  auto name = After("a=", *authorization).and_then(UnescapeName);
  if (!name) return Malformed("authorization id");
  return std::move(*name);
}

// "SCHEME credentials"; nothing if it is of another scheme.
std::optional<std::string_view> CredentialsOf(std::string_view scheme, std::string_view header) {
  if (!EqualsIgnoringCase(TakeField(header, ' '), scheme)) return std::nullopt;
  return TrimmedLeft(header, " ");
}

Answer<PasswordLogin> ParseBasic(std::string_view encoded) {
  if (encoded.size() > kPasswordMessageBytesMax) return TooLarge(encoded, kPasswordMessageBytesMax);
  const std::string decoded = DecodeBase64(encoded).value_or("");
  std::string_view password = decoded;
  const auto user = TakeTerminated(password, ':');
  if (!user || user->empty() || password.empty()) return Malformed("Basic credentials");
  return PasswordLogin{std::string(*user), std::string(password)};
}

}  // namespace

Answer<ScramClientFirst> ParseScramClientFirst(std::string_view message) {
  if (message.size() > kPasswordMessageBytesMax) return TooLarge(message, kPasswordMessageBytesMax);
  std::string_view rest = message;
  const auto authorization_id = TakeGs2Header(rest);
  if (!authorization_id) return std::unexpected(authorization_id.error());
  ScramClientFirst first{.gs2_header = std::string(message.substr(0, message.size() - rest.size())),
                         .bare = std::string(rest)};
  // This also rejects the mandatory extension "m=", which would stand before the name.
  auto user = After("n=", TakeField(rest, ',')).and_then(UnescapeName);
  const auto nonce = After("r=", TakeField(rest, ','));
  if (!user || !nonce || !IsVisibleAscii(*nonce)) return Malformed("SCRAM client-first message");
  if (!authorization_id->empty() && *authorization_id != *user) return ActsForAnother();
  first.user = std::move(*user);
  first.nonce = *nonce;
  while (!rest.empty()) {
    if (const auto value = After("tokenauth=", TakeField(rest, ','))) {
      first.is_token = EqualsIgnoringCase(*value, "true");
    }
  }
  return first;
}

Answer<ScramClientFinal> ParseScramClientFinal(std::string_view message) {
  if (message.size() > kPasswordMessageBytesMax) return TooLarge(message, kPasswordMessageBytesMax);
  const std::string_view without_proof = message.substr(0, message.rfind(','));
  std::string_view rest = without_proof;
  auto gs2_header = After("c=", TakeField(rest, ',')).and_then(DecodeBase64);
  const auto nonce = After("r=", TakeField(rest, ','));
  auto proof = After(",p=", message.substr(without_proof.size())).and_then(DecodeBase64);
  if (!gs2_header || !nonce || !proof) return Malformed("SCRAM client-final message");
  return ScramClientFinal{.gs2_header = std::move(*gs2_header),
                          .nonce = std::string(*nonce),
                          .proof = std::move(*proof),
                          .without_proof = std::string(without_proof)};
}

Answer<PasswordLogin> ParsePlain(std::string_view message) {
  if (message.size() > kPasswordMessageBytesMax) return TooLarge(message, kPasswordMessageBytesMax);
  const auto authorization_id = TakeTerminated(message, '\0');
  const auto user = TakeTerminated(message, '\0');
  if (!authorization_id || !user || user->empty() || message.empty() || message.contains('\0')) {
    return Malformed("PLAIN message");
  }
  if (!authorization_id->empty() && authorization_id != user) return ActsForAnother();
  return PasswordLogin{std::string(*user), std::string(message)};
}

Answer<BearerLogin> ParseOAuthBearer(std::string_view message) {
  if (message.size() > kTokenMessageBytesMax) return TooLarge(message, kTokenMessageBytesMax);
  auto authorization_id = TakeGs2Header(message);
  if (!authorization_id) return std::unexpected(authorization_id.error());
  if (!message.starts_with('\1') || !message.ends_with("\1\1")) {
    return Malformed("OAUTHBEARER message");
  }
  while (!message.empty()) {
    const auto header = After("auth=", TakeField(message, '\1'));
    if (!header) continue;
    const auto token = CredentialsOf("bearer", *header);
    if (!token || !IsVisibleAscii(*token)) break;
    return BearerLogin{std::string(*token), std::move(*authorization_id)};
  }
  return RejectLogin("the OAUTHBEARER message has no bearer token");
}

Answer<std::variant<PasswordLogin, BearerLogin>> ParseAuthorization(std::string_view header) {
  if (header.size() > kTokenMessageBytesMax) return TooLarge(header, kTokenMessageBytesMax);
  if (const auto encoded = CredentialsOf("basic", header)) return ParseBasic(*encoded);
  const auto token = CredentialsOf("bearer", header);
  if (!token) return RejectLogin("the authorization header is neither Basic nor Bearer");
  if (!IsVisibleAscii(*token)) return Malformed("bearer token");
  return BearerLogin{.token = std::string(*token)};
}

}  // namespace weir::security

// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/credential_source.h"

#include <filesystem>
#include <string>
#include <utility>

#include "common/flags/values.h"
#include "common/host/posix/bucket/azure/account_keys.h"
#include "common/host/posix/bucket/azure/tokens.h"
#include "common/host/posix/bucket/protocol/xml.h"
#include "common/host/posix/bucket/s3/access_keys.h"
#include "common/host/posix/download/download.h"
#include "common/host/posix/system_clock.h"

namespace weir::cloud {
namespace {

constexpr size_t kSecretFileBytesMax = 256 << 10;

template <class T>
Result<T> From(const std::string& place, Result<T> result) {
  if (!result) result.error() = result.error().While(place);
  return result;
}

Result<std::string> ReadSecretFile(const std::string& path) {
  return From(path,
              host::Download({.scheme = "file", .path = path}, {.bytes_max = kSecretFileBytesMax}));
}

// Kubernetes swaps the link ..data to update all files of a Secret at once. Reading through its
// target never pairs an old key with a new secret.
Result<Credentials> ReadSecretDirectory(const std::filesystem::path& path,
                                        const std::string& account) {
  std::error_code error;
  const auto version = std::filesystem::canonical(path / "..data", error);
  NamedValues values;
  std::filesystem::directory_iterator entry(error ? path : version, error);
  for (; !error && entry != std::filesystem::directory_iterator(); entry.increment(error)) {
    const std::string name = entry->path().filename();
    if (!(account.empty() ? s3::IsCredentialName(name) : azure::IsCredentialName(name))) continue;
    const auto value = ReadSecretFile(entry->path());
    if (!value) return std::unexpected(value.error());
    values.emplace_back(name, *value);
  }
  if (error) return Fail(Error::Kind::kIo, path.string() + ": " + error.message());
  return From(path, account.empty() ? s3::CredentialsFrom(values)
                                    : azure::CredentialsFrom(values, account));
}

// Returns the body of a successful response. `secret` is what the request carries.
Result<std::string> Fetch(const SendRequest& send, HttpRequest request, const std::string& secret) {
  auto response = send(std::move(request));
  if (!response) return std::unexpected(response.error());
  if (response->status == 200 && !response->is_too_large) return std::move(response->body);
  std::string message = "the response has status " + std::to_string(response->status);
  const XmlElement root = ParseXml(response->body).value_or(XmlElement());
  if (const XmlElement& error = root["Error"]; !error.name.empty()) {
    message += ", " + Sanitized(error["Code"].text + ": " + error["Message"].text, {secret});
  }
  return Fail(Error::Kind::kUnavailable, std::move(message));
}

Result<std::string> AsToken(const Result<std::string>& text) {
  if (!text) return text;
  std::string token = flags::Unquoted(*text);
  if (token.find_first_of("\r\n") == std::string::npos) return token;
  return Fail(Error::Kind::kInvalid, "the token has several lines");
}

Result<Credentials> Load(const Credentials& keys, const SendRequest& /*send*/) { return keys; }

Result<Credentials> Load(const CredentialsFile& file, const SendRequest& /*send*/) {
  std::error_code ignored;
  if (std::filesystem::is_directory(file.path, ignored)) {
    return ReadSecretDirectory(file.path, file.account);
  }
  const auto text = ReadSecretFile(file.path);
  if (!text) return std::unexpected(text.error());
  return From(file.path, file.account.empty() ? s3::ParseCredentials(*text, file.profile)
                                              : azure::ParseCredentials(*text, file.account));
}

Result<Credentials> Load(const WebIdentity& identity, const SendRequest& send) {
  const auto token =
      From("AWS_WEB_IDENTITY_TOKEN_FILE", AsToken(ReadSecretFile(identity.token_file)));
  if (!token) return std::unexpected(token.error());
  const std::string form = EncodeQuery({{"Action", "AssumeRoleWithWebIdentity"},
                                        {"Version", "2011-06-15"},
                                        {"RoleArn", identity.role_arn},
                                        {"RoleSessionName", identity.session_name},
                                        {"WebIdentityToken", *token}});
  const auto body = Fetch(send,
                          {.method = "POST",
                           .url = identity.sts_url,
                           .headers = {{"content-type", "application/x-www-form-urlencoded"}},
                           .body = {Bytes::FromString(form)}},
                          *token);
  return From("assuming the role " + identity.role_arn,
              body ? s3::ParseStsResponse(*body) : std::unexpected(body.error()));
}

Result<Credentials> Load(const ContainerEndpoint& endpoint, const SendRequest& send) {
  const auto token = From(
      "the container's authorization token",
      AsToken(endpoint.token_file.empty() ? endpoint.token : ReadSecretFile(endpoint.token_file)));
  if (!token) return std::unexpected(token.error());
  HttpRequest request{.method = "GET", .url = endpoint.url};
  if (!token->empty()) request.headers["authorization"] = *token;
  const auto body = Fetch(send, std::move(request), *token);
  return From("the container's credentials endpoint",
              body ? s3::ParseCredentials(*body) : std::unexpected(body.error()));
}

Result<Credentials> Load(const InstanceEndpoint& endpoint, const SendRequest& send) {
  const auto token = AsToken(Fetch(send,
                                   {.method = "PUT",
                                    .url = endpoint.origin + "/latest/api/token",
                                    .headers = {{"x-aws-ec2-metadata-token-ttl-seconds", "60"}}},
                                   ""));
  if (!token) {
    return std::unexpected(token.error().While(
        "requesting an IMDSv2 token (in a container, the instance needs a hop limit of 2)"));
  }
  const auto get = [&](const std::string& role) {
    return Fetch(send,
                 {.method = "GET",
                  .url = endpoint.origin + "/latest/meta-data/iam/security-credentials/" + role,
                  .headers = {{"x-aws-ec2-metadata-token", *token}}},
                 *token);
  };
  const auto role = From("looking up the role of the instance profile", AsToken(get("")));
  if (!role) return std::unexpected(role.error());
  if (role->empty() || !IsPrintableWord(*role)) {
    return Fail(Error::Kind::kUnavailable, "the instance has no role; attach an instance profile");
  }
  const auto body = get(*role);
  return From("the instance's role " + Sanitized(*role, {}),
              body ? s3::ParseCredentials(*body) : std::unexpected(body.error()));
}

Result<Credentials> TokenIn(const Result<HttpResponse>& response, const std::string& secret) {
  if (!response) return std::unexpected(response.error());
  return azure::ParseTokenResponse(*response, secret, host::SystemClock().WallNow());
}

Result<Credentials> Load(const ManagedIdentity& identity, const SendRequest& send) {
  return From("the managed identity",
              TokenIn(send(azure::TokenRequest(identity)), identity.secret));
}

Result<Credentials> Load(const WorkloadIdentity& identity, const SendRequest& send) {
  const auto assertion =
      From("AZURE_FEDERATED_TOKEN_FILE", AsToken(ReadSecretFile(identity.token_file)));
  if (!assertion) return std::unexpected(assertion.error());
  return From("the workload identity",
              TokenIn(send(azure::TokenRequest(identity, *assertion)), *assertion));
}

}  // namespace

bool IsLocal(const CredentialSource& source) {
  return std::holds_alternative<Credentials>(source) ||
         std::holds_alternative<CredentialsFile>(source);
}

Result<Credentials> LoadCredentials(const CredentialSource& source, const SendRequest& send) {
  return From("--bucket_credentials",
              std::visit([&](const auto& each) { return Load(each, send); }, source));
}

}  // namespace weir::cloud

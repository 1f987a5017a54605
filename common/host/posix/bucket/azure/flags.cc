// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/azure/flags.h"

#include <algorithm>
#include <map>
#include <utility>

#include "common/base/strings.h"
#include "common/host/endpoint.h"
#include "common/host/posix/bucket/azure/account_keys.h"
#include "common/host/posix/bucket/azure/api.h"
#include "common/host/posix/bucket/azure/tokens.h"
#include "common/host/posix/bucket/protocol/flag_values.h"

namespace weir::cloud::azure {
namespace {

bool IsName(const std::string& text, size_t size_max, std::string_view others) {
  return text.size() >= 3 && text.size() <= size_max && IsAlphanumericOr(text, others) &&
         text == LowerCase(text);
}

std::string TakeSegment(std::string_view& path) {
  std::string segment(path.substr(0, path.find('/')));
  path.remove_prefix(std::min(segment.size() + 1, path.size()));
  return segment;
}

Result<void> ReadLocation(std::string_view text, BucketConfig& config) {
  const std::string form = "--bucket must be azure://ACCOUNT/CONTAINER/PREFIX";
  if (text.find_first_of("@:?;&") != std::string_view::npos) {
    return BadFlag(form + "; a key or a SAS token belongs in the file of --bucket_credentials");
  }
  config.account = TakeSegment(text);
  config.name = TakeSegment(text);
  if (!IsName(config.account, 24, "")) {
    return BadFlag(form + ", where the storage account has 3 to 24 lower-case letters and digits");
  }
  if (!IsName(config.name, 63, "-") || ("-" + config.name + "-").contains("--")) {
    return BadFlag(form +
                   ", where the container has 3 to 63 lower-case letters and digits, with single "
                   "hyphens between them");
  }
  RETURN_IF_ERROR(ReadPrefix(text, config));
  if (!config.prefix.contains("./")) return {};
  return BadFlag("--bucket: on Azure, no part of the prefix may end with a dot");
}

Result<void> ReadServiceUrl(const BucketFlags& flags, BucketConfig& config) {
  RETURN_IF_ERROR(
      ReadEndpoint(flags, "https://" + config.account + ".blob.core.windows.net", config));
  if (config.endpoint.host.contains(".dfs.core.")) {
    return BadFlag("--bucket_endpoint must be the Blob service: write .blob. in place of .dfs.");
  }
  const std::string& path = config.endpoint.path;
  // Azure has the account in the host name, and Azurite has it in the path.
  const bool host_has_account = config.endpoint.host.starts_with(config.account + ".");
  if (path == "/" || (path == "/" + config.account + "/" && !host_has_account)) return {};
  return BadFlag("--bucket_endpoint cannot have a path, except /" + config.account +
                 " for Azurite; name the container in --bucket");
}

bool IsFitForTokens(const http::BaseUrl& url) { return url.is_https || host::IsLoopback(url.host); }

Result<http::BaseUrl> ServerIn(const Environment& environment, const char* variable,
                               const std::string& default_url) {
  const std::string given = environment(variable);
  if (auto url = http::ParseBaseUrl(given.empty() ? default_url : given)) return *std::move(url);
  return BadFlag(std::string(variable) + " must be a URL such as " + default_url);
}

Result<CredentialSource> ManagedIdentityOf(const Environment& environment) {
  std::map<std::string, std::string> query = {{"resource", kStorageResource}};
  if (const std::string id = environment("AZURE_CLIENT_ID"); !id.empty()) query["client_id"] = id;
  if (const std::string endpoint = environment("IDENTITY_ENDPOINT"); !endpoint.empty()) {
    RETURN_IF_ERROR(UrlIn("IDENTITY_ENDPOINT", endpoint));
    const std::string secret = environment("IDENTITY_HEADER");
    if (secret.empty() || !IsPrintableWord(secret)) {
      return BadFlag("IDENTITY_ENDPOINT needs IDENTITY_HEADER; on Azure Arc, use a SAS token");
    }
    query["api-version"] = "2019-08-01";
    return ManagedIdentity{endpoint + "?" + EncodeQuery(query), secret};
  }
  const auto imds =
      ServerIn(environment, "AZURE_POD_IDENTITY_AUTHORITY_HOST", "http://169.254.169.254");
  if (!imds) return std::unexpected(imds.error());
  query["api-version"] = "2018-02-01";
  return ManagedIdentity{imds->Origin() + "/metadata/identity/oauth2/token?" + EncodeQuery(query)};
}

Result<CredentialSource> WorkloadIdentityOf(const Environment& environment) {
  const std::string tenant = environment("AZURE_TENANT_ID");
  WorkloadIdentity identity{.client_id = environment("AZURE_CLIENT_ID"),
                            .token_file = environment("AZURE_FEDERATED_TOKEN_FILE")};
  if (tenant.empty() || identity.client_id.empty() || identity.token_file.empty()) {
    return BadFlag(
        "set AZURE_TENANT_ID, AZURE_CLIENT_ID and AZURE_FEDERATED_TOKEN_FILE; on AKS, label the "
        "pod with azure.workload.identity/use=true, and annotate its service account with "
        "azure.workload.identity/client-id");
  }
  const auto authority =
      ServerIn(environment, "AZURE_AUTHORITY_HOST", "https://login.microsoftonline.com");
  if (!authority) return std::unexpected(authority.error());
  if (!IsFitForTokens(*authority)) return BadFlag("AZURE_AUTHORITY_HOST must begin with https://");
  identity.token_url = authority->ToString() + http::PercentEncoded(tenant) + "/oauth2/v2.0/token";
  return identity;
}

Result<CredentialSource> NamedSource(const std::string& name, const BucketConfig& config,
                                     const Environment& environment) {
  if (name == "environment") {
    NamedValues values;
    for (const char* variable :
         {"AZURE_STORAGE_KEY", "AZURE_STORAGE_SAS_TOKEN", "AZURE_STORAGE_CONNECTION_STRING"}) {
      values.emplace_back(variable, environment(variable));
    }
    return CredentialsFrom(values, config.account);
  }
  if (!IsFitForTokens(config.endpoint)) {
    return BadFlag("an identity's token needs a --bucket_endpoint that begins with https://");
  }
  return name == "managed-identity" ? ManagedIdentityOf(environment)
                                    : WorkloadIdentityOf(environment);
}

Result<CredentialSource> SourceOf(const std::string& text, const BucketConfig& config,
                                  const Environment& environment) {
  if (text == "environment" || text == "managed-identity" || text == "workload-identity") {
    auto source = NamedSource(text, config, environment);
    if (!source) source.error() = source.error().While("--bucket_credentials=" + text);
    return source;
  }
  auto file =
      CredentialsFileIn(text, "file:PATH, environment, managed-identity or workload-identity");
  if (!file) return file;
  if (!file->profile.empty()) return BadFlag("--bucket_credentials: Azure has no #PROFILE");
  file->account = config.account;
  return file;
}

}  // namespace

Result<BucketConfig> ConfigOf(const BucketFlags& flags, const Environment& environment) {
  if (!flags.region.empty() || !flags.addressing.empty()) {
    return BadFlag("remove --bucket_region and --bucket_addressing, which are only for S3");
  }
  BucketConfig config{.api = &Api(), .ca_file = flags.ca, .checksum = UploadChecksum::kMd5};
  RETURN_IF_ERROR(ReadLocation(WithoutPrefix(flags.bucket, kScheme), config));
  RETURN_IF_ERROR(ReadServiceUrl(flags, config));
  auto source = SourceOf(flags.credentials, config, environment);
  if (!source) return std::unexpected(source.error());
  config.credentials = *std::move(source);
  return config;
}

}  // namespace weir::cloud::azure

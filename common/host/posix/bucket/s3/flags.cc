// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/s3/flags.h"

#include <string_view>
#include <utility>

#include "common/base/strings.h"
#include "common/flags/values.h"
#include "common/host/posix/bucket/protocol/flag_values.h"
#include "common/host/posix/bucket/s3/access_keys.h"
#include "common/host/posix/bucket/s3/api.h"

namespace weir::cloud::s3 {
namespace {

constexpr size_t kNameBytesMin = 3;
constexpr size_t kNameBytesMax = 63;
constexpr std::string_view kSources = "file:PATH, environment, web-identity, container or instance";

bool IsAddress(const std::string& host) {
  return host.contains(':') || host.find_first_not_of("0123456789.") == std::string::npos;
}

bool IsAws(const http::BaseUrl& endpoint) {
  return endpoint.host.ends_with(".amazonaws.com") || endpoint.host.ends_with(".amazonaws.com.cn");
}

std::string AwsUrl(const std::string& service, const std::string& region) {
  return "https://" + service + "." + region + ".amazonaws.com" +
         (region.starts_with("cn-") ? ".cn" : "");
}

Result<void> ReadLocation(std::string_view text, BucketConfig& config) {
  constexpr std::string_view kScheme = "s3://";
  if (!text.starts_with(kScheme) || text.find_first_of("@:?", kScheme.size()) != text.npos) {
    return BadFlag(
        "--bucket must be s3://NAME/PREFIX for every store with the S3 API, or "
        "azure://ACCOUNT/CONTAINER/PREFIX; the store's address belongs in --bucket_endpoint, and "
        "its keys in --bucket_credentials");
  }
  text.remove_prefix(kScheme.size());
  config.name = text.substr(0, text.find('/'));
  if (config.name.size() < kNameBytesMin || config.name.size() > kNameBytesMax ||
      !IsAlphanumericOr(config.name, ".-_") || config.name != LowerCase(config.name)) {
    return BadFlag("--bucket: " + flags::Printable(config.name) +
                   " is not a bucket name, which has 3 to 63 lower-case letters, digits, dots and "
                   "hyphens");
  }
  return ReadPrefix(text.substr(config.name.size()), config);
}

Result<std::string> RegionOf(const BucketFlags& flags, const Environment& environment) {
  for (const auto& [place, region] :
       {std::pair("--bucket_region", flags.region),
        std::pair("AWS_REGION", environment("AWS_REGION")),
        std::pair("AWS_DEFAULT_REGION", environment("AWS_DEFAULT_REGION"))}) {
    if (region.empty()) continue;
    if (IsAlphanumericOr(region, "-_")) return region;
    return BadFlag(std::string(place) + ": " + flags::Printable(region) +
                   " is not the code of a region, such as eu-west-1");
  }
  if (!flags.endpoint.empty()) return "us-east-1";
  return BadFlag(
      "--bucket needs --bucket_region for AWS, as in eu-west-1, or --bucket_endpoint for another "
      "store");
}

Result<void> ReadOrigin(const BucketFlags& flags, BucketConfig& config) {
  RETURN_IF_ERROR(ReadEndpoint(flags, AwsUrl("s3", config.region), config));
  if (config.endpoint.path == "/") return {};
  return BadFlag("--bucket_endpoint cannot have a path: write " + config.endpoint.Origin() +
                 ", and name the bucket in --bucket");
}

Result<Addressing> AddressingOf(const BucketFlags& flags, const BucketConfig& config) {
  if (flags.addressing.empty()) {
    // AWS's wildcard certificate does not cover a name with a dot.
    const bool fits = flags.endpoint.empty() && IsAlphanumericOr(config.name, "-");
    return fits ? Addressing::kVirtualHost : Addressing::kPath;
  }
  if (flags.addressing == "path") return Addressing::kPath;
  if (flags.addressing != "virtual-host") {
    return BadFlag("--bucket_addressing is path or virtual-host, not " +
                   flags::Printable(flags.addressing));
  }
  if (!IsAddress(config.endpoint.host)) return Addressing::kVirtualHost;
  return BadFlag(
      "--bucket_addressing=virtual-host needs a host name in --bucket_endpoint; with an IP "
      "address, use path");
}

Result<CredentialSource> WebIdentityOf(const BucketConfig& config, const Environment& environment) {
  WebIdentity identity{.sts_url = environment("AWS_ENDPOINT_URL_STS"),
                       .role_arn = environment("AWS_ROLE_ARN"),
                       .session_name = environment("AWS_ROLE_SESSION_NAME"),
                       .token_file = environment("AWS_WEB_IDENTITY_TOKEN_FILE")};
  if (identity.role_arn.empty() || identity.token_file.empty()) {
    return BadFlag(
        "set AWS_ROLE_ARN and AWS_WEB_IDENTITY_TOKEN_FILE; on EKS, annotate the service account "
        "with eks.amazonaws.com/role-arn");
  }
  if (identity.session_name.empty()) identity.session_name = "weir";
  if (identity.sts_url.empty()) {
    // A token that is meant for another store must not be sent to AWS.
    if (!IsAws(config.endpoint)) return BadFlag("set AWS_ENDPOINT_URL_STS to the store's STS URL");
    identity.sts_url = AwsUrl("sts", config.region);
  }
  const auto url = UrlIn("AWS_ENDPOINT_URL_STS", identity.sts_url);
  if (!url) return std::unexpected(url.error());
  return identity;
}

Result<CredentialSource> ContainerEndpointOf(const Environment& environment) {
  const std::string path = environment("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
  const std::string full = environment("AWS_CONTAINER_CREDENTIALS_FULL_URI");
  if (path.empty() ? full.empty() : !path.starts_with('/')) {
    return BadFlag(
        "set AWS_CONTAINER_CREDENTIALS_FULL_URI to a URL or AWS_CONTAINER_CREDENTIALS_RELATIVE_URI "
        "to a path, as ECS and EKS Pod Identity do for a container that has a role");
  }
  const auto url = UrlIn("AWS_CONTAINER_CREDENTIALS_FULL_URI",
                         path.empty() ? full : "http://169.254.170.2" + path);
  if (!url) return std::unexpected(url.error());
  return ContainerEndpoint{*url, environment("AWS_CONTAINER_AUTHORIZATION_TOKEN"),
                           environment("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE")};
}

Result<CredentialSource> InstanceEndpointOf(const Environment& environment) {
  const std::string given = environment("AWS_EC2_METADATA_SERVICE_ENDPOINT");
  const auto url = http::ParseBaseUrl(given.empty() ? "http://169.254.169.254" : given);
  if (url) return InstanceEndpoint{url->Origin()};
  return BadFlag("AWS_EC2_METADATA_SERVICE_ENDPOINT must be http://HOST[:PORT]");
}

Result<CredentialSource> KeysOfEnvironment(const Environment& environment) {
  NamedValues values;
  for (const char* name : {"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"}) {
    values.emplace_back(name, environment(name));
  }
  return CredentialsFrom(values);
}

Result<CredentialSource> SourceOf(const std::string& text, const BucketConfig& config,
                                  const Environment& environment) {
  const auto with_flag = [&](Result<CredentialSource> source) {
    if (!source) source.error() = source.error().While("--bucket_credentials=" + text);
    return source;
  };
  if (text == "environment") return with_flag(KeysOfEnvironment(environment));
  if (text == "web-identity") return with_flag(WebIdentityOf(config, environment));
  if (text == "container") return with_flag(ContainerEndpointOf(environment));
  if (text == "instance") return with_flag(InstanceEndpointOf(environment));
  return CredentialsFileIn(text, kSources);
}

}  // namespace

Result<BucketConfig> ConfigOf(const BucketFlags& flags, const Environment& environment) {
  BucketConfig config{.api = &Api(), .ca_file = flags.ca};
  RETURN_IF_ERROR(ReadLocation(flags.bucket, config));
  auto region = RegionOf(flags, environment);
  if (!region) return std::unexpected(region.error());
  config.region = *std::move(region);
  RETURN_IF_ERROR(ReadOrigin(flags, config));
  // Google documents MD5, and is reported to reject the signature of AWS's newer checksums.
  if (config.endpoint.host.ends_with(".googleapis.com")) config.checksum = UploadChecksum::kMd5;
  const auto addressing = AddressingOf(flags, config);
  if (!addressing) return std::unexpected(addressing.error());
  config.addressing = *addressing;
  auto source = SourceOf(flags.credentials, config, environment);
  if (!source) return std::unexpected(source.error());
  config.credentials = *std::move(source);
  return config;
}

}  // namespace weir::cloud::s3

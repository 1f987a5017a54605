// SPDX-License-Identifier: Apache-2.0
// Where a bucket is and where its credentials come from, as the --bucket flags say.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <variant>

#include "common/base/error.h"
#include "common/host/posix/bucket/protocol/credentials.h"
#include "common/http/url.h"

namespace weir::cloud {

enum class Addressing : uint8_t { kPath, kVirtualHost };

// What the store checks an upload against. The signature does not cover the content, because
// SHA-256 costs ten times as much as CRC-32C. MD5 is for stores that do not know CRC-32C.
enum class UploadChecksum : uint8_t { kCrc32c, kMd5 };

// A file, or a directory with a file for each value.
struct CredentialsFile {
  std::string path;
  std::string profile = {};
  // Set if the file is for Azure.
  std::string account = {};
};

struct WebIdentity {
  std::string sts_url;
  std::string role_arn;
  std::string session_name;
  std::string token_file;
};

// The endpoint of ECS or of EKS Pod Identity.
struct ContainerEndpoint {
  std::string url;
  // The Authorization header, or a file that holds it. Both may be empty.
  std::string token = {};
  std::string token_file = {};
};

// IMDSv2.
struct InstanceEndpoint {
  std::string origin;
};

// A managed identity of Azure, from IMDS or from the endpoint of App Service and Container Apps.
struct ManagedIdentity {
  // With its query.
  std::string url;
  // For X-IDENTITY-HEADER. IMDS has none.
  std::string secret = {};
};

// Microsoft Entra Workload ID, which exchanges the token of a Kubernetes service account.
struct WorkloadIdentity {
  std::string token_url;
  std::string client_id;
  std::string token_file;
};

using CredentialSource = std::variant<Credentials, CredentialsFile, WebIdentity, ContainerEndpoint,
                                      InstanceEndpoint, ManagedIdentity, WorkloadIdentity>;

class StoreApi;

struct BucketConfig {
  const StoreApi* api = nullptr;
  // Azure's storage account, whose container is the bucket.
  std::string account = {};
  std::string name;
  // Empty, or ends with '/'.
  std::string prefix;
  std::string region;
  http::BaseUrl endpoint;
  Addressing addressing = Addressing::kPath;
  CredentialSource credentials;
  // A PEM file of the authorities to trust. Empty: the system's.
  std::string ca_file = {};
  // Until the store shows that it does not know this one.
  UploadChecksum checksum = UploadChecksum::kCrc32c;

  // As in "s3://name/prefix".
  std::string Location() const;
};

// The values of --bucket, --bucket_endpoint and so on.
struct BucketFlags {
  std::string bucket = {};
  std::string endpoint = {};
  std::string region = {};
  std::string addressing = {};
  std::string credentials = {};
  std::string ca = {};
};

// Returns the value of an environment variable, which is empty if it is not set.
using Environment = std::function<std::string(const char* name)>;

}  // namespace weir::cloud

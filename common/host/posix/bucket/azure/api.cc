// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/azure/api.h"

#include <map>

#include "common/host/posix/bucket/azure/shared_key.h"
#include "common/text/rfc3339.h"

namespace weir::cloud::azure {
namespace {

using Remedy = Failure::Remedy;

// From this version on, a listing tells the directories of a hierarchical namespace from blobs.
constexpr const char* kVersion = "2020-10-02";

Resource ResourceOf(const Operation& operation, const BucketConfig& bucket) {
  const std::string container = bucket.endpoint.path + bucket.name;
  const std::string key = bucket.prefix + operation.key;
  if (operation.kind != Operation::Kind::kList) {
    return {bucket.account, EncodePath(container + "/" + key)};
  }
  // Azure's default of 5,000 entries exceeds what host::ObjectStore promises.
  Resource list{bucket.account,
                container,
                {{"restype", "container"}, {"comp", "list"}, {"maxresults", "1000"}}};
  if (!key.empty()) list.query["prefix"] = key;
  if (operation.groups_folders) list.query["delimiter"] = "/";
  if (!operation.continuation.empty()) list.query["marker"] = operation.continuation;
  return list;
}

std::optional<Diagnosis> DiagnoseCode(const std::string& code) {
  using enum Error::Kind;
  const auto denied = [](const char* advice) {
    return Diagnosis{kReadOnly, Remedy::kNone, advice};
  };
  static const std::map<std::string, Diagnosis> kByCode = {
      {"BlobNotFound", {kNotFound}},
      {"ContainerNotFound", {kInvalid, Remedy::kNone, "create the container, or correct --bucket"}},
      {"Md5Mismatch", {kUnavailable, Remedy::kRetry, "the upload was corrupted in transit"}},
      // Azure also reports an expired token with this code.
      {"AuthenticationFailed",
       {kReadOnly, Remedy::kRenewCredentials,
        "check the secret in --bucket_credentials, its expiry, and this machine's clock"}},
      {"AuthorizationFailure",
       denied("check the storage account's firewall, and the secret in --bucket_credentials")},
      {"AuthorizationSourceIPMismatch", denied("the SAS token must allow this node's address")},
      {"KeyBasedAuthenticationNotPermitted",
       denied("use a managed identity or a workload identity")},
      {"AccountIsDisabled", denied("check the storage account's subscription")},
      {"BlobArchived",
       {kUnreadable, Remedy::kNone,
        "rehydrate the blob, and remove the lifecycle rule that archived it"}},
      {"BlobImmutableDueToPolicy", denied("use a container without an immutability policy")},
      {"BlobImmutableDueToLegalHold", denied("use a container without a legal hold")},
      {"SnapshotsPresent", denied("delete the blob's snapshots, which Weir did not create")},
  };
  const auto known = kByCode.find(code);
  return known == kByCode.end() ? std::nullopt : std::optional(known->second);
}

class BlobApi final : public StoreApi {
 public:
  std::string Name() const override { return "Blob"; }
  std::string UrlOf(const BucketConfig& bucket) const override {
    return "azure://" + bucket.account + "/" + bucket.name;
  }

  HttpRequest RequestFor(const Operation& operation, const BucketConfig& bucket,
                         const Credentials& credentials, UploadChecksum checksum,
                         WallTime now) const override {
    HttpRequest request = CommonRequestFor(operation, checksum);
    request.headers["x-ms-version"] = kVersion;
    request.headers["x-ms-date"] = FormatUtc(now, "%a, %d %b %Y %T GMT");
    if (operation.kind == Operation::Kind::kPut) request.headers["x-ms-blob-type"] = "BlockBlob";
    const Resource resource = ResourceOf(operation, bucket);
    std::string query = EncodeQuery(resource.query);
    if (!credentials.sas.empty()) {
      query += (query.empty() ? "" : "&") + credentials.sas;
    } else if (!credentials.session_token.empty()) {
      request.headers["authorization"] = "Bearer " + credentials.session_token;
    } else {
      request.headers["authorization"] =
          SharedKeyAuthorization(request, resource, credentials.secret_access_key);
    }
    request.url = bucket.endpoint.Origin() + resource.path + (query.empty() ? "" : "?" + query);
    return request;
  }

  std::optional<Diagnosis> Diagnose(const Operation& /*operation*/, const BucketConfig& /*bucket*/,
                                    const HttpResponse& response,
                                    const XmlElement& error) const override {
    if (auto known = DiagnoseCode(error["Code"].text)) return known;
    if (response.status == 401) {
      return Diagnosis{Error::Kind::kReadOnly, Remedy::kRenewCredentials,
                       "the identity's token has expired, or is of another tenant"};
    }
    if (response.status != 403) return std::nullopt;
    return Diagnosis{Error::Kind::kReadOnly, Remedy::kNone,
                     "an identity needs the role Storage Blob Data Contributor on the container, "
                     "and a SAS token the permissions rwdl"};
  }

  std::optional<ListingPage> PageIn(const XmlElement& root) const override {
    // A listing of containers has the same root.
    if (root.name != "EnumerationResults" || root["Blobs"].name.empty()) return std::nullopt;
    ListingPage page;
    for (const XmlElement& entry : root["Blobs"].children) {
      const XmlElement& properties = entry["Properties"];
      if (entry.name == "BlobPrefix") {
        page.entries.push_back({entry["Name"].text, "", true});
      } else if (entry.name == "Blob" && properties["ResourceType"].text != "directory") {
        page.entries.push_back({entry["Name"].text, properties["Content-Length"].text});
      }
    }
    if (const std::string& next = root["NextMarker"].text; !next.empty()) page.continuation = next;
    return page;
  }
};

}  // namespace

const StoreApi& Api() {
  static const BlobApi kApi;
  return kApi;
}

}  // namespace weir::cloud::azure

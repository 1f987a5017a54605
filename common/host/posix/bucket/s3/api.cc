// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/s3/api.h"

#include <map>
#include <utility>

#include "common/base/strings.h"
#include "common/codec/big_endian.h"
#include "common/codec/crc32c.h"
#include "common/host/posix/bucket/s3/signature.h"

namespace weir::cloud::s3 {
namespace {

using Remedy = Failure::Remedy;

std::string Crc32cOf(const Pieces& content) {
  uint32_t crc = 0;
  for (const Bytes& piece : content) crc = codec::Crc32c(piece.view(), crc);
  std::string bytes(sizeof(crc), '\0');
  codec::StoreBigEndian(crc, bytes.data());
  return bytes;
}

std::string ListQuery(const Operation& list, const BucketConfig& bucket) {
  std::map<std::string, std::string> parameters = {{"list-type", "2"},
                                                   {"prefix", bucket.prefix + list.key}};
  if (list.groups_folders) parameters["delimiter"] = "/";
  if (!list.continuation.empty()) parameters["continuation-token"] = list.continuation;
  return EncodeQuery(parameters);
}

std::string PathOf(const Operation& operation, const BucketConfig& bucket) {
  std::string path = bucket.addressing == Addressing::kPath ? "/" + bucket.name : "";
  if (operation.kind != Operation::Kind::kList) path += "/" + bucket.prefix + operation.key;
  return path.empty() ? "/" : EncodePath(path);
}

std::string PermissionFor(Operation::Kind kind) {
  switch (kind) {
    case Operation::Kind::kPut:
      return "s3:PutObject on the prefix";
    case Operation::Kind::kGet:
      return "s3:GetObject on the prefix, and s3:ListBucket on the bucket";
    case Operation::Kind::kList:
      return "s3:ListBucket on the bucket";
    case Operation::Kind::kDelete:
      return "s3:DeleteObject on the prefix";
  }
  std::unreachable();
}

std::optional<Diagnosis> DiagnoseCode(const std::string& code) {
  using enum Error::Kind;
  const Diagnosis expired{kReadOnly, Remedy::kRenewCredentials,
                          "the session token of --bucket_credentials is invalid or has expired"};
  const Diagnosis corrupted{kUnavailable, Remedy::kRetry, "the upload was corrupted in transit"};
  static const std::map<std::string, Diagnosis> kByCode = {
      {"NoSuchKey", {kNotFound}},
      {"NoSuchBucket", {kInvalid, Remedy::kNone, "create the bucket, or correct --bucket"}},
      {"InvalidRange", {kInvalid}},
      {"InvalidAccessKeyId",
       {kReadOnly, Remedy::kNone, "check the access key id in --bucket_credentials"}},
      {"SignatureDoesNotMatch",
       {kReadOnly, Remedy::kNone,
        "check the secret in --bucket_credentials, and that no proxy changes the Host header"}},
      {"RequestTimeTooSkewed",
       {kUnavailable, Remedy::kNone, "synchronize the clocks of this machine and the store"}},
      {"InvalidObjectState",
       {kUnreadable, Remedy::kNone,
        "restore the object from its archive tier, and remove the lifecycle rule that moved it"}},
      {"ExpiredToken", expired},
      {"InvalidToken", expired},
      {"InvalidTokenId", expired},
      {"TokenRefreshRequired", expired},
      {"BadDigest", corrupted},
      {"XAmzContentChecksumMismatch", corrupted},
      {"IncompleteBody", corrupted},
      {"RequestTimeout", {kUnavailable, Remedy::kRetry}},
      {"TemporaryRedirect", {kUnavailable, Remedy::kRetry, "check --bucket_region"}},
      {"OperationAborted", {kUnavailable, Remedy::kRetry}},
  };
  const auto known = kByCode.find(code);
  return known == kByCode.end() ? std::nullopt : std::optional(known->second);
}

class S3Api final : public StoreApi {
 public:
  std::string Name() const override { return "S3"; }
  std::string UrlOf(const BucketConfig& bucket) const override { return "s3://" + bucket.name; }

  HttpRequest RequestFor(const Operation& operation, const BucketConfig& bucket,
                         const Credentials& credentials, UploadChecksum checksum,
                         WallTime now) const override {
    HttpRequest request = CommonRequestFor(operation, checksum);
    RequestToSign parts{
        .method = request.method, .path = PathOf(operation, bucket), .headers = request.headers};
    if (operation.kind == Operation::Kind::kList) parts.query = ListQuery(operation, bucket);
    if (operation.kind == Operation::Kind::kPut) {
      parts.headers["x-amz-content-sha256"] = "UNSIGNED-PAYLOAD";
      if (checksum == UploadChecksum::kCrc32c) {
        parts.headers[kCrc32cHeader] = EncodeBase64(Crc32cOf(operation.content));
      }
    }
    http::BaseUrl endpoint = bucket.endpoint;
    if (bucket.addressing == Addressing::kVirtualHost) endpoint.host.insert(0, bucket.name + ".");
    const std::string origin = endpoint.Origin();
    parts.headers["host"] = origin.substr(origin.rfind('/') + 1);
    request.url = origin + parts.path + (parts.query.empty() ? "" : "?" + parts.query);
    request.headers = Sign(std::move(parts), credentials, bucket.region, now);
    return request;
  }

  std::optional<Diagnosis> Diagnose(const Operation& operation, const BucketConfig& bucket,
                                    const HttpResponse& response,
                                    const XmlElement& error) const override {
    using enum Error::Kind;
    const int status = response.status;
    if (auto known = DiagnoseCode(error["Code"].text)) return known;
    const std::string region = error["Region"].text.empty() ? response.Header("x-amz-bucket-region")
                                                            : error["Region"].text;
    if (status <= 400 && !region.empty() && region != bucket.region) {
      return Diagnosis{kInvalid, Remedy::kNone, "set --bucket_region=" + region};
    }
    if (status < 400) {
      return Diagnosis{kInvalid, Remedy::kNone, "check --bucket_region and --bucket_endpoint"};
    }
    if (operation.kind == Operation::Kind::kPut && (status == 400 || status == 501) &&
        (status == 501 || LowerCase(response.body).contains("checksum"))) {
      return Diagnosis{kInvalid, Remedy::kUseMd5};
    }
    if (status != 401 && status != 403) return std::nullopt;
    return Diagnosis{kReadOnly, Remedy::kNone,
                     "the credentials need " + PermissionFor(operation.kind)};
  }

  std::optional<ListingPage> PageIn(const XmlElement& root) const override {
    if (root.name != "ListBucketResult") return std::nullopt;
    ListingPage page;
    for (const XmlElement& entry : root.children) {
      if (entry.name == "Contents") page.entries.push_back({entry["Key"].text, entry["Size"].text});
      if (entry.name == "CommonPrefixes") page.entries.push_back({entry["Prefix"].text, "", true});
    }
    if (root["IsTruncated"].text == "true") page.continuation = root["NextContinuationToken"].text;
    return page;
  }
};

}  // namespace

const StoreApi& Api() {
  static const S3Api kApi;
  return kApi;
}

}  // namespace weir::cloud::s3

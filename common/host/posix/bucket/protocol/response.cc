// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/protocol/response.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <string>
#include <utility>

#include "common/host/posix/bucket/protocol/xml.h"

namespace weir::cloud {
namespace {

using Remedy = Failure::Remedy;

struct Diagnosis {
  Error::Kind kind = Error::Kind::kUnavailable;
  Remedy remedy = Remedy::kNone;
  std::string advice = {};
};

constexpr const char* kNotS3 = "check that --bucket_endpoint is the store's S3 API";

std::unexpected<Failure> Malformed(std::string what, Remedy remedy = Remedy::kNone) {
  return std::unexpected(Failure{{Error::Kind::kUnavailable, std::move(what)}, remedy});
}

std::optional<uint64_t> ParseCount(std::string_view text) {
  uint64_t count = 0;
  const auto parsed = std::from_chars(text.begin(), text.end(), count);
  if (parsed.ec != std::errc() || parsed.ptr != text.end()) return std::nullopt;
  return count;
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
       {kReadOnly, Remedy::kNone,
        "restore the object from its archive tier, and remove the lifecycle rule that moved it"}},
      {"ExpiredToken", expired},
      {"InvalidToken", expired},
      {"InvalidTokenId", expired},
      {"TokenRefreshRequired", expired},
      {"BadDigest", corrupted},
      {"XAmzContentChecksumMismatch", corrupted},
      {"IncompleteBody", corrupted},
      {"RequestTimeout", {kUnavailable, Remedy::kRetry}},
      {"OperationAborted", {kUnavailable, Remedy::kRetry}},
  };
  const auto known = kByCode.find(code);
  return known == kByCode.end() ? std::nullopt : std::optional(known->second);
}

Diagnosis Diagnose(const Operation& operation, const BucketConfig& bucket,
                   const HttpResponse& response, const XmlElement& error) {
  using enum Error::Kind;
  const int status = response.status;
  if (auto known = DiagnoseCode(error["Code"].text)) return *std::move(known);
  const std::string region =
      error["Region"].text.empty() ? response.Header("x-amz-bucket-region") : error["Region"].text;
  if (status <= 400 && !region.empty() && region != bucket.region) {
    return {kInvalid, Remedy::kNone, "set --bucket_region=" + region};
  }
  if (status < 400) return {kInvalid, Remedy::kNone, "check --bucket_region and --bucket_endpoint"};
  if (operation.kind == Operation::Kind::kPut && (status == 400 || status == 501) &&
      (status == 501 || http::LowerCase(response.body).contains("checksum"))) {
    return {kInvalid, Remedy::kUseMd5};
  }
  if (status == 408 || status == 429 || status >= 500) return {kUnavailable, Remedy::kRetry};
  if (status == 401 || status == 403) {
    return {kReadOnly, Remedy::kNone, "the credentials need " + PermissionFor(operation.kind)};
  }
  if (status == 413) {
    return {kInvalid, Remedy::kNone, "let the store and its proxies accept requests of 32 MiB"};
  }
  if (status == 416) return {kInvalid};
  // A 404 without S3's code may come from a proxy. It must not pass for a missing object.
  return error.name == "Error" ? Diagnosis{kInvalid} : Diagnosis{.advice = kNotS3};
}

Failure FailureOf(const Operation& operation, const BucketConfig& bucket,
                  const Credentials& credentials, const HttpResponse& response) {
  const XmlElement error = ParseXml(response.body).value_or(XmlElement());
  const Diagnosis diagnosis = Diagnose(operation, bucket, response, error);
  const std::vector secrets = {credentials.session_token, credentials.secret_access_key};
  std::string message = "the store responded with " + std::to_string(response.status);
  if (const std::string& code = error["Code"].text; !code.empty()) {
    const std::string& text = error["Message"].text;
    message += " " + Sanitized(text.empty() ? code : code + " (" + text + ")", secrets);
  }
  if (!diagnosis.advice.empty()) message += "; " + Sanitized(diagnosis.advice, {});
  return {{diagnosis.kind, std::move(message)}, diagnosis.remedy};
}

// Whether the body is the requested range, up to the end of the object.
bool CoversRange(const HttpResponse& response, host::ByteRange range) {
  const uint64_t size = response.body.size();
  if (size == 0 || size > range.size) return false;
  if (response.status != 206) return range.position == 0;
  const uint64_t end = range.position + size;
  const std::string bounds =
      "bytes " + std::to_string(range.position) + "-" + std::to_string(end - 1) + "/";
  const std::string given = response.Header("content-range");
  return size == range.size ? given.starts_with(bounds) : given == bounds + std::to_string(end);
}

std::expected<Reply, Failure> ReadListing(const std::string& prefix, std::string_view body) {
  const auto root = ParseXml(body);
  if (!root || root->name != "ListBucketResult") {
    return Malformed(std::string("the response is not a listing; ") + kNotS3 +
                     ", without the bucket's name");
  }
  host::ObjectListing listing;
  for (const XmlElement& entry : root->children) {
    const bool is_folder = entry.name == "CommonPrefixes";
    if (!is_folder && entry.name != "Contents") continue;
    const std::string& key = entry[is_folder ? "Prefix" : "Key"].text;
    const auto size = ParseCount(entry["Size"].text);
    if (!key.starts_with(prefix) || (!is_folder && !size)) {
      return Malformed("the listing has an entry outside the prefix, or without a size");
    }
    if (is_folder) {
      listing.folders.push_back(key.substr(prefix.size()));
    } else if (size && !key.ends_with('/')) {
      // A key that ends with a slash is a folder that someone created in a web console.
      listing.objects.push_back({key.substr(prefix.size()), *size});
    }
  }
  std::ranges::sort(listing.objects, {}, &host::ListedObject::key);
  if ((*root)["IsTruncated"].text == "true") {
    listing.continuation = (*root)["NextContinuationToken"].text;
    if (listing.continuation.empty()) {
      return Malformed(
          "the listing has no continuation token; the store must support ListObjectsV2");
    }
  }
  return Reply{.listing = std::move(listing)};
}

}  // namespace

std::expected<Reply, Failure> Interpret(const Operation& operation, const BucketConfig& bucket,
                                        const Credentials& credentials, HttpResponse response) {
  using enum Operation::Kind;
  if (response.status < 200 || response.status >= 300) {
    Failure failure = FailureOf(operation, bucket, credentials, response);
    if (operation.kind == kDelete && failure.error.kind == Error::Kind::kNotFound) return Reply();
    return std::unexpected(std::move(failure));
  }
  if (operation.range && (response.is_too_large || !CoversRange(response, *operation.range))) {
    return Malformed("the response is not the requested range; the store must support ranged GETs",
                     Remedy::kRetry);
  }
  if (response.is_too_large) return Malformed("the response is too large");
  if (operation.kind == kList) return ReadListing(bucket.prefix, response.body);
  if (operation.kind == kGet) return Reply{.content = Bytes::FromString(std::move(response.body))};
  // A web page may answer every request with 200. Local records are deleted on this response.
  if (operation.kind == kPut && response.Header("etag").empty()) {
    return Malformed(std::string("the response to an upload has no ETag; ") + kNotS3);
  }
  return Reply{.has_verified_crc32c = !response.Header(kCrc32cHeader).empty()};
}

}  // namespace weir::cloud

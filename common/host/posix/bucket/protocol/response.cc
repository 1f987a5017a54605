// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/protocol/response.h"

#include <algorithm>
#include <charconv>
#include <string>
#include <utility>

#include "common/host/posix/bucket/protocol/store_api.h"
#include "common/host/posix/bucket/protocol/xml.h"

namespace weir::cloud {
namespace {

using Remedy = Failure::Remedy;

std::unexpected<Failure> Malformed(std::string what, Remedy remedy = Remedy::kNone) {
  return std::unexpected(Failure{{Error::Kind::kUnavailable, std::move(what)}, remedy});
}

std::optional<uint64_t> ParseCount(std::string_view text) {
  uint64_t count = 0;
  const auto parsed = std::from_chars(text.begin(), text.end(), count);
  if (parsed.ec != std::errc() || parsed.ptr != text.end()) return std::nullopt;
  return count;
}

std::string WrongEndpoint(const BucketConfig& bucket) {
  return "check that --bucket_endpoint is the store's " + bucket.api->Name() + " API";
}

Diagnosis Diagnose(const Operation& operation, const BucketConfig& bucket,
                   const HttpResponse& response, const XmlElement& error) {
  using enum Error::Kind;
  if (auto known = bucket.api->Diagnose(operation, bucket, response, error))
    return *std::move(known);
  const int status = response.status;
  if (status == 408 || status == 429 || status >= 500) return {kUnavailable, Remedy::kRetry};
  if (status == 413) {
    return {kInvalid, Remedy::kNone, "let the store and its proxies accept requests of 32 MiB"};
  }
  if (status == 416) return {kInvalid};
  // A 404 without the API's code may come from a proxy. It must not pass for a missing object.
  return error.name == "Error" ? Diagnosis{kInvalid} : Diagnosis{.advice = WrongEndpoint(bucket)};
}

// Azure ends a message with the request's id and time. Google and Azure give the cause separately.
std::string ExplanationIn(const XmlElement& error) {
  const std::string& message = error["Message"].text;
  const std::string cause = error["Details"].text + error["AuthenticationErrorDetail"].text;
  return cause.empty() ? message.substr(0, message.find("\nRequestId:")) : cause;
}

std::vector<std::string> SecretsOf(const Credentials& credentials) {
  std::vector secrets = {credentials.session_token, credentials.secret_access_key, credentials.sas};
  for (const auto& [name, value] :
       http::ParseQuery(credentials.sas).value_or(http::QueryParameters())) {
    if (name == "sig") secrets.insert(secrets.end(), {value, http::PercentEncoded(value)});
  }
  return secrets;
}

Failure FailureOf(const Operation& operation, const BucketConfig& bucket,
                  const Credentials& credentials, const HttpResponse& response) {
  const XmlElement error = ParseXml(response.body).value_or(XmlElement());
  const Diagnosis diagnosis = Diagnose(operation, bucket, response, error);
  std::string message = "the store responded with " + std::to_string(response.status);
  if (const std::string& code = error["Code"].text; !code.empty()) {
    const std::string text = ExplanationIn(error);
    message +=
        " " + Sanitized(text.empty() ? code : code + " (" + text + ")", SecretsOf(credentials));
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

std::expected<Reply, Failure> ReadListing(const BucketConfig& bucket, std::string_view body) {
  const auto root = ParseXml(body);
  const auto page = root ? bucket.api->PageIn(*root) : std::nullopt;
  if (!page) {
    return Malformed(
        "the response is not a listing; " + WrongEndpoint(bucket) + ", without the bucket's name",
        root ? Remedy::kNone : Remedy::kRetry);
  }
  if (page->continuation == "") {
    return Malformed("the listing has no continuation token; the store must support ListObjectsV2");
  }
  const std::string& prefix = bucket.prefix;
  host::ObjectListing listing{.continuation = page->continuation.value_or("")};
  for (const auto& [key, size_text, is_folder] : page->entries) {
    const auto size = ParseCount(size_text);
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
  if (operation.kind == kList) return ReadListing(bucket, response.body);
  if (operation.kind == kGet) return Reply{.content = Bytes::FromString(std::move(response.body))};
  // A web page may answer every request with 200. Local records are deleted on this response.
  if (operation.kind == kPut && response.Header("etag").empty()) {
    return Malformed("the response to an upload has no ETag; " + WrongEndpoint(bucket));
  }
  return Reply{.has_verified_crc32c = !response.Header(kCrc32cHeader).empty()};
}

}  // namespace weir::cloud

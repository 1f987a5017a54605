// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/protocol/operation.h"

#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <utility>

#include "common/codec/big_endian.h"
#include "common/codec/crc32c.h"
#include "common/host/posix/bucket/protocol/signature.h"
#include "common/security/sasl/base64.h"

namespace weir::cloud {
namespace {

constexpr size_t kListingBytesMax = 8 << 20;
constexpr size_t kObjectBytesMax = 1 << 30;

std::string MethodOf(Operation::Kind kind) {
  if (kind == Operation::Kind::kPut) return "PUT";
  return kind == Operation::Kind::kDelete ? "DELETE" : "GET";
}

std::string Crc32cOf(const Pieces& content) {
  uint32_t crc = 0;
  for (const Bytes& piece : content) crc = codec::Crc32c(piece.view(), crc);
  std::string bytes(sizeof(crc), '\0');
  codec::StoreBigEndian(crc, bytes.data());
  return bytes;
}

// Returns nothing if OpenSSL runs in FIPS mode.
std::optional<std::string> Md5Of(const Pieces& content) {
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> md5(EVP_MD_CTX_new(),
                                                                    EVP_MD_CTX_free);
  if (!md5 || EVP_DigestInit(md5.get(), EVP_md5()) != 1) return std::nullopt;
  for (const Bytes& piece : content) EVP_DigestUpdate(md5.get(), piece.data(), piece.size());
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  if (EVP_DigestFinal(md5.get(), digest.data(), &size) != 1) return std::nullopt;
  return std::string(digest.begin(), digest.begin() + size);
}

Headers UploadHeaders(const Pieces& content, UploadChecksum checksum) {
  Headers headers = {{"content-type", "application/octet-stream"},
                     {"x-amz-content-sha256", "UNSIGNED-PAYLOAD"}};
  if (checksum == UploadChecksum::kCrc32c) {
    headers[kCrc32cHeader] = security::EncodeBase64(Crc32cOf(content));
  } else if (const auto md5 = Md5Of(content)) {
    headers["content-md5"] = security::EncodeBase64(*md5);
  }
  return headers;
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

}  // namespace

HttpRequest RequestFor(const Operation& operation, const BucketConfig& bucket,
                       const Credentials& credentials, UploadChecksum checksum, WallTime now) {
  HttpRequest request{.method = MethodOf(operation.kind), .body = operation.content};
  RequestToSign parts{.method = request.method, .path = PathOf(operation, bucket)};
  if (operation.kind == Operation::Kind::kPut) {
    parts.headers = UploadHeaders(operation.content, checksum);
  } else if (operation.kind == Operation::Kind::kList) {
    parts.query = ListQuery(operation, bucket);
    request.response_bytes_max = kListingBytesMax;
  } else if (const auto& range = operation.range) {
    const uint64_t size = std::min<uint64_t>(range->size, kObjectBytesMax);
    parts.headers["range"] = "bytes=" + std::to_string(range->position) + "-" +
                             std::to_string(range->position + size - 1);
    request.response_bytes_max = std::max<size_t>(request.response_bytes_max, size);
  } else if (operation.kind == Operation::Kind::kGet) {
    request.response_bytes_max = kObjectBytesMax;
  }
  http::BaseUrl endpoint = bucket.endpoint;
  if (bucket.addressing == Addressing::kVirtualHost) endpoint.host.insert(0, bucket.name + ".");
  const std::string origin = endpoint.Origin();
  parts.headers["host"] = origin.substr(origin.rfind('/') + 1);
  request.url = origin + parts.path + (parts.query.empty() ? "" : "?" + parts.query);
  request.headers = Sign(std::move(parts), credentials, bucket.region, now);
  return request;
}

std::string Describe(const Operation& operation, const BucketConfig& bucket) {
  return (operation.kind == Operation::Kind::kList ? "LIST" : MethodOf(operation.kind)) + " " +
         bucket.Location() + "/" + operation.key;
}

}  // namespace weir::cloud

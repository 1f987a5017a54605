// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/protocol/operation.h"

#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "common/base/strings.h"

namespace weir::cloud {
namespace {

constexpr size_t kListingBytesMax = 8 << 20;
constexpr size_t kObjectBytesMax = 1 << 30;

std::string MethodOf(Operation::Kind kind) {
  if (kind == Operation::Kind::kPut) return "PUT";
  return kind == Operation::Kind::kDelete ? "DELETE" : "GET";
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

}  // namespace

HttpRequest CommonRequestFor(const Operation& operation, UploadChecksum checksum) {
  HttpRequest request{.method = MethodOf(operation.kind), .body = operation.content};
  if (operation.kind == Operation::Kind::kPut) {
    request.headers["content-type"] = "application/octet-stream";
    const auto md5 = checksum == UploadChecksum::kMd5 ? Md5Of(operation.content) : std::nullopt;
    if (md5) request.headers["content-md5"] = EncodeBase64(*md5);
  } else if (operation.kind == Operation::Kind::kList) {
    request.response_bytes_max = kListingBytesMax;
  } else if (const auto& range = operation.range) {
    const uint64_t size = std::min<uint64_t>(range->size, kObjectBytesMax);
    request.headers["range"] = "bytes=" + std::to_string(range->position) + "-" +
                               std::to_string(range->position + size - 1);
    request.response_bytes_max = std::max<size_t>(request.response_bytes_max, size);
  } else if (operation.kind == Operation::Kind::kGet) {
    request.response_bytes_max = kObjectBytesMax;
  }
  return request;
}

std::string Describe(const Operation& operation, const BucketConfig& bucket) {
  return (operation.kind == Operation::Kind::kList ? "LIST" : MethodOf(operation.kind)) + " " +
         bucket.Location() + "/" + operation.key;
}

}  // namespace weir::cloud

// SPDX-License-Identifier: Apache-2.0
// The four S3 operations that Weir uses, and the signed HTTP request for each.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/base/bytes.h"
#include "common/host/object_store.h"
#include "common/host/posix/bucket/protocol/config.h"
#include "common/host/posix/bucket/protocol/credentials.h"
#include "common/host/posix/bucket/protocol/http_message.h"

namespace weir::cloud {

struct Operation {
  enum class Kind : uint8_t { kPut, kGet, kList, kDelete };

  Kind kind = Kind::kGet;
  // Relative to the bucket's prefix. For kList, what the listed keys begin with.
  std::string key;
  Pieces content = {};
  std::optional<host::ByteRange> range = {};
  bool groups_folders = false;
  std::string continuation = {};
};

// What the store checks an upload against. The signature does not cover the content, because
// SHA-256 costs ten times as much as CRC-32C. MD5 is for stores that do not know CRC-32C.
enum class UploadChecksum : uint8_t { kCrc32c, kMd5 };

inline constexpr const char* kCrc32cHeader = "x-amz-checksum-crc32c";

HttpRequest RequestFor(const Operation& operation, const BucketConfig& bucket,
                       const Credentials& credentials, UploadChecksum checksum, WallTime now);

// For messages, as in "PUT s3://bucket/prefix/key".
std::string Describe(const Operation& operation, const BucketConfig& bucket);

}  // namespace weir::cloud

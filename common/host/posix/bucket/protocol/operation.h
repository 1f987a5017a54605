// SPDX-License-Identifier: Apache-2.0
// The four operations that Weir needs of an object store.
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

inline constexpr const char* kCrc32cHeader = "x-amz-checksum-crc32c";

// The parts of the request that HTTP defines. It has no URL, and is not signed.
HttpRequest CommonRequestFor(const Operation& operation, UploadChecksum checksum);

// For messages, as in "PUT s3://bucket/prefix/key".
std::string Describe(const Operation& operation, const BucketConfig& bucket);

}  // namespace weir::cloud

// SPDX-License-Identifier: Apache-2.0
// What a store's response means: the operation's result, or what went wrong and what to do about
// it.
#pragma once

#include <cstdint>
#include <expected>

#include "common/base/error.h"
#include "common/host/object_store.h"
#include "common/host/posix/bucket/protocol/operation.h"

namespace weir::cloud {

struct Reply {
  // Of a GET.
  Bytes content = {};
  host::ObjectListing listing = {};
  // A PUT succeeded, and the store confirmed its CRC-32C.
  bool has_verified_crc32c = false;
};

struct Failure {
  enum class Remedy : uint8_t { kNone, kRetry, kRenewCredentials, kUseMd5 };

  // Its kinds are those of host::ObjectStore. It contains no secret.
  Error error;
  Remedy remedy = Remedy::kNone;
};

// `credentials` are those that signed the request.
std::expected<Reply, Failure> Interpret(const Operation& operation, const BucketConfig& bucket,
                                        const Credentials& credentials, HttpResponse response);

}  // namespace weir::cloud

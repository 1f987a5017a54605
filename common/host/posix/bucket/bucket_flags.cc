// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/bucket_flags.h"

#include "common/host/posix/bucket/azure/flags.h"
#include "common/host/posix/bucket/protocol/flag_values.h"
#include "common/host/posix/bucket/s3/flags.h"

namespace weir::cloud {

Result<std::optional<BucketConfig>> ParseBucketFlags(const BucketFlags& flags,
                                                     const Environment& environment) {
  if (flags.bucket.starts_with(azure::kScheme)) return azure::ConfigOf(flags, environment);
  if (!flags.bucket.empty()) return s3::ConfigOf(flags, environment);
  const std::string others =
      flags.endpoint + flags.region + flags.addressing + flags.credentials + flags.ca;
  if (others.empty()) return std::nullopt;
  return BadFlag(
      "the --bucket_* flags need --bucket=s3://NAME/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX");
}

}  // namespace weir::cloud

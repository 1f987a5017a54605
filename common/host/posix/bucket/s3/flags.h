// SPDX-License-Identifier: Apache-2.0
// The --bucket flags of a store with the S3 API.
#pragma once

#include "common/host/posix/bucket/protocol/config.h"

namespace weir::cloud::s3 {

Result<BucketConfig> ConfigOf(const BucketFlags& flags, const Environment& environment);

}  // namespace weir::cloud::s3

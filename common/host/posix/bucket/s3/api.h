// SPDX-License-Identifier: Apache-2.0
// The requests and responses of S3, and of the stores that imitate it.
#pragma once

#include "common/host/posix/bucket/protocol/store_api.h"

namespace weir::cloud::s3 {

const StoreApi& Api();

}  // namespace weir::cloud::s3

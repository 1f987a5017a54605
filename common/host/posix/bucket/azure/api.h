// SPDX-License-Identifier: Apache-2.0
// The requests and responses of Azure Blob Storage. Each object is a block blob.
#pragma once

#include "common/host/posix/bucket/protocol/store_api.h"

namespace weir::cloud::azure {

const StoreApi& Api();

}  // namespace weir::cloud::azure

// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/protocol/config.h"

#include "common/host/posix/bucket/protocol/store_api.h"

namespace weir::cloud {

std::string BucketConfig::Location() const {
  return api->UrlOf(*this) + (prefix.empty() ? "" : "/" + prefix.substr(0, prefix.size() - 1));
}

}  // namespace weir::cloud

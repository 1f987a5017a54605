// SPDX-License-Identifier: Apache-2.0
// Tries each operation that tiered storage needs, on one object under checks/ that it deletes
// again.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/base/error.h"
#include "common/base/time.h"
#include "common/host/host.h"
#include "common/host/task.h"

namespace weir::tier {

struct BucketCheckStep {
  std::string name;
  std::optional<Error> error;
  Duration took{};
};

// Returns the steps that ran, in order. A step is left out if it depends on one that failed. The
// host must have a bucket.
host::Task<std::vector<BucketCheckStep>> CheckBucket(host::Host host);

}  // namespace weir::tier

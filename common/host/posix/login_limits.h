// SPDX-License-Identifier: Apache-2.0
// What a connection gets before its first login, at a gRPC port that requires one.
#pragma once

#include <chrono>
#include <cstddef>

#include "common/base/time.h"

namespace weir::host {

struct LoginLimits {
  Duration timeout = std::chrono::seconds(30);
  // Read from the peer. A call's headers come first, and gRPC allows them 64 KiB.
  size_t bytes = 80 << 10;
  // Under way at once.
  size_t health_calls = 16;
  // Of one thread; fewer if the process has few file descriptors.
  size_t connections = 256;
};

}  // namespace weir::host

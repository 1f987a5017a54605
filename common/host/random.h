// SPDX-License-Identifier: Apache-2.0
// Chance, as the host gives it: the kernel's in production, the seed's in the simulation.
#pragma once

#include <cstdint>
#include <string>

#include "common/base/uuid.h"

namespace weir::host {

// One strand only.
class Random {
 public:
  virtual ~Random() = default;
  virtual uint64_t Next() = 0;

  Uuid NextUuid() {
    uint64_t high = Next();
    return Uuid::FromRandom(high, Next());
  }

  std::string NextBytes(size_t count) {
    std::string bytes(count, '\0');
    uint64_t bits = 0;
    for (size_t i = 0; i < count; ++i, bits >>= 8) {
      if (i % 8 == 0) bits = Next();
      bytes[i] = static_cast<char>(bits);
    }
    return bytes;
  }
};

}  // namespace weir::host

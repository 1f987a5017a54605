// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/gate/writeback.h"

#include <cstdint>
#include <fstream>
#include <string>

namespace weir::host {

bool IsWritingBack(std::istream& meminfo) {
  // So little cannot make a healthy disk seem slow.
  constexpr int64_t kHarmlessKib = 512;
  for (std::string word; meminfo >> word;) {
    int64_t kib = 0;
    if (word == "Writeback:") return !(meminfo >> kib) || kib > kHarmlessKib;
  }
  return true;
}

bool KernelIsWritingBack() {
  std::ifstream meminfo("/proc/meminfo");
  return IsWritingBack(meminfo);
}

}  // namespace weir::host

// SPDX-License-Identifier: Apache-2.0
// Whether the kernel is writing dirty pages back at this moment, on any device.
#pragma once

#include <istream>

namespace weir::host {

// `meminfo` has the text of /proc/meminfo. True if it does not tell.
bool IsWritingBack(std::istream& meminfo);
bool KernelIsWritingBack();

}  // namespace weir::host

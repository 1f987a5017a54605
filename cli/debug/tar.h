// SPDX-License-Identifier: Apache-2.0
// Plain files as a POSIX tar archive. A library for it would bring XML and ICU into every image.
#pragma once

#include <map>
#include <string>

#include "common/base/time.h"

namespace weir::cli {

// Contents by paths of 100 bytes at most, all within `folder`.
std::string TarOf(const std::string& folder, const std::map<std::string, std::string>& files,
                  WallTime modified);

}  // namespace weir::cli

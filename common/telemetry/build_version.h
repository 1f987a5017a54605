// SPDX-License-Identifier: Apache-2.0
// Which build this is, for --version, the log's first line and the nodes' registrations.
#pragma once

#include <string>
#include <string_view>

namespace weir {

// The commit that the program was built from. Empty if that is not known.
const char* BuildRevision();

// "major.minor.patch", and "+revision" if there is one.
std::string_view BuildVersion();

// "weir 0.1.0 (optimized)", or the build's checks instead: "debug", "sanitized".
std::string DescribeBuild();

}  // namespace weir

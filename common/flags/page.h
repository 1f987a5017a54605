// SPDX-License-Identifier: Apache-2.0
// A program's flags, for the manual.
#pragma once

#include <gflags/gflags.h>

#include <string>
#include <vector>

#include "common/base/error.h"

namespace weir::flags {

using Definitions = std::vector<gflags::CommandLineFlagInfo>;

// `format`: "markdown", a table; "man", a page of section 8; "names", one a line. The first line of
// `usage` says what the program is.
Result<std::string> PageOf(const std::string& program, const std::string& usage,
                           const Definitions& flags, const std::string& format);

}  // namespace weir::flags

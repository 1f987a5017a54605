// SPDX-License-Identifier: Apache-2.0
// Backslash escapes in options, which stand for characters that are hard to type in a shell.
#pragma once

#include <string>
#include <string_view>

#include "common/base/error.h"

namespace weir::cli {

// Reads the escapes of C and printf, such as \t, \n, \0, \001, \x1f and \\.
Result<std::string> Unescaped(std::string_view text);

}  // namespace weir::cli

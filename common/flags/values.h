// SPDX-License-Identifier: Apache-2.0
// Removes what env files, templates and editors leave around a value. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace weir::flags {

// Without surrounding blanks and line ends, and without one pair of quotes around the rest.
std::string Unquoted(std::string_view value);

// The parts between commas, exactly as written. An empty value has one empty part.
std::vector<std::string> SplitAtCommas(std::string_view value);

// The same parts, each unquoted, of `a,b`, `a, b`, `"a,b"`, `"a","b"` or `[a, b]`.
std::vector<std::string> ItemsOf(std::string_view value);

// For messages: in single quotes, with control characters written as \r, \n, \t or \x1b.
std::string Printable(std::string_view value);

}  // namespace weir::flags

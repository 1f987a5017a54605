// SPDX-License-Identifier: Apache-2.0
// The only way for Weir's programs to read a whole file or stream that a user names. Each function
// stops at a limit, so an endless input gets an error. They block, so no event loop may call them.
#pragma once

#include <cstddef>
#include <optional>
#include <string>

#include "common/base/error.h"
#include "common/input/limits.h"

namespace weir::input {

// The file may also be a pipe or a device. Text comes as UTF-8 with \n, however it was saved. An
// error reads "cannot read PATH: reason".
Result<std::string> ReadFile(const std::string& path, Limit limit);

Result<std::string> ReadStandardInput(Limit limit);

// The whole lines among the last `bytes_max` bytes of a regular file.
Result<std::string> ReadLastLines(const std::string& path, size_t bytes_max);

// A line that a person types, without its end. Nothing beyond the line is read. There is none if
// the input ends before its first character, or if the line is longer than a secret may be.
std::optional<std::string> ReadTypedLine(int fd);

}  // namespace weir::input

// SPDX-License-Identifier: Apache-2.0
// Mistakes on the command line, in words for whoever typed it.
#pragma once

#include <CLI/CLI.hpp>

#include <string>

namespace weir::cli {

// From now on each whole number on `app`'s command line, and on those of its subcommands, is a
// decimal one, also with a zero in front; anything else is refused by name.
void TakeDecimalNumbers(CLI::App& app);

// What was wrong, for a mistake that was found in the arguments of `at`.
std::string WordsOf(const CLI::ParseError& error, CLI::App* at);

}  // namespace weir::cli

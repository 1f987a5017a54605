// SPDX-License-Identifier: Apache-2.0
// Mistakes on the command line, in words for whoever typed it.
#pragma once

#include <CLI/CLI.hpp>

#include <string>
#include <vector>

namespace weir::cli {

// From now on each whole number on `app`'s command line, and on those of its subcommands, is a
// decimal one, also with a zero in front; anything else is refused by name. --wait, --timeout and
// --interval count seconds, and also take a duration such as 5m.
void TakeDecimalNumbers(CLI::App& app);

// From now on options that may create a directory are read as common/flags/paths.h says, because
// a shell leaves the ~ in --dir=~/x.
void TakePaths(CLI::App& app);

// What was wrong, for a mistake that was found in the arguments of `at`.
std::string WordsOf(const CLI::ParseError& error, CLI::App* at);
// The same for the whole line, also where a command is missing or unknown; and where help is.
std::string MistakeOf(const CLI::ParseError& error, CLI::App& app);

// The last first, as the parser takes them. `weir help topic` is `weir topic --help`.
std::vector<std::string> WordsToParse(std::vector<std::string> typed);

// Gives each noun that has no examples of its own the first one of each of its verbs.
void GatherExamples(CLI::App& app);

}  // namespace weir::cli

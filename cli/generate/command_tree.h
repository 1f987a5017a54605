// SPDX-License-Identifier: Apache-2.0
// All that can be typed after `weir`, as a value: what completions and the manual are made from.
#pragma once

#include <string>
#include <vector>

namespace weir::cli {

struct Parameter {
  // "-p", "--partitions"; of an argument its one name.
  std::vector<std::string> names;
  std::string help;
  // "NUMBER" or "TEXT"; empty: a flag that takes none.
  std::string value;
  std::vector<std::string> choices;
  std::string default_value;
  bool is_required = false;
  bool repeats = false;
};

struct CommandTree {
  // "weir topic create".
  std::string path;
  // "create", then its aliases.
  std::vector<std::string> names;
  std::string help;
  // Notes, and examples, which are indented.
  std::string footer;
  std::vector<Parameter> arguments;
  // Those of the root hold everywhere.
  std::vector<Parameter> flags;
  std::vector<CommandTree> commands;

  // Itself first, then all below it.
  template <class Visit>
  void ForEach(const Visit& visit) const {
    visit(*this);
    for (const CommandTree& command : commands) command.ForEach(visit);
  }
};

}  // namespace weir::cli

// SPDX-License-Identifier: Apache-2.0
// Gives the flags that a main.cc defines their values: from the command line, else from the
// environment, else from the file that the flag `config` names.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace weir::flags {

struct Flag {
  std::string name;
  std::string value;
  // "default", "file", "environment" or "command line".
  std::string source;
};

struct Loaded {
  // By name.
  std::vector<Flag> flags;
  // The value of each text flag before blanks and quotes around it were removed, for paths.h.
  std::map<std::string, std::string> as_written;
  // To be logged, once there is a log.
  std::vector<std::string> warnings;
};

// Once, before any thread. As gflags does, it ends the process after --help, and after the flag
// `print_flags`; and with a message where something is no flag, or no value for it.
Loaded Load(const std::string& program, int argc, char** argv);

// Whether somebody has given it a value, be it its default.
bool IsSet(const char* flag);

}  // namespace weir::flags

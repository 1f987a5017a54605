// SPDX-License-Identifier: Apache-2.0
#include "common/flags/flags.h"

#include <gflags/gflags.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <iostream>
#include <map>
#include <optional>
#include <utility>

#include "common/flags/assignments.h"
#include "common/flags/page.h"
#include "common/flags/paths.h"
#include "common/flags/values.h"
#include "common/input/bounded_read.h"

namespace weir::flags {
namespace {

gflags::CommandLineFlagInfo Defined(const std::string& flag) {
  return gflags::GetCommandLineFlagInfoOrDie(flag.c_str());
}

// Those of main.cc and of the files that both services share, not those of the libraries.
Definitions OwnFlags() {
  Definitions all;
  gflags::GetAllFlags(&all);
  std::erase_if(all, [main = Defined("config").filename](const auto& flag) {
    return flag.filename != main && !flag.filename.ends_with("_flags.cc");
  });
  // Those that both programs have come first. It does not matter which file defines the others.
  std::ranges::sort(all, {}, [](const auto& flag) {
    return std::pair(!flag.filename.starts_with("common/"), flag.name);
  });
  return all;
}

// What is wrong with the first one that gflags would refuse without a hint.
std::optional<std::string> MistakeAmong(const Names& words, const Names& known) {
  if (std::ranges::any_of(words, [](const auto& word) { return word.contains("-undefok"); }))
    return std::nullopt;
  for (size_t i = 0; i < words.size() && words[i] != "--"; ++i) {
    if (!words[i].starts_with('-')) continue;
    const std::string typed = words[i].substr(0, words[i].find('='));
    const std::string name = typed.substr(typed.starts_with("--") ? 2 : 1);
    gflags::CommandLineFlagInfo flag;
    const bool is_known =
        gflags::GetCommandLineFlagInfo(name.c_str(), &flag) ||
        (name.starts_with("no") && gflags::GetCommandLineFlagInfo(name.c_str() + 2, &flag));
    // The next word is its value.
    if (is_known && flag.type != "bool" && typed == words[i] && i + 1 < words.size()) ++i;
    if (flag.type != "string" && words[i].ends_with('\r')) {
      return Printable(words[i]) +
             " ends in a carriage return: save the script with Unix line ends";
    }
    if (!is_known) return NoSuchFlag(typed, known);
  }
  return std::nullopt;
}

Result<std::vector<Assignment>> ReadFile(const std::string& written, const Names& known) {
  const auto meant = PathIn(written);
  if (!meant) return Fail(Error::Kind::kInvalid, "--config: " + meant.error().message);
  if (meant->empty()) return std::vector<Assignment>();
  const auto text = input::ReadFile(*meant, input::kConfig);
  if (!text) return Fail(Error::Kind::kInvalid, "--config: " + text.error().message);
  return ParseFile(*meant, *text, known);
}

Result<void> Assign(const Assignment& said) {
  const std::string type = Defined(said.flag).type;
  if (!said.value && type != "bool") {
    return Fail(Error::Kind::kInvalid,
                said.place + ": the value is missing: " + said.flag + "=...");
  }
  std::string value = said.value.value_or("true");
  // Text is unquoted later, together with that of the command line.
  if (type != "string") value = Unquoted(value);
  if (!gflags::SetCommandLineOption(said.flag.c_str(), value.c_str()).empty()) return {};
  return Fail(Error::Kind::kInvalid, said.place + ": " + said.flag + " is " +
                                         (type == "bool" ? "true or false" : "a whole number") +
                                         ", not " + Printable(value));
}

// Who has given each flag its value. The first source to speak holds, with its last word.
class Sources {
 public:
  Sources() {
    for (const auto& flag : OwnFlags()) {
      if (!flag.is_default) of_flag_[flag.name] = "command line";
    }
  }

  Result<void> Hear(const std::string& source, const std::vector<Assignment>& assignments) {
    for (const Assignment& said : assignments) {
      // As a template leaves it that had nothing to put there.
      if (said.value && Unquoted(*said.value).empty() && Defined(said.flag).type != "string")
        continue;
      if (of_flag_.try_emplace(said.flag, source).first->second != source) continue;
      if (auto assigned = Assign(said); !assigned) return assigned;
    }
    return {};
  }

  std::string Of(const std::string& flag) const {
    return of_flag_.contains(flag) ? of_flag_.at(flag) : "default";
  }

 private:
  std::map<std::string, std::string> of_flag_;
};

// Returns the values as they were.
std::map<std::string, std::string> UnquoteTextFlags() {
  std::map<std::string, std::string> as_written;
  for (const auto& flag : OwnFlags()) {
    if (flag.type != "string") continue;
    as_written[flag.name] = flag.current_value;
    const std::string value = Unquoted(flag.current_value);
    if (value != flag.current_value) gflags::SetCommandLineOption(flag.name.c_str(), value.c_str());
  }
  return as_written;
}

Result<Loaded> Complete(const Names& known) {
  Sources sources;
  Names variables;
  for (char** each = environ; *each != nullptr; ++each) variables.emplace_back(*each);
  const auto environment = ParseEnvironment(variables, known);
  if (!environment) return std::unexpected(environment.error());
  Result<void> heard = sources.Hear("environment", environment->assignments);
  if (heard) {
    const auto file = ReadFile(Defined("config").current_value, known);
    heard = file ? sources.Hear("file", *file) : std::unexpected(file.error());
  }
  if (!heard) return std::unexpected(heard.error());
  Loaded loaded{.as_written = UnquoteTextFlags()};
  for (const auto& flag : OwnFlags())
    loaded.flags.push_back({flag.name, flag.current_value, sources.Of(flag.name)});
  for (const std::string& name : environment->ignored) {
    loaded.warnings.push_back(
        name + " in the environment is no flag of this program, and changes nothing; " +
        KafkaHint(name, known).value_or("--help lists them"));
  }
  return loaded;
}

[[noreturn]] void End(const std::string& program, const std::string& why, int code = 2) {
  std::cerr << program << ": " << why << "\n";
  std::exit(code);
}

}  // namespace

Loaded Load(const std::string& program, int argc, char** argv) {
  Names known;
  for (const auto& flag : OwnFlags()) known.push_back(flag.name);
  // With the exit code that gflags has for it.
  if (auto mistake = MistakeAmong({argv + 1, argv + argc}, known)) End(program, *mistake, 1);
  gflags::ParseCommandLineFlags(&argc, &argv, true);
  if (argc > 1) {
    End(program, Printable(argv[1]) + " is no flag; a file is named with --config, and a list " +
                     "with blanks in it needs quotes; see --help");
  }
  if (IsSet("print_flags")) {
    const auto page =
        PageOf(program, gflags::ProgramUsage(), OwnFlags(), Defined("print_flags").current_value);
    if (!page) End(program, page.error().message);
    std::cout << *page;
    std::exit(0);
  }
  auto loaded = Complete(known);
  if (!loaded) End(program, loaded.error().message);
  return std::move(*loaded);
}

bool IsSet(const char* flag) { return !Defined(flag).is_default; }

}  // namespace weir::flags

// SPDX-License-Identifier: Apache-2.0
#include "cli/command/usage.h"

#include <charconv>
#include <cstdint>
#include <vector>

#include "common/text/nearest.h"

namespace weir::cli {
namespace {

// Empty if it is one. The library itself would take 010 for 8, and ever larger numbers for the
// largest that there is.
std::string MakeDecimal(std::string& text, int64_t least) {
  const bool is_below_zero = text.starts_with('-');
  const size_t digits = is_below_zero || text.starts_with('+') ? 1 : 0;
  int64_t number = 0;
  const auto [end, error] =
      std::from_chars(text.data() + digits, text.data() + text.size(), number);
  const bool has_digits = text.size() > digits && text[digits] != '-';
  if (!has_digits || error == std::errc::invalid_argument || end != text.data() + text.size()) {
    return "'" + text + "' is no whole number";
  }
  if (error == std::errc::result_out_of_range) return "'" + text + "' is too large";
  if (is_below_zero) number = -number;
  if (number < least) {
    return "'" + text + "' is too small; write " + std::to_string(least) + " or more";
  }
  text = std::to_string(number);
  return "";
}

int64_t LeastOf(const std::string& type) {
  if (type.find(":POSITIVE") != std::string::npos) return 1;
  return type.find(":NONNEGATIVE") != std::string::npos || type.starts_with("UINT") ? 0 : INT64_MIN;
}

// Those of `app`, and those that stand for every command.
std::vector<std::string> FlagsOf(const CLI::App* app) {
  std::vector<std::string> flags;
  for (; app != nullptr; app = app->get_parent()) {
    for (const CLI::Option* option : app->get_options()) {
      for (const std::string& name : option->get_lnames()) flags.push_back("--" + name);
    }
  }
  return flags;
}

}  // namespace

void TakeDecimalNumbers(CLI::App& app) {
  for (CLI::Option* option : app.get_options()) {
    const std::string type = option->get_type_name();
    if (!type.starts_with("INT") && !type.starts_with("UINT")) continue;
    option->transform(CLI::Validator(
        [least = LeastOf(type)](std::string& text) { return MakeDecimal(text, least); }, ""));
  }
  for (CLI::App* each : app.get_subcommands([](CLI::App*) { return true; })) {
    TakeDecimalNumbers(*each);
  }
}

std::string WordsOf(const CLI::ParseError& error, CLI::App* at) {
  const std::string words = error.what();
  const std::string unconverted = "Could not convert: ";
  if (words.starts_with(unconverted)) {
    return words.substr(unconverted.size()) + " is out of range";
  }
  if (words.starts_with("--") && words.ends_with(" missing")) {
    return words.substr(0, words.find(':')) + " needs a value";
  }
  const size_t flag = words.find(" --");
  const bool is_unknown = error.get_exit_code() == static_cast<int>(CLI::ExitCodes::ExtrasError);
  if (!is_unknown || flag == std::string::npos) return words;
  const std::string typed = words.substr(flag + 1, words.find_first_of(" =", flag + 1) - flag - 1);
  auto nearest = Nearest(typed, FlagsOf(at));
  return "there is no " + typed + " here" + (nearest ? "; did you mean " + *nearest + "?" : "");
}

}  // namespace weir::cli

// SPDX-License-Identifier: Apache-2.0
#include "cli/command/usage.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <vector>

#include "cli/command/kafka_names.h"
#include "cli/words/quantity.h"
#include "common/base/strings.h"
#include "common/flags/paths.h"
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
    return "'" + text + "' is not a whole number";
  }
  if (error == std::errc::result_out_of_range) return "'" + text + "' is too large";
  if (is_below_zero) number = -number;
  if (number < least) {
    return "'" + text + "' is too small; write " + std::to_string(least) + " or more";
  }
  text = std::to_string(number);
  return "";
}

// Returns the mistake, or nothing. Text without a unit is left as it is.
std::string MakeSeconds(std::string& text) {
  const auto span = ParseSpan(text);
  if (!span) return "";
  const auto seconds = std::chrono::round<std::chrono::seconds>(*span);
  if (seconds != *span) return "'" + text + "' is not a whole number of seconds";
  text = std::to_string(seconds.count());
  return "";
}

bool CountsSeconds(const CLI::Option& option) {
  return option.check_lname("wait") || option.check_lname("timeout") ||
         option.check_lname("interval");
}

int64_t LeastOf(const std::string& type) {
  if (type.find(":POSITIVE") != std::string::npos) return 1;
  return type.find(":NONNEGATIVE") != std::string::npos || type.starts_with("UINT") ? 0 : INT64_MIN;
}

// Empty if it is one.
std::string MakePath(std::string& text) {
  auto path = flags::PathIn(text);
  if (!path) return path.error().message;
  text = *std::move(path);
  return "";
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

std::string PathOf(const CLI::App* app) {
  return (app->get_parent() == nullptr ? "" : PathOf(app->get_parent()) + " ") + app->get_name();
}

std::vector<std::string> CommandsOf(const CLI::App* app) {
  std::vector<std::string> names;
  for (const CLI::App* each : app->get_subcommands({})) names.push_back(each->get_name());
  return names;
}

// `left` was not understood, where one of the commands of `at` should have come.
std::string NoSuchCommand(const CLI::App* at, const std::vector<std::string>& left) {
  const std::vector<std::string> names = CommandsOf(at);
  const std::string all = "there are " + Joined(names, ", ");
  if (left.empty()) return "which command? Here " + all;
  const std::string& word = left.front();
  if (word.starts_with('-')) {
    const std::string flag = word.substr(0, word.find('='));
    const auto nearest = Nearest(flag, FlagsOf(at));
    return "there is no " + flag + " here; " +
           (nearest ? "did you mean " + *nearest + "?" : "name a command first");
  }
  // As a verb without its noun.
  std::vector<std::string> meant;
  for (const CLI::App* noun : at->get_subcommands({})) {
    if (std::ranges::count(CommandsOf(noun), word) > 0) meant.push_back(PathOf(noun) + " " + word);
  }
  if (const auto nearest = Nearest(word, names); nearest && meant.empty()) meant = {*nearest};
  return "there is no command '" + word + "'; " +
         (meant.empty() ? all : "did you mean " + Joined(meant, ", or ") + "?");
}

// With the end of the line before it.
std::string FirstExampleOf(const CLI::App* command) {
  const std::string footer = command->get_footer();
  const size_t begin = footer.find('\n', footer.find("Examples:"));
  return begin == std::string::npos ? ""
                                    : footer.substr(begin, footer.find('\n', begin + 1) - begin);
}

bool IsSecretOption(const std::string& word) {
  const std::string name = word.substr(0, word.find('='));
  return name == "--password" || name == "--new-password" || name == "--token" ||
         name == "--source-password" || name == "--source-registry-password";
}

}  // namespace

void TakeDecimalNumbers(CLI::App& app) {
  for (CLI::Option* option : app.get_options()) {
    const std::string type = option->get_type_name();
    if (!type.starts_with("INT") && !type.starts_with("UINT")) continue;
    option->transform(CLI::Validator(
        [least = LeastOf(type)](std::string& text) { return MakeDecimal(text, least); }, ""));
    // The transform that is added last runs first.
    if (CountsSeconds(*option)) option->transform(CLI::Validator(MakeSeconds, ""));
  }
  for (CLI::App* each : app.get_subcommands([](CLI::App*) { return true; })) {
    TakeDecimalNumbers(*each);
  }
}

void TakePaths(CLI::App& app) {
  for (const char* name :
       {"--dir", "--output", "--tls-ca", "--tls-cert", "--tls-key", "--password-file",
        "--token-file", "--new-password-file", "--source-ca", "--source-password-file",
        "--source-token-file", "--source-config", "--source-cert", "--source-key",
        "--source-http-ca", "--source-registry-password-file"}) {
    CLI::Option* option = app.get_option_no_throw(name);
    if (option != nullptr) option->transform(CLI::Validator(MakePath, ""));
  }
  for (CLI::App* each : app.get_subcommands([](CLI::App*) { return true; })) TakePaths(*each);
}

std::string WordsOf(const CLI::ParseError& error, CLI::App* at) {
  const std::string words = error.what();
  const std::string unconverted = "Could not convert: ";
  if (words.starts_with(unconverted)) {
    return words.substr(unconverted.size()) + " is out of range";
  }
  if (const size_t choices = words.rfind(" not in {"); choices != std::string::npos) {
    const size_t first = words.find('{', choices) + 1;
    return words.substr(0, choices) + " is none of " +
           Joined(CLI::detail::split(words.substr(first, words.size() - first - 1), ','), ", ");
  }
  if (words.starts_with("--") && words.ends_with(" missing")) {
    return words.substr(0, words.find(':')) + " needs a value";
  }
  const size_t flag = words.find(" --");
  const bool is_unknown = error.get_exit_code() == static_cast<int>(CLI::ExitCodes::ExtrasError);
  if (!is_unknown || flag == std::string::npos) return words;
  const std::string typed = words.substr(flag + 1, words.find_first_of(" =", flag + 1) - flag - 1);
  auto nearest = Nearest(typed, FlagsOf(at));
  if (nearest == typed) return typed + " belongs after the command: " + PathOf(at) + " " + typed;
  return "there is no " + typed + " here" + (nearest ? "; did you mean " + *nearest + "?" : "");
}

std::string MistakeOf(const CLI::ParseError& error, CLI::App& app) {
  CLI::App* at = &app;
  while (!at->get_subcommands().empty()) at = at->get_subcommands().front();
  const bool lacks_command = !CommandsOf(at).empty() && error.get_name() == "RequiredError";
  const std::vector<std::string> left = app.remaining(/*recurse=*/true);
  if (const auto secret = std::ranges::find_if(left, IsSecretOption); secret != left.end()) {
    return "a secret is never an argument, where other users of the machine could see it: use " +
           secret->substr(0, secret->find('=')) + "-file FILE\nSee: " + PathOf(at) + " --help";
  }
  // An option of ours in the wrong place is not Kafka's, though it may have the same name.
  std::vector<std::string> unknown = left;
  std::erase_if(unknown, [ours = FlagsOf(at)](const std::string& word) {
    return std::ranges::count(ours, word.substr(0, word.find('='))) > 0;
  });
  std::vector<std::string> lines = HintsForKafkaNames(PathOf(at), unknown);
  if (lacks_command && (lines.empty() || HintsForKafkaNames(PathOf(at), {left.front()}).empty())) {
    lines.insert(lines.begin(), NoSuchCommand(at, left));
  }
  if (lines.empty()) lines.push_back(WordsOf(error, at));
  return Joined(lines, "\n") + "\nSee: " + PathOf(at) + " --help";
}

std::vector<std::string> WordsToParse(std::vector<std::string> typed) {
  if (!typed.empty() && typed.front() == "help") {
    typed.erase(typed.begin());
    typed.emplace_back("--help");
  }
  // The parser would take the next word for the value of --name=.
  for (auto word = typed.begin(); word != typed.end() && *word != "--"; ++word) {
    if (!word->starts_with("--") || word->find('=') != word->size() - 1) continue;
    word->pop_back();
    word = typed.emplace(word + 1);
  }
  std::ranges::reverse(typed);
  return typed;
}

void GatherExamples(CLI::App& app) {
  for (CLI::App* noun : app.get_subcommands({})) {
    if (CommandsOf(noun).empty()) continue;
    GatherExamples(*noun);
    // The parser hands a footer down to who has none.
    if (noun->get_footer() != app.get_footer()) continue;
    std::string examples = "Examples:";
    for (const CLI::App* verb : noun->get_subcommands({})) examples += FirstExampleOf(verb);
    noun->footer(examples);
  }
}

}  // namespace weir::cli

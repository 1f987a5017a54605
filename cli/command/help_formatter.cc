// SPDX-License-Identifier: Apache-2.0
#include "cli/command/help_formatter.h"

#include <algorithm>
#include <set>
#include <vector>

#include "common/base/strings.h"

namespace weir::cli {
namespace {

std::string TextBetween(const std::string& text, const std::string& open, char close) {
  const size_t found = text.find(open);
  if (found == std::string::npos) return "";
  const size_t first = found + open.size();
  return text.substr(first, text.find(close, first) - first);
}

std::string OptionNames(const std::set<CLI::Option*>& options) {
  std::vector<std::string> names;
  for (const CLI::Option* each : options) names.push_back(each->get_name());
  std::ranges::sort(names);
  return Joined(names, ", ");
}

}  // namespace

std::string HelpFormatter::make_option_opts(const CLI::Option* option) const {
  const std::string more = option->get_expected_max() > 1 ? " ..." : "";
  if (option->get_positional() || option->get_expected_max() == 0) return more;
  const std::string type = option->get_type_name();
  if (type.starts_with('[')) return " " + type;
  std::string word = TextBetween(type, "{", '}');
  std::ranges::replace(word, ',', '|');
  if (word.empty()) word = type.substr(0, type.find(':'));
  if (word == "INT" || word == "UINT" || word == "FLOAT") word = "NUMBER";
  return " " + word + more;
}

std::string HelpFormatter::make_option_desc(const CLI::Option* option) const {
  std::vector<std::string> notes;
  const std::string type = option->get_type_name();
  if (option->get_required() && !option->get_positional()) notes.emplace_back("required");
  if (option->get_positional() && type.contains('{'))
    notes.push_back("one of " + TextBetween(type, "{", '}'));
  if (type.contains(" in ["))
    notes.push_back(TextBetween(type, " in [", ' ') + " to " + TextBetween(type, " - ", ']'));
  if (!option->get_default_str().empty() && option->get_expected_max() > 0)
    notes.push_back("default: " + option->get_default_str());
  if (!option->get_needs().empty()) notes.push_back("needs " + OptionNames(option->get_needs()));
  if (!option->get_excludes().empty())
    notes.push_back("not with " + OptionNames(option->get_excludes()));
  return option->get_description() + (notes.empty() ? "" : " (" + Joined(notes, "; ") + ")");
}

}  // namespace weir::cli

// SPDX-License-Identifier: Apache-2.0
#include "common/flags/assignments.h"

#include <algorithm>
#include <utility>

#include "common/base/strings.h"
#include "common/flags/kafka_properties.h"
#include "common/text/nearest.h"

namespace weir::flags {
namespace {

constexpr std::string_view kPrefix = "WEIR_";

// Of --kafka-listen, WEIR_KAFKA_LISTEN and kafka.listen alike.
std::string FlagOf(std::string_view typed) {
  typed = TrimmedLeft(typed, "-");
  if (typed.starts_with(kPrefix)) typed.remove_prefix(kPrefix.size());
  std::string flag = LowerCase(typed);
  std::ranges::replace_if(flag, [](char c) { return c == '-' || c == '.'; }, '_');
  return flag;
}

std::string_view TakeLine(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(line.size());
  if (text.starts_with('\n')) text.remove_prefix(1);
  return line;
}

// Nothing where a quote is not closed, or more than a comment follows it.
std::optional<std::string> ValueIn(std::string_view text) {
  const std::string_view value = Trimmed(text);
  if (!value.starts_with('"') && !value.starts_with('\'')) {
    return std::string(Trimmed(text.substr(0, std::min(text.find(" #"), text.find("\t#")))));
  }
  const size_t end = value.find(value.front(), 1);
  if (end == std::string_view::npos) return std::nullopt;
  const std::string_view rest = Trimmed(value.substr(end + 1));
  if (!rest.empty() && !rest.starts_with('#')) return std::nullopt;
  return std::string(value.substr(1, end - 1));
}

Result<Assignment> ParseLine(std::string_view line, const std::string& place, const Names& known) {
  auto invalid = [&](const std::string& why) {
    return Fail(Error::Kind::kInvalid, place + ": " + why);
  };
  const std::string_view typed = line.substr(0, line.find_first_of("=: \t"));
  const std::string flag = FlagOf(typed);
  if (std::ranges::count(known, flag) == 0) return invalid(NoSuchFlag(typed, known));
  std::string_view rest = Trimmed(line.substr(typed.size()));
  if (rest.empty() || rest.starts_with('#')) return Assignment{flag, std::nullopt, place};
  // The colon of "kafka_listen :9092" belongs to the value.
  if (rest.starts_with('=') || rest.starts_with(": ") || line[typed.size()] == ':')
    rest.remove_prefix(1);
  auto value = ValueIn(rest);
  if (!value) return invalid("quotes go around the whole value: " + flag + "=\"...\"");
  return Assignment{flag, std::move(value), place};
}

bool Misspells(const std::string& typed, const std::string& flag) {
  return EditDistance(typed, flag) <= std::max<size_t>(1, flag.size() / 3) ||
         std::ranges::is_permutation(typed, flag);
}

// What Kubernetes sets for each Service: NAME_SERVICE_HOST, NAME_PORT=tcp://..., NAME_PORT_80_TCP.
bool IsServiceLink(std::string_view name, std::string_view value) {
  if (name.contains("_SERVICE_HOST") || name.contains("_SERVICE_PORT")) return true;
  if (name.ends_with("_PORT") && value.contains("://")) return true;
  return name.contains("_PORT_") &&
         (name.contains("_TCP") || name.contains("_UDP") || name.contains("_SCTP"));
}

bool IsOfOthers(std::string_view name, std::string_view value) {
  return name == "WEIR_BOOTSTRAP" || name == "WEIR_PROFILE" || name.starts_with("WEIR_CLI_") ||
         IsServiceLink(name, value);
}

// `flag`, written the way that `typed` was.
std::string SpeltLike(std::string_view typed, const std::string& flag) {
  if (typed.starts_with(kPrefix)) return VariableOf(flag);
  return typed.starts_with('-') ? "--" + flag : flag;
}

}  // namespace

std::optional<std::string> KafkaHint(std::string_view typed, const Names& known) {
  const std::string property = FlagOf(typed);
  if (const auto flag = FlagForKafkaProperty(property, known)) {
    return "that is Kafka's name, and here it is " + SpeltLike(typed, *flag);
  }
  if (property == "process_roles")
    return "the program is the role: weir-storage or weir-controller";
  if (IsClusterSetting(property))
    return "settings of the cluster are changed with: weir config set";
  return std::nullopt;
}

std::string NoSuchFlag(std::string_view typed, const Names& known) {
  const auto meant = Nearest(FlagOf(typed), known);
  const std::string dashes = typed.starts_with('-') ? "--" : "";
  return "'" + std::string(typed.substr(0, 60)) + "' is no flag; " +
         KafkaHint(typed, known)
             .value_or(meant ? "did you mean " + dashes + *meant + "?" : "--help lists them");
}

std::string VariableOf(std::string_view flag) { return std::string(kPrefix) + UpperCase(flag); }

Result<std::vector<Assignment>> ParseFile(const std::string& path, std::string_view text,
                                          const Names& known) {
  std::vector<Assignment> all;
  for (int number = 1; !text.empty(); ++number) {
    const std::string_view line = Trimmed(TakeLine(text));
    if (line.empty() || line.starts_with('#') || line == "---") continue;
    auto said = ParseLine(line, path + ", line " + std::to_string(number), known);
    if (!said) return std::unexpected(said.error());
    all.push_back(std::move(*said));
  }
  return all;
}

Result<FromEnvironment> ParseEnvironment(const Names& variables, const Names& known) {
  FromEnvironment found;
  for (const std::string& variable : variables) {
    if (!variable.starts_with(kPrefix) || !variable.contains('=')) continue;
    const std::string name = variable.substr(0, variable.find('='));
    const std::string value = variable.substr(name.size() + 1);
    const std::string flag = FlagOf(name);
    const std::string& nearest = *std::ranges::min_element(
        known, {}, [&](const std::string& each) { return EditDistance(flag, each); });
    if (flag == nearest) {
      found.assignments.push_back({flag, value, name});
    } else if (IsOfOthers(name, value)) {
      continue;
    } else if (Misspells(flag, nearest)) {
      return Fail(Error::Kind::kInvalid,
                  name + " in the environment is no flag; " +
                      KafkaHint(name, known).value_or("did you mean " + VariableOf(nearest) + "?"));
    } else {
      found.ignored.push_back(name);
    }
  }
  return found;
}

}  // namespace weir::flags

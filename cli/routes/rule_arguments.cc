// SPDX-License-Identifier: Apache-2.0
#include "cli/routes/rule_arguments.h"

#include <google/protobuf/stubs/common.h>

#include <string_view>

#include "cli/output/listing.h"
#include "common/input/bounded_read.h"
#include "common/input/json_size.h"

namespace weir::cli {
namespace {

Result<void> AddRule(const std::string& target, const std::string& argument, RouteRules& rules) {
  const Result<std::string> pattern = argument.starts_with('@')
                                          ? input::ReadFile(argument.substr(1), input::kRules)
                                          : Result<std::string>(argument);
  if (!pattern) return std::unexpected(pattern.error());
  if (!google::protobuf::internal::IsStructurallyValidUTF8(target + *pattern)) {
    return Fail(Error::Kind::kInvalid,
                "rule " + std::to_string(rules.size() + 1) + " must be encoded in UTF-8");
  }
  weir::admin::v1::RouteRule& rule = *rules.Add();
  rule.set_target(target);
  rule.set_pattern(*pattern);
  return {};
}

Result<Json> ReadJsonFile(const std::string& path) {
  const auto text = input::ReadFile(path, input::kRules);
  if (!text) return std::unexpected(text.error());
  if (const auto size = input::CheckJsonSize(*text, input::kRuleJson); !size) {
    return Fail(Error::Kind::kInvalid, path + " " + size.error().message);
  }
  try {
    return Json::parse(*text);
  } catch (const Json::exception& error) {
    // The message starts with "[json.exception...] ".
    const std::string message = error.what();
    return Fail(Error::Kind::kInvalid, path + ": " + message.substr(message.find(' ') + 1));
  }
}

Result<void> AddRulesOfFile(const std::string& path, RouteRules& rules) {
  constexpr char kForm[] = R"({"target": "TOPIC", "pattern": {...}})";
  const auto json = ReadJsonFile(path);
  if (!json) return std::unexpected(json.error());
  if (!json->is_array()) {
    return Fail(Error::Kind::kInvalid, path + " must hold a list of rules: [" + kForm + ", ...]");
  }
  for (size_t i = 0; i < json->size(); ++i) {
    const Json& each = (*json)[i];
    if (!each.contains("pattern") || !each.contains("target") || !each["target"].is_string()) {
      return Fail(Error::Kind::kInvalid,
                  path + ": rule " + std::to_string(i + 1) + " must have the form " + kForm);
    }
    const Json& pattern = each["pattern"];
    weir::admin::v1::RouteRule& rule = *rules.Add();
    rule.set_target(each["target"].get<std::string>());
    rule.set_pattern(pattern.is_string() ? pattern.get<std::string>() : pattern.dump());
  }
  return {};
}

}  // namespace

Result<RouteRules> ReadRules(const RuleArguments& arguments) {
  RouteRules rules;
  for (const std::string& rule : arguments.rules) {
    const size_t equals = rule.find_first_of("={");
    if (equals == std::string::npos || rule[equals] != '=') {
      return Fail(
          Error::Kind::kInvalid,
          R"(--rule takes TARGET=PATTERN, as in refunds='{"value": {"type": ["refund"]}}')");
    }
    const auto added = AddRule(rule.substr(0, equals), rule.substr(equals + 1), rules);
    if (!added) return std::unexpected(added.error());
  }
  for (const std::string& pattern : arguments.patterns) {
    RETURN_IF_ERROR(AddRule("", pattern, rules));
  }
  if (arguments.file.empty()) return rules;
  const auto added = AddRulesOfFile(arguments.file, rules);
  if (!added) return std::unexpected(added.error());
  return rules;
}

}  // namespace weir::cli

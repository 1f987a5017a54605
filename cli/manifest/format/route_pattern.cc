// SPDX-License-Identifier: Apache-2.0
#include "cli/manifest/format/route_pattern.h"

#include <cmath>
#include <cstdlib>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "common/flags/values.h"
#include "common/input/json_size.h"

namespace weir::cli::manifest {
namespace {

Json Sorted(const Json& value) {
  if (value.is_number_float()) {
    const double number = value.get<double>();
    const bool is_whole = number == std::floor(number) && std::abs(number) < 9e15;
    return is_whole ? Json(static_cast<int64_t>(number)) : value;
  }
  if (!value.is_structured()) return value;
  Json sorted = value.is_array() ? Json::array() : Json::object();
  if (value.is_array()) {
    for (const Json& each : value) sorted.push_back(Sorted(each));
    return sorted;
  }
  std::map<std::string, const Json*> members;
  for (auto at = value.begin(); at != value.end(); ++at) members[at.key()] = &at.value();
  for (const auto& [key, member] : members) sorted[key] = Sorted(*member);
  return sorted;
}

bool LooksLikeNumber(const std::string& text) {
  char* end = nullptr;
  static_cast<void>(std::strtod(text.c_str(), &end));
  return *end == '\0' && text.find_first_of("0123456789") != std::string::npos;
}

Result<Json> JsonOfScalar(const YamlNode& node) {
  const std::string& text = node.text;
  if (!node.is_plain) return Json(text);
  if (text == "true" || text == "True" || text == "TRUE") return Json(true);
  if (text == "false" || text == "False" || text == "FALSE") return Json(false);
  if (!LooksLikeNumber(text)) return Json(text);
  if (Json::accept(text)) return Json::parse(text);
  return Invalid(flags::Printable(text) +
                 " could be text or a number: put it in quotes, or write it as in JSON");
}

Result<Json> JsonOfNode(const YamlNode& node) {
  if (node.shape == YamlNode::Shape::kNull) return Json();
  if (node.shape == YamlNode::Shape::kScalar) return JsonOfScalar(node);
  const bool is_list = node.shape == YamlNode::Shape::kList;
  Json json = is_list ? Json::array() : Json::object();
  for (const YamlNode& child : node.children) {
    auto value = JsonOfNode(child);
    if (!value) return value;
    (is_list ? json.emplace_back() : json[child.key]) = *std::move(value);
  }
  return json;
}

}  // namespace

Result<Json> NormalPattern(std::string_view json) {
  if (const auto size = input::CheckJsonSize(json, input::kRuleJson); !size) {
    return Invalid("the pattern " + size.error().message);
  }
  std::map<int, std::set<std::string>> names;
  std::optional<std::string> repeated;
  const auto inspect = [&](int depth, Json::parse_event_t event, const Json& value) {
    if (event == Json::parse_event_t::object_start) names[depth + 1].clear();
    if (event == Json::parse_event_t::key && !names[depth].insert(TextOf(value)).second)
      repeated = TextOf(value);
    return true;
  };
  const Json parsed = Json::parse(std::string(json), inspect, /*allow_exceptions=*/false);
  if (repeated)
    return Invalid("the pattern has the name " + flags::Printable(*repeated) +
                   " twice: put its values into one list");
  if (parsed.is_object()) return Sorted(parsed);
  return Invalid(R"(a pattern is a map, or a JSON object such as {"value": {"type": ["order"]}})");
}

Result<Json> NormalPattern(const YamlNode& node) {
  if (node.shape != YamlNode::Shape::kMap) return NormalPattern(std::string_view(node.text));
  auto json = JsonOfNode(node);
  if (!json) return json;
  return Sorted(*json);
}

Value RuleOf(const std::string& target, const Json& pattern, int line) {
  Value rule{.shown = Json::object(), .line = line};
  rule.shown["target"] = target;
  rule.shown["pattern"] = pattern;
  return rule;
}

}  // namespace weir::cli::manifest

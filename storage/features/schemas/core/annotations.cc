// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/core/annotations.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/schema/schema_json.h"

namespace weir::registry {
namespace {

using schema::Json;

// Clients differ in whether they send what is not set. An empty string or a false is a value.
Json Pruned(const Json& json) {
  if (!json.is_structured()) return json;
  if (json.is_array()) {
    Json elements = Json::array();
    for (const Json& element : json) elements.push_back(Pruned(element));
    return elements;
  }
  std::vector<std::pair<std::string, Json>> members;
  for (const auto& [name, value] : json.items()) {
    Json pruned = Pruned(value);
    if (!pruned.empty()) members.emplace_back(name, std::move(pruned));
  }
  std::ranges::sort(members, {}, &std::pair<std::string, Json>::first);
  Json object = Json::object();
  for (auto& [name, value] : members) object[name] = std::move(value);
  return object;
}

std::string Printed(const Json& json) {
  const Json pruned = Pruned(json);
  return pruned.empty() ? "" : pruned.dump();
}

Json ObjectOf(std::string_view canonical) {
  Json json = schema::ParseJson(canonical).value_or(Json());
  return json.is_object() ? json : Json::object();
}

// A rule is known by its name, and anything else by its value.
const Json& IdentityOfElement(const Json& element) {
  return element.contains("name") ? element["name"] : element;
}

void MergeInto(Json& below, const Json& above) {
  if (below.is_object() && above.is_object()) {
    for (const auto& [name, value] : above.items()) MergeInto(below[name], value);
  } else if (below.is_array() && above.is_array()) {
    for (const Json& element : above) {
      const auto same = std::find_if(below.begin(), below.end(), [&](const Json& each) {
        return IdentityOfElement(each) == IdentityOfElement(element);
      });
      if (same != below.end()) below.erase(same);
      below.push_back(element);
    }
  } else {
    below = above;
  }
}

bool AreRules(const Json& rules) {
  return rules.is_array() && std::all_of(rules.begin(), rules.end(), [](const Json& rule) {
           return rule.contains("name") && rule["name"].is_string();
         });
}

// Clients fail on a stored annotation of the wrong shape, which they cannot then correct.
std::optional<std::string> ShapeError(Annotation kind, const Json& object) {
  for (const auto& [name, value] : object.items()) {
    if (value.is_null()) continue;
    if (kind == Annotation::kRuleSet && name.ends_with("Rules") && !AreRules(value)) {
      return Quoted(name) + " must be an array of rules, each with a name";
    }
    if (kind == Annotation::kRuleSet) continue;
    if ((name == "properties" || name == "tags") && !value.is_object()) {
      return Quoted(name) + " must be an object";
    }
    if (name == "sensitive" && !value.is_array()) return "'sensitive' must be an array";
  }
  return std::nullopt;
}

}  // namespace

Outcome<std::string> CanonicalAnnotation(Annotation kind, std::string_view json) {
  if (json.empty()) return "";
  const bool is_metadata = kind == Annotation::kMetadata;
  const std::string what = is_metadata ? "the metadata" : "the rule set";
  if (json.size() > kAnnotationBytesMax) {
    return Reject(Code::kTooLarge,
                  what + " may have at most " + std::to_string(kAnnotationBytesMax) + " bytes");
  }
  const Code code = is_metadata ? Code::kInvalidSchema : Code::kInvalidRuleSet;
  const auto parsed = schema::ParseJson(json);
  if (!parsed) return Reject(code, what + ": " + parsed.error().ToString());
  if (parsed->is_null()) return "";
  if (!parsed->is_object()) return Reject(code, what + " must be a JSON object");
  if (const auto error = ShapeError(kind, *parsed)) return Reject(code, what + ": " + *error);
  return Printed(*parsed);
}

std::string Merged(std::string_view below, std::string_view above) {
  if (below.empty() || above.empty()) return std::string(below.empty() ? above : below);
  Json merged = ObjectOf(below);
  MergeInto(merged, ObjectOf(above));
  return Printed(merged);
}

std::optional<std::string> PropertyOf(std::string_view metadata, const std::string& name) {
  if (metadata.empty()) return std::nullopt;
  const Json json = ObjectOf(metadata);
  if (!json.contains("properties") || !json["properties"].contains(name)) return std::nullopt;
  const Json& value = json["properties"][name];
  return value.is_string() ? value.get<std::string>() : value.dump();
}

std::string WithProperty(std::string_view metadata, const std::string& name,
                         const std::optional<std::string>& value) {
  Json json = ObjectOf(metadata);
  json["properties"][name] = value ? Json(*value) : Json();
  return Printed(json);
}

}  // namespace weir::registry

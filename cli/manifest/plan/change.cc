// SPDX-License-Identifier: Apache-2.0
#include "cli/manifest/plan/change.h"

#include <array>
#include <string_view>

namespace weir::cli::manifest {
namespace {

// The key of a member or an ACL repeats its value.
std::string LabelOf(const Change& change, const Difference& difference) {
  if (change.id.kind == Kind::kRole) return "member";
  if (change.id.kind == Kind::kAcl) return difference.key.substr(0, difference.key.find(' '));
  return difference.key;
}

std::string LineOf(const Change& change, const Difference& difference, const Terminal& terminal) {
  const std::string label = LabelOf(change, difference) + ": ";
  if (difference.before.is_null()) {
    return terminal.Painted(Colour::kGreen, "+ " + label + Legible(difference.after));
  }
  if (difference.after.is_null()) {
    return terminal.Painted(Colour::kRed, "- " + label + Legible(difference.before));
  }
  return terminal.Painted(Colour::kYellow, "~ " + label + Legible(difference.before) + " -> " +
                                               Legible(difference.after));
}

Json JsonOfChange(const Change& change) {
  constexpr std::array<const char*, 3> kActions = {"create", "update", "delete"};
  const bool has_place = !change.place.file.empty();
  Json json;
  json["action"] = kActions.at(std::to_underlying(change.action));
  json["kind"] = WordFor(change.id.kind);
  json["name"] = change.id.name;
  json["file"] = has_place ? Json(change.place.file) : Json();
  json["line"] = has_place ? Json(change.place.line) : Json();
  json["status"] = WordFor(change.status);
  json["error"] = change.error.empty() ? Json() : Json(change.error);
  json["differences"] = Json::array();
  for (const Difference& difference : change.differences) {
    Json& each = json["differences"].emplace_back();
    each["key"] = LabelOf(change, difference);
    each["old"] = difference.before;
    each["new"] = difference.after;
  }
  json["destroys"] = change.losses;
  json["affects"] = change.dependents;
  return json;
}

}  // namespace

Place PlaceOfRefusal(const Change& change, const std::string& reason, const std::string& message) {
  std::string text = message;
  if (reason == "INVALID_PARTITIONS") text = "partitions";
  if (reason == "INVALID_REPLICATION_FACTOR") text = "replicas";
  if (text.contains("invalid records")) text = "invalid-target";
  // Of several keys, a message names the offending one first. "rule 12" also contains "rule 1".
  const Difference* named = nullptr;
  size_t first = std::string::npos;
  for (const Difference& each : change.differences) {
    const size_t at = text.find(each.key);
    if (at == std::string::npos || each.line == 0) continue;
    if (named == nullptr || at < first || (at == first && each.key.size() > named->key.size())) {
      named = &each;
      first = at;
    }
  }
  return named == nullptr ? change.place : change.place.At(named->line);
}

std::string HeadingOf(const Change& change) {
  constexpr std::array<const char*, 3> kSigns = {"+ ", "~ ", "- "};
  return kSigns.at(std::to_underlying(change.action)) + change.id.ToString();
}

std::string TextOfChanges(const Changes& changes, const Terminal& terminal) {
  std::string text;
  for (const Change& change : changes) {
    text += terminal.Painted(Colour::kBold, HeadingOf(change)) + '\n';
    for (const Difference& each : change.differences) {
      text += "    " + LineOf(change, each, terminal) + '\n';
    }
    for (const std::string& loss : change.losses) {
      text += "    " + terminal.Painted(Colour::kRed, "! " + loss) + '\n';
    }
    for (const std::string& dependent : change.dependents) text += "    ! " + dependent + '\n';
  }
  return text;
}

std::string WordFor(Status status) {
  constexpr std::array<const char*, 5> kWords = {"PENDING", "POSSIBLE", "OK", "FAILED", "UNKNOWN"};
  return kWords.at(std::to_underlying(status));
}

Json JsonOfChanges(const Changes& changes) {
  Json list = Json::array();
  for (const Change& change : changes) list.push_back(JsonOfChange(change));
  return list;
}

}  // namespace weir::cli::manifest

// SPDX-License-Identifier: Apache-2.0
#include "cli/manifest/format/object.h"

#include <algorithm>
#include <cctype>

#include "cli/words/acl_words.h"
#include "common/base/excerpt.h"
#include "common/base/strings.h"
#include "common/flags/values.h"
#include "common/text/nearest.h"

namespace weir::cli::manifest {
namespace {

constexpr size_t kQuotedBytesMax = 100;

}  // namespace

std::string WordFor(Kind kind) { return std::string(kKindWords.at(std::to_underlying(kind))); }

Result<Kind> ParseKind(std::string_view word) {
  const std::string lower = LowerCase(Excerpt(word, kQuotedBytesMax));
  const auto* found = std::ranges::find(kKindWords, lower);
  if (found != kKindWords.end()) return static_cast<Kind>(found - kKindWords.begin());
  return Invalid("there is no kind " + flags::Printable(lower) + "; " +
                 Suggestion(lower, {kKindWords.begin(), kKindWords.end()}));
}

bool HasSettings(Kind kind) {
  using enum Kind;
  return kind == kCluster || kind == kTopic || kind == kQueue || kind == kGroup;
}

std::string Diagnostic::ToString() const {
  return place.file.empty() ? message : place.ToString() + ": " + message;
}

std::string Id::ToString() const {
  return kind == Kind::kCluster ? WordFor(kind) : WordFor(kind) + " " + Legible(name);
}

Json Object::Field(const std::string& key) const {
  const auto found = fields.find(key);
  return found == fields.end() ? Json() : found->second.shown;
}

std::string Object::Text(const std::string& key) const {
  return fields.contains(key) ? TextOf(Field(key)) : "";
}

Place Object::PlaceOf(const std::string& field) const {
  const auto found = fields.find(field);
  return found == fields.end() ? place : place.At(found->second.line);
}

void Object::AddAcl(const security::Acl& acl, int line) {
  const std::string resource =
      WordOf(ResourcePattern{acl.resource_type, acl.pattern_type, acl.resource_name});
  const std::string from = acl.host == security::kWildcard ? "" : " from " + acl.host;
  const std::string rule = WordOf(acl.operation) + from + " on " + resource;
  const std::string key = WordOf(acl.permission) + " " + rule;
  entries.try_emplace(key, Value{.shown = rule, .line = line});
  acls.try_emplace(key, acl);
}

bool Selector::Matches(const Id& other) const {
  return other.kind == id.kind && (is_prefix ? other.name.starts_with(id.name) : other == id);
}

std::string Selector::ToString() const {
  if (id.name.empty()) return WordFor(id.kind);
  return WordFor(id.kind) + ":" + Legible(id.name) + (is_prefix ? "*" : "");
}

Result<Selector> ParseSelector(std::string_view text) {
  const size_t colon = text.find(':');
  const auto kind = ParseKind(text.substr(0, colon));
  if (!kind) return std::unexpected(kind.error());
  if (colon == std::string_view::npos) return Selector{{*kind, ""}};
  std::string name(text.substr(colon + 1));
  // An unset shell variable must not select everything.
  if (name.empty() || *kind == Kind::kCluster) {
    return Invalid(flags::Printable(text) + " selects nothing: write " + WordFor(*kind) +
                   (*kind == Kind::kCluster ? "" : ", with :NAME or :PREFIX* for some of them"));
  }
  const bool is_escaped = name.ends_with("\\*");
  const bool is_prefix = !is_escaped && name.ends_with('*');
  if (is_escaped) name.erase(name.size() - 2, 1);
  if (is_prefix) name.pop_back();
  if (*kind == Kind::kAcl && !name.empty()) name = ParsePrincipal(name).value_or(name);
  return Selector{{*kind, name}, is_prefix};
}

bool AnyMatches(const std::vector<Selector>& selectors, const Id& id) {
  return std::ranges::any_of(selectors, [&](const Selector& each) { return each.Matches(id); });
}

std::string Legible(const Json& value) {
  if (value.is_string()) {
    const std::string text = TextOf(value);
    const auto is_control = [](unsigned char c) { return std::iscntrl(c) != 0; };
    if (!text.empty() && std::ranges::none_of(text, is_control)) return text;
  }
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string Suggestion(std::string_view typed, const std::vector<std::string>& choices) {
  const auto nearest = Nearest(Excerpt(typed, kQuotedBytesMax), choices);
  return nearest ? "did you mean " + *nearest + "?" : "write one of " + Joined(choices, ", ");
}

}  // namespace weir::cli::manifest

// SPDX-License-Identifier: Apache-2.0
#include "common/security/admin/unusual_names.h"

#include <re2/re2.h>

#include "common/security/identity.h"

namespace weir::security {
namespace {

bool Finds(const RE2& pattern, std::string_view text) {
  return RE2::PartialMatch({text.data(), text.size()}, pattern);
}

// A certificate's subject has commas too, but never without an equals sign. A comma in one of its
// values has a backslash before it.
bool IsList(std::string_view name) {
  static const RE2 kSeparator(R"((^|[^\\])[,;])");
  static const RE2 kNextPrincipal(R"((?i)[,; ](user|group|role):)");
  return (!name.contains('=') && Finds(kSeparator, name)) || Finds(kNextPrincipal, name);
}

}  // namespace

NameMistake MistakeInName(std::string_view name) {
  static const RE2 kControl(R"(\p{Cc})");
  static const RE2 kOuterSpace(R"(^\p{Z}|\p{Z}$)");
  static const RE2 kQuoted(R"(^".*"$|^'.*'$)");
  if (Finds(kControl, name)) return "has a control character, such as a line end: remove it";
  if (Finds(kOuterSpace, name)) return "begins or ends with a space: remove it";
  if (Finds(kQuoted, name)) return "has quotes that would be part of the name: remove them";
  if (IsList(name)) return "looks like a list, but would be one name: give each name separately";
  return std::nullopt;
}

NameMistake MistakeInExactName(std::string_view name) {
  if (name.ends_with('*')) return "ends with a star, which is no wildcard here: give a whole name";
  return MistakeInName(name);
}

NameMistake MistakeInPrincipalName(std::string_view name) {
  static const RE2 kType("(?i)^(user|group|role):");
  static const RE2 kSpacedSubject(R"(^[A-Z]+ = |=.*[^\\], +[A-Za-z]+ ?=)");
  if (name.empty()) return "has no name";
  if (Finds(kType, name)) return "has a type that would be part of the name: remove it";
  if (Finds(kSpacedSubject, name)) {
    return "matches no certificate: write a subject without spaces between its parts, as in "
           "CN=alice,O=example";
  }
  return MistakeInExactName(name);
}

NameMistake MistakeInPrincipal(std::string_view principal) {
  if (principal == kEveryUser) return std::nullopt;
  for (const std::string_view prefix : {kUserPrefix, kGroupPrefix, kRolePrefix}) {
    if (!principal.starts_with(prefix)) continue;
    return MistakeInPrincipalName(principal.substr(prefix.size()));
  }
  return "matches nobody: write User:NAME, Group:NAME or Role:NAME, with the capital letter";
}

}  // namespace weir::security

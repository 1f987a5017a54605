// SPDX-License-Identifier: Apache-2.0
#include "common/security/sasl/principal_rules.h"

#include <re2/re2.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/strings.h"
#include "common/security/sasl/principal.h"

namespace weir::security {
namespace {

using Groups = std::vector<re2::StringPiece>;

// Debian 13's RE2 takes Abseil's string view, to which the standard one does not convert.
re2::StringPiece PieceOf(std::string_view text) { return {text.data(), text.size()}; }

std::unexpected<Error> InvalidRule(std::string_view rest, std::string_view syntax) {
  return Fail(Error::Kind::kInvalid, "no valid rule begins at " + QuotedForLog(rest) +
                                         ": write DEFAULT or " + std::string(syntax) +
                                         ", with commas between rules");
}

Result<void> CheckPattern(const RE2& pattern) {
  if (pattern.ok()) return {};
  return Fail(Error::Kind::kInvalid, QuotedForLog(pattern.pattern()) +
                                         " is not a regular expression of RE2: " + pattern.error());
}

bool IsDigitAt(std::string_view text, size_t at) {
  return at < text.size() && text[at] >= '0' && text[at] <= '9';
}

// As in Java: "$12" takes as many digits as name a group, and a backslash quotes what follows. As
// in Kafka, a reference to a group that does not exist is literal.
std::string Expand(std::string_view replacement, const Groups& groups) {
  std::string result;
  for (size_t at = 0; at < replacement.size();) {
    std::optional<size_t> group;
    size_t end = at + 1;
    for (; replacement[at] == '$' && IsDigitAt(replacement, end); ++end) {
      const size_t longer = group.value_or(0) * 10 + static_cast<size_t>(replacement[end] - '0');
      if (longer >= groups.size()) break;
      group = longer;
    }
    if (group) {
      result.append(groups[*group].begin(), groups[*group].end());
    } else {
      if (replacement[at] == '\\' && end < replacement.size()) ++end;
      result += replacement[end - 1];
    }
    at = end;
  }
  return result;
}

// Java's replaceFirst and replaceAll. RE2's own differ in the syntax of the replacement, and in
// empty matches.
std::string Substitute(std::string_view text, const RE2& pattern, std::string_view replacement,
                       bool is_global) {
  Groups groups(static_cast<size_t>(pattern.NumberOfCapturingGroups()) + 1);
  std::string result;
  size_t copied = 0;
  size_t from = 0;
  while (from <= text.size() && pattern.Match(PieceOf(text), from, text.size(), RE2::UNANCHORED,
                                              groups.data(), static_cast<int>(groups.size()))) {
    const auto begin = static_cast<size_t>(groups[0].data() - text.data());
    result += text.substr(copied, begin - copied);
    result += Expand(replacement, groups);
    copied = begin + groups[0].size();
    from = copied + (groups[0].empty() ? 1 : 0);
    if (!is_global) break;
  }
  result += text.substr(copied);
  return result;
}

// `letter` is "L", "U" or empty.
std::string InCase(std::string_view letter, std::string name) {
  if (letter.empty()) return name;
  return letter == "L" ? LowerCase(name) : UpperCase(name);
}

}  // namespace

struct CertificateRules::Rule {
  // Null for DEFAULT.
  std::unique_ptr<const RE2> pattern;
  std::string replacement;
  std::string letter_case;
};

Result<CertificateRules> CertificateRules::Parse(std::string_view text) {
  static const RE2 kRule(
      R"(\s*(?:(DEFAULT)|RULE:((?:\\.|[^\\/])*)/((?:\\.|[^\\/])*)/([LU]?))\s*(?:,\s*|$))");
  CertificateRules parsed;
  re2::StringPiece rest = PieceOf(text);
  while (!rest.empty() || parsed.rules_.empty()) {
    auto rule = std::make_shared<Rule>();
    std::string keyword;
    std::string pattern;
    if (!RE2::Consume(&rest, kRule, &keyword, &pattern, &rule->replacement, &rule->letter_case)) {
      return InvalidRule({rest.data(), rest.size()}, "RULE:pattern/replacement/[L|U]");
    }
    if (keyword.empty()) {
      rule->pattern = std::make_unique<RE2>(pattern, RE2::Quiet);
      RETURN_IF_ERROR(CheckPattern(*rule->pattern));
    }
    parsed.rules_.push_back(std::move(rule));
  }
  return parsed;
}

Answer<std::string> CertificateRules::PrincipalOf(std::string_view subject) const {
  for (const auto& rule : rules_) {
    if (!rule->pattern) return UserPrincipal(subject);
    if (!RE2::FullMatch(PieceOf(subject), *rule->pattern)) continue;
    return UserPrincipal(
        InCase(rule->letter_case, Substitute(subject, *rule->pattern, rule->replacement, true)));
  }
  return RejectLogin("no rule of --ssl_principal_mapping_rules applies to the subject " +
                     QuotedForLog(subject));
}

struct KerberosRules::Rule {
  // `parts` are the realm and the name's components.
  std::optional<std::string> Apply(const Groups& parts, std::string_view default_realm) const {
    if (components == 0) {
      if (std::string(parts[0]) != default_realm) return std::nullopt;
      return std::string(parts[1]);
    }
    if (parts.size() != components + 1) return std::nullopt;
    std::string name = Expand(format, parts);
    if (filter && !RE2::FullMatch(name, *filter)) return std::nullopt;
    if (pattern) name = Substitute(name, *pattern, replacement, is_global);
    return InCase(letter_case, std::move(name));
  }

  // Zero for DEFAULT.
  size_t components = 0;
  std::string format;
  // Either may be null.
  std::unique_ptr<const RE2> filter;
  std::unique_ptr<const RE2> pattern;
  std::string replacement;
  bool is_global = false;
  std::string letter_case;
};

Result<KerberosRules> KerberosRules::Parse(std::string_view text) {
  static const RE2 kRule(R"(\s*(?:DEFAULT|RULE:\[([1-9]):([^\]]*)\](?:\(([^)]+)\))?)"
                         R"((?:s/([^/]+)/([^/]*)/(g?))?/?([LU]?))\s*(?:,\s*|$))");
  KerberosRules parsed;
  re2::StringPiece rest = PieceOf(text);
  while (!rest.empty() || parsed.rules_.empty()) {
    auto rule = std::make_shared<Rule>();
    std::string components;
    std::string filter;
    std::string pattern;
    std::string global;
    if (!RE2::Consume(&rest, kRule, &components, &rule->format, &filter, &pattern,
                      &rule->replacement, &global, &rule->letter_case)) {
      return InvalidRule({rest.data(), rest.size()},
                         "RULE:[components:format](filter)s/pattern/replacement/[g][/L|/U]");
    }
    if (!components.empty()) rule->components = static_cast<size_t>(components[0] - '0');
    if (!filter.empty()) rule->filter = std::make_unique<RE2>(filter, RE2::Quiet);
    if (!pattern.empty()) rule->pattern = std::make_unique<RE2>(pattern, RE2::Quiet);
    rule->is_global = !global.empty();
    for (const RE2* each : {rule->filter.get(), rule->pattern.get()}) {
      if (each == nullptr) continue;
      RETURN_IF_ERROR(CheckPattern(*each));
    }
    parsed.rules_.push_back(std::move(rule));
  }
  return parsed;
}

Answer<std::string> KerberosRules::PrincipalOf(std::string_view kerberos_name,
                                               std::string_view default_realm) const {
  // A backslash would quote a separator, and let one name pass for another.
  static const RE2 kName(R"(([^/@\\]+)(?:/([^/@\\]+))?@([^/@\\]+))");
  Groups parts(3);
  if (!RE2::FullMatch(PieceOf(kerberos_name), kName, &parts[1], &parts[2], parts.data())) {
    return RejectLogin(QuotedForLog(kerberos_name) + " is not name@REALM or name/host@REALM");
  }
  if (parts[2].empty()) parts.pop_back();
  for (const auto& rule : rules_) {
    const auto name = rule->Apply(parts, default_realm);
    if (!name) continue;
    if (name->find_first_of("/@") == std::string::npos) return UserPrincipal(*name);
    return RejectLogin("--kerberos_principal_rules leaves a '/' or '@' in " + QuotedForLog(*name));
  }
  return RejectLogin("no rule of --kerberos_principal_rules applies to " +
                     QuotedForLog(kerberos_name));
}

}  // namespace weir::security

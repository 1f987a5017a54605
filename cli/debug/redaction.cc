// SPDX-License-Identifier: Apache-2.0
#include "cli/debug/redaction.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <sstream>
#include <string_view>

#include "common/base/strings.h"

namespace weir::cli {
namespace {

constexpr char kRedacted[] = "[redacted]";
constexpr size_t kNone = std::string::npos;

bool IsOfName(unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c == '.' || c == '-'; }

bool IsSecret(std::string name) {
  constexpr std::array<std::string_view, 13> kWords = {
      "passw",      "passphrase",    "secret",         "token",     "credential",
      "jaas",       "authorization", "apikey",         "accesskey", "privatekey",
      "accountkey", "storagekey",    "accesssignature"};
  std::erase_if(name, [](unsigned char c) { return std::isalnum(c) == 0; });
  name = LowerCase(name);
  return std::ranges::any_of(kWords, [&](std::string_view word) { return name.contains(word); });
}

void RedactLogins(std::string& line) {
  for (size_t at = line.find("://"); at != kNone; at = line.find("://", at)) {
    at += 3;
    const size_t login = line.substr(at, line.find_first_of(" \"", at) - at).rfind('@');
    if (login != kNone) line.replace(at, login, kRedacted);
  }
}

// A signed URL carries its secret there, under any name.
void RedactQueries(std::string& line) {
  for (size_t at = line.find("://"); at != kNone; at = line.find("://", at + 1)) {
    const size_t end = std::min(line.find_first_of(" \"", at), line.size());
    const size_t query = line.find('?', at);
    if (query < end) line.replace(query + 1, end - query - 1, kRedacted);
  }
}

// Each begins with the Base64 of {" and has three parts.
void RedactWebTokens(std::string& line) {
  for (size_t at = line.find("eyJ"); at != kNone; at = line.find("eyJ", at + 1)) {
    const auto begin = line.begin() + static_cast<ptrdiff_t>(at);
    const auto end = std::find_if_not(begin, line.end(), IsOfName);
    if (std::count(begin, end, '.') >= 2) line.replace(begin, end, kRedacted);
  }
}

// The mode of --authorization, which support needs to know, and not the header of that name.
bool IsAuthorizationMode(const std::string& name, const Json& value) {
  return name == "authorization" && (value == "off" || value == "log" || value == "enforce");
}

// Where a value ends cannot be known: it may have blanks and quotes.
void RedactAssignment(std::string& line) {
  for (size_t at = line.find_first_of("=:", 1); at != kNone;
       at = line.find_first_of("=:", at + 1)) {
    const size_t end = line.find_last_not_of(" \"'\\", at - 1) + 1;
    size_t begin = end;
    while (begin > 0 && IsOfName(static_cast<unsigned char>(line[begin - 1]))) --begin;
    if (IsSecret(line.substr(begin, end - begin))) line.replace(at + 1, kNone, kRedacted);
  }
}

}  // namespace

std::string RedactedText(const std::string& text) {
  std::string redacted;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    RedactLogins(line);
    RedactQueries(line);
    RedactWebTokens(line);
    RedactAssignment(line);
    redacted += line + (lines.eof() ? "" : "\n");
  }
  return redacted;
}

Json Redacted(Json value) {
  if (value.is_string()) return RedactedText(value.get<std::string>());
  if (!value.is_structured()) return value;
  for (const auto& each : value.items()) {
    const bool is_secret = each.value().is_string() && IsSecret(each.key());
    each.value() = is_secret ? Json(kRedacted) : Redacted(std::move(each.value()));
  }
  for (const char* name : {"key", "name"}) {
    if (!value.contains(name) || !value.contains("value")) continue;
    const std::string named = TextOf(value[name]);
    if (IsSecret(named) && !IsAuthorizationMode(named, value["value"])) value["value"] = kRedacted;
  }
  return value;
}

}  // namespace weir::cli

// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/core/subject.h"

#include <algorithm>

#include "common/text/utf8.h"

namespace weir::registry {

SubjectParts PartsOf(std::string_view subject) {
  if (!subject.starts_with(":.")) return {.context = {}, .name = subject};
  const size_t end = std::min(subject.find(':', 1), subject.size());
  const std::string_view context = subject.substr(1, end - 1);
  return {.context = context == "." ? std::string_view() : context,
          .name = subject.substr(std::min(end + 1, subject.size())),
          .is_qualified = true};
}

std::string Canonical(std::string_view subject, std::string_view context) {
  const SubjectParts parts = PartsOf(subject);
  if (parts.is_qualified) context = parts.context;
  if (context.empty()) return std::string(parts.name);
  return ":" + std::string(context) + ":" + std::string(parts.name);
}

Outcome<std::string> CheckScope(std::string_view scope) {
  if (scope.size() > kSubjectBytesMax) {
    return Reject(Code::kInvalidSubject,
                  "a subject may have at most " + std::to_string(kSubjectBytesMax) + " bytes");
  }
  const auto is_control = [](unsigned char each) { return each < ' ' || each == 0x7f; };
  if (!IsUtf8(scope) || std::ranges::any_of(scope, is_control)) {
    return Reject(Code::kInvalidSubject, "a subject must be UTF-8 without control characters");
  }
  const std::string_view name = PartsOf(scope).name;
  if (name == "*" || name.starts_with(":.") || name.starts_with(":*:")) {
    return Reject(Code::kInvalidSubject,
                  Quoted(scope) + " is no subject: write NAME or :.CONTEXT:NAME");
  }
  return Canonical(scope);
}

Outcome<std::string> CheckSubject(std::string_view subject) {
  if (!PartsOf(subject).name.empty()) return CheckScope(subject);
  return Reject(Code::kInvalidSubject, "the subject has no name: give one such as orders-value");
}

std::optional<std::string_view> TopicOf(std::string_view subject) {
  const std::string_view name = PartsOf(subject).name;
  for (const std::string_view suffix : {"-key", "-value"}) {
    if (name.size() > suffix.size() && name.ends_with(suffix)) {
      return name.substr(0, name.size() - suffix.size());
    }
  }
  return std::nullopt;
}

}  // namespace weir::registry

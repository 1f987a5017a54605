// SPDX-License-Identifier: Apache-2.0
// The names of subjects. ":.CONTEXT:NAME" is in a context, and a bare name in the default one. A
// context is written with its dot, and the default one is empty. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "storage/features/schemas/core/rejection.h"

namespace weir::registry {

inline constexpr size_t kSubjectBytesMax = 1024;
// A subject with this suffix keeps the versions that a mirror has replaced.
inline constexpr std::string_view kReplacedSuffix = "~replaced";
// The scope of the settings that all contexts inherit.
inline constexpr std::string_view kGlobalScope = ":.__GLOBAL:";

// It borrows the text.
struct SubjectParts {
  std::string_view context;
  std::string_view name;
  // The text names its context, which may be the default one.
  bool is_qualified = false;
};

SubjectParts PartsOf(std::string_view subject);
// The one spelling under which a subject is stored. An unqualified one is put into `context`.
std::string Canonical(std::string_view subject, std::string_view context = {});

// These two return the canonical spelling.
Outcome<std::string> CheckSubject(std::string_view subject);
// A scope of settings is a subject, a context without a name, or empty for the registry.
Outcome<std::string> CheckScope(std::string_view scope);

// The topic of TOPIC-key or TOPIC-value, in any context.
std::optional<std::string_view> TopicOf(std::string_view subject);

}  // namespace weir::registry

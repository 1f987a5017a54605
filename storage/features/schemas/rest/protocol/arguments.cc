// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/rest/protocol/arguments.h"

#include <algorithm>
#include <utility>

#include "common/base/strings.h"
#include "storage/features/schemas/core/subject.h"
#include "storage/features/schemas/rest/protocol/request_body.h"
#include "storage/features/schemas/rest/protocol/scalars.h"

namespace weir::registry::rest {

Arguments::Arguments(std::span<const std::string_view> variables,
                     std::optional<std::string_view> context,
                     const http::QueryParameters& parameters, std::string_view body)
    : variables_(variables), parameters_(parameters), body_(body) {
  if (context) context_ = ScopeOfContext(*context);
}

// Clients write a context as "test", ".test" or ":.test:".
std::string Arguments::ScopeOfContext(std::string_view context) {
  std::string_view name = context;
  if (name.starts_with(':')) name.remove_prefix(1);
  if (name.starts_with('.')) name.remove_prefix(1);
  if (name.ends_with(':')) name.remove_suffix(1);
  if (context.empty() || name.contains(':')) {
    Fail(Code::kInvalidSubject, Quoted(context) + " is no context: write one such as .test");
  }
  return ":." + std::string(name) + ":";
}

std::string Arguments::InContext(std::string_view subject) const {
  return (PartsOf(subject).is_qualified ? "" : context_) + std::string(subject);
}

std::string Arguments::Subject() const {
  return InContext(variables_.empty() ? "" : variables_.front());
}

std::string Arguments::Context() { return ScopeOfContext(variables_.front()); }

int32_t Arguments::Version() {
  if (variables_.size() < 2) return 0;
  const std::string_view text = variables_[1];
  const int32_t version = LowerCase(text) == "latest" ? -1 : ParseInteger(text).value_or(0);
  if (version < 1 && version != -1) {
    Fail(Code::kInvalidVersion, "a version is 1 or more, or latest, not " + Quoted(text));
  }
  return version;
}

v1::GetSchemaRequest Arguments::SchemaById() {
  const int32_t id = ParseInteger(variables_.front()).value_or(-1);
  if (id < 0) {
    Fail(Code::kSchemaNotFound, "an id is a number, 0 or more, not " + Quoted(variables_.front()));
  }
  v1::GetSchemaRequest request;
  request.set_id(id);
  request.set_subject(InContext(Text("subject").value_or("")));
  request.set_serialized(IsSerialized());
  request.set_resolved(IsResolved());
  return request;
}

v1::GetSchemaRequest Arguments::SchemaByGuid() {
  if (variables_.front().empty()) Fail(Code::kSchemaNotFound, "the GUID is empty");
  v1::GetSchemaRequest request;
  request.set_guid(std::string(variables_.front()));
  request.set_subject(InContext(""));
  request.set_serialized(IsSerialized());
  request.set_resolved(IsResolved());
  return request;
}

std::optional<std::string_view> Arguments::Text(std::string_view name) const {
  for (const auto& [key, value] : parameters_) {
    if (key == name) return value;
  }
  return std::nullopt;
}

std::vector<std::string_view> Arguments::Texts(std::string_view name) const {
  std::vector<std::string_view> values;
  for (const auto& [key, value] : parameters_) {
    if (key == name) values.push_back(value);
  }
  return values;
}

bool Arguments::Flag(std::string_view name) {
  const std::string_view text = Text(name).value_or("");
  if (text.empty()) return false;
  const std::optional<bool> flag = ParseBoolean(text);
  if (!flag) Fail(Code::kBadRequest, Quoted(name) + " is true or false, not " + Quoted(text));
  return flag.value_or(false);
}

int32_t Arguments::Integer(std::string_view name) {
  const std::string_view text = Text(name).value_or("");
  if (text.empty()) return 0;
  const std::optional<int32_t> number = ParseInteger(text);
  if (!number) Fail(Code::kBadRequest, Quoted(name) + " is a 32-bit integer, not " + Quoted(text));
  return number.value_or(0);
}

v1::DeletedSchemas Arguments::Deleted() {
  if (Flag("deletedOnly")) return v1::DELETED_SCHEMAS_ONLY;
  return Flag("deleted") ? v1::DELETED_SCHEMAS_INCLUDED : v1::DELETED_SCHEMAS_UNSPECIFIED;
}

std::string Arguments::SubjectPrefix(std::string_view otherwise) const {
  constexpr std::string_view kEveryContext = ":*:";
  std::string_view prefix = Text("subjectPrefix").value_or(otherwise);
  if (!context_.empty() && prefix.starts_with(kEveryContext)) {
    prefix.remove_prefix(kEveryContext.size());
  }
  // An empty prefix means the default context here, but every context to the admin API.
  return prefix.empty() && context_.empty() ? ":.:" : InContext(prefix);
}

Window Arguments::OffsetAndLimit(size_t limit_max) {
  const int32_t offset = Integer("offset");
  const int32_t limit = Integer("limit");
  if (offset < 0) Fail(Code::kBadRequest, "'offset' must be 0 or more");
  return {.offset = static_cast<size_t>(std::max(offset, 0)),
          .limit = limit > 0 ? std::min(static_cast<size_t>(limit), limit_max) : limit_max};
}

template <class T>
T Arguments::ValueOf(Outcome<T> outcome) {
  if (outcome) return *std::move(outcome);
  Fail(outcome.error().code, std::move(outcome.error().message));
  return T();
}

v1::RegisterSchemaRequest Arguments::SchemaBody() { return ValueOf(ReadSchemaBody(body_)); }

v1::SchemaSettings Arguments::SettingsBody(SettingsPart part) {
  return ValueOf(ReadSettingsBody(body_, part));
}

void Arguments::Fail(Code code, std::string message) {
  if (!mistake_) mistake_ = Rejection{code, std::move(message)};
}

}  // namespace weir::registry::rest

// SPDX-License-Identifier: Apache-2.0
// The arguments of a request whose route is known: parts of its path, its parameters and its body.
// A wrong one reads as its default, and the first mistake is kept. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/http/url.h"
#include "storage/features/schemas/core/rejection.h"
#include "storage/features/schemas/rest/protocol/operation.h"

namespace weir::registry::rest {

class Arguments {
 public:
  // `variables` are the segments of the path that its route leaves open, and `context` is the one
  // after /contexts/. It borrows all four.
  Arguments(std::span<const std::string_view> variables, std::optional<std::string_view> context,
            const http::QueryParameters& parameters, std::string_view body);

  // The first variable, or nothing, in the path's context unless it names another.
  std::string Subject() const;
  // The first variable as a scope, such as ":.test:".
  std::string Context();
  // The second variable, or 0 if there is none.
  int32_t Version();
  // The first variable, and the parameters that say where to look for it.
  v1::GetSchemaRequest SchemaById();
  v1::GetSchemaRequest SchemaByGuid();

  // The first parameter of that name.
  std::optional<std::string_view> Text(std::string_view name) const;
  std::vector<std::string_view> Texts(std::string_view name) const;
  bool Flag(std::string_view name);
  bool IsSerialized() const { return Text("format") == "serialized"; }
  bool IsResolved() const { return Text("format") == "resolved"; }
  v1::DeletedSchemas Deleted();
  // The parameter subjectPrefix, or `otherwise`, as the admin API takes it.
  std::string SubjectPrefix(std::string_view otherwise) const;
  Window OffsetAndLimit(size_t limit_max = SIZE_MAX);

  v1::RegisterSchemaRequest SchemaBody();
  v1::SchemaSettings SettingsBody(SettingsPart part);

  void Fail(Code code, std::string message);
  const std::optional<Rejection>& mistake() const { return mistake_; }

 private:
  std::string ScopeOfContext(std::string_view context);
  std::string InContext(std::string_view subject) const;
  int32_t Integer(std::string_view name);
  template <class T>
  T ValueOf(Outcome<T> outcome);

  const std::span<const std::string_view> variables_;
  const http::QueryParameters& parameters_;
  const std::string_view body_;
  std::optional<Rejection> mistake_;
  // Such as ":.test:". It is empty if the path has no context.
  std::string context_;
};

}  // namespace weir::registry::rest

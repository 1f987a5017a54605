// SPDX-License-Identifier: Apache-2.0
// A caller's rights on subjects. The rights on TOPIC-key and TOPIC-value follow from those on the
// topic, unless an ACL on the subject denies them. One strand.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/access/authorization/access_control.h"
#include "common/host/task.h"
#include "common/security/authorizer.h"
#include "storage/features/schemas/core/rejection.h"
#include "storage/features/schemas/core/state.h"
#include "storage/features/schemas/replica/registry.h"

namespace weir::registry {

class SubjectAccess {
 public:
  // All three outlive it. Decisions are audited under `action`.
  SubjectAccess(const Registry& registry, const host::Caller& caller, std::string_view action)
      : registry_(registry), control_(*registry.core().access), caller_(caller), action_(action) {}

  Outcome<void> Authorize(security::Operation operation, const std::string& subject) const;
  Outcome<void> AuthorizeOnCluster(security::Operation operation) const;
  // A schema may be read by whoever may read a subject that has it or references it. A consumer
  // needs the references to decode a record. The tasks copy `state` before they wait.
  host::Task<Outcome<void>> AuthorizeSchema(const State& state, const SchemaKey& key) const;
  host::Task<Outcome<void>> AuthorizeVersion(const State& state, const VersionKey& key) const;

  // For a listing. It is not audited.
  bool Shows(security::Operation operation, const std::string& subject) const;
  // As AuthorizeSchema, for the schema that a record names. It is not audited either.
  host::Task<bool> ShowsSchema(const State& state, const SchemaKey& key) const;

 private:
  struct Need {
    security::Operation operation;
    security::Resource resource;
  };

  security::Decision Decide(const Need& need) const;
  // What decides: the right on the subject or on its topic. It borrows `subject`.
  Need NeedFor(security::Operation operation, std::string_view subject) const;
  Outcome<void> Authorize(const Need& need) const;
  // The first subject that may be read, among those that have `start` or reference it.
  host::Task<std::optional<std::string>> FindReadable(
      State state, std::variant<SchemaKey, VersionKey> start) const;

  const Registry& registry_;
  access::AccessControl& control_;
  const host::Caller& caller_;
  const std::string_view action_;
};

}  // namespace weir::registry

// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/admin/subject_access.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "storage/features/schemas/core/subject.h"

namespace weir::registry {

using security::Operation;
using security::Resource;

// A status travels in a header, whose size is limited.
constexpr size_t kHintBytesMax = 256;

security::Decision SubjectAccess::Decide(const Need& need) const {
  return control_.authorizer().Decide(
      {access::IdentityOf(caller_), access::HostOf(caller_), need.operation, need.resource});
}

SubjectAccess::Need SubjectAccess::NeedFor(Operation operation, std::string_view subject) const {
  using Basis = security::Decision::Basis;
  if (subject.ends_with(kReplacedSuffix)) subject.remove_suffix(kReplacedSuffix.size());
  const Need own{operation, Resource::Subject(subject)};
  const std::optional<std::string_view> topic = TopicOf(subject);
  if (!topic || !PartsOf(subject).context.empty()) return own;
  // A subject without any ACL is no more open than its topic.
  const Basis basis = Decide(own).basis;
  if (basis != Basis::kNoAllowAcl && basis != Basis::kNoAclFound) return own;
  // A producer looks its schema up.
  const Need writes{Operation::kWrite, Resource::Topic(*topic)};
  if (operation == Operation::kRead && Decide(writes).is_allowed()) return writes;
  return {operation, Resource::Topic(*topic)};
}

Outcome<void> SubjectAccess::Authorize(const Need& need) const {
  const Answer<void> allowed = control_.Authorize(caller_, action_, need.operation, need.resource);
  if (allowed) return {};
  const auto& [code, message] = allowed.error();
  if (code == ErrorCode::kBrokerNotAvailable) return Reject(Code::kStoreError, message);
  return std::unexpected(Rejection{
      .code = Code::kForbidden,
      .message = message,
      .hints = {{"principal", Excerpt(access::IdentityOf(caller_).principal, kHintBytesMax)},
                {"operation", std::string(NameOf(need.operation))},
                {"resource_type", std::string(NameOf(need.resource.type))},
                {"resource", Excerpt(need.resource.name, kHintBytesMax)}}});
}

Outcome<void> SubjectAccess::Authorize(Operation operation, const std::string& subject) const {
  return control_.is_enabled() ? Authorize(NeedFor(operation, subject)) : Outcome<void>();
}

Outcome<void> SubjectAccess::AuthorizeOnCluster(Operation operation) const {
  return Authorize(Need{operation, Resource::Cluster()});
}

std::optional<std::string> SubjectAccess::FindReadable(const State& state,
                                                       std::vector<VersionKey> versions) const {
  std::set<SchemaKey> seen;
  for (size_t i = 0; i < versions.size(); ++i) {
    if (Decide(NeedFor(Operation::kRead, versions[i].subject)).is_allowed()) {
      return versions[i].subject;
    }
    for (const SchemaKey& referrer : Linked(state.referrers, versions[i])) {
      if (!seen.insert(referrer).second) continue;
      std::ranges::move(Linked(state.uses, referrer), std::back_inserter(versions));
    }
  }
  return std::nullopt;
}

Outcome<void> SubjectAccess::AuthorizeSchema(const State& state, const SchemaKey& key) const {
  if (!control_.is_enabled()) return {};
  const std::vector<VersionKey> uses = Linked(state.uses, key);
  if (uses.empty()) return AuthorizeOnCluster(Operation::kDescribeConfigs);
  auto allowed =
      Authorize(Operation::kRead, FindReadable(state, uses).value_or(uses.front().subject));
  if (allowed || allowed.error().code != Code::kForbidden) return allowed;
  // The denial would otherwise name another team's subject.
  allowed.error().hints.erase("resource");
  allowed.error().message = "not authorized: " + access::IdentityOf(caller_).principal +
                            " may READ no subject that has the schema " + std::to_string(key.id);
  return allowed;
}

Outcome<void> SubjectAccess::AuthorizeVersion(const State& state, const VersionKey& key) const {
  if (!control_.is_enabled()) return {};
  const bool is_denied = Decide({Operation::kRead, Resource::Subject(key.subject)}).basis ==
                         security::Decision::Basis::kDenyAcl;
  if (is_denied) return Authorize(Operation::kRead, key.subject);
  return Authorize(Operation::kRead, FindReadable(state, {key}).value_or(key.subject));
}

bool SubjectAccess::Shows(Operation operation, const std::string& subject) const {
  return !control_.is_enforcing() || Decide(NeedFor(operation, subject)).is_allowed();
}

bool SubjectAccess::ShowsSchema(const State& state, const SchemaKey& key) const {
  if (!control_.is_enforcing()) return true;
  const std::vector<VersionKey> uses = Linked(state.uses, key);
  if (uses.empty()) return Decide({Operation::kDescribeConfigs, Resource::Cluster()}).is_allowed();
  return FindReadable(state, uses).has_value();
}

}  // namespace weir::registry

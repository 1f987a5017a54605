// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/admin/subject_access.h"

#include <algorithm>
#include <deque>
#include <set>
#include <utility>
#include <vector>

#include "common/host/sleep.h"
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

host::Task<std::optional<std::string>> SubjectAccess::FindReadable(
    State state, std::variant<SchemaKey, VersionKey> start) const {
  // A common type can have thousands of uses.
  constexpr int kStepsPerTurn = 500;
  host::Strand& strand = registry_.core().host.strand;
  int steps = 0;
  std::set<SchemaKey> seen;
  for (std::deque left = {std::move(start)}; !left.empty(); left.pop_front()) {
    if (const auto* key = std::get_if<SchemaKey>(&left.front())) {
      for (auto at = state.uses.LowerBound({*key, {}});
           at != state.uses.end() && at->first.from == *key; ++at) {
        if (Decide(NeedFor(Operation::kRead, at->first.to.subject)).is_allowed())
          co_return at->first.to.subject;
        left.emplace_back(at->first.to);
        if (++steps % kStepsPerTurn == 0) co_await host::Yield(strand, &registry_.lifetime());
      }
      continue;
    }
    const VersionKey& version = std::get<VersionKey>(left.front());
    for (auto at = state.referrers.LowerBound({version, {}});; ++at) {
      if (++steps % kStepsPerTurn == 0) co_await host::Yield(strand, &registry_.lifetime());
      if (at == state.referrers.end() || at->first.from != version) break;
      if (seen.insert(at->first.to).second) left.emplace_back(at->first.to);
    }
  }
  co_return std::nullopt;
}

host::Task<Outcome<void>> SubjectAccess::AuthorizeSchema(const State& state,
                                                         const SchemaKey& key) const {
  if (!control_.is_enabled()) co_return Outcome<void>();
  std::string first;
  ForEachLink(state.uses, key, {},
              [&](const VersionKey& use) { return first = use.subject, false; });
  if (first.empty()) co_return AuthorizeOnCluster(Operation::kDescribeConfigs);
  auto allowed = Authorize(Operation::kRead, (co_await FindReadable(state, key)).value_or(first));
  if (allowed || allowed.error().code != Code::kForbidden) co_return allowed;
  // The denial would otherwise name another team's subject.
  allowed.error().hints.erase("resource");
  allowed.error().message = "not authorized: " + access::IdentityOf(caller_).principal +
                            " may READ no subject that has the schema " + std::to_string(key.id);
  co_return allowed;
}

host::Task<Outcome<void>> SubjectAccess::AuthorizeVersion(const State& state,
                                                          const VersionKey& key) const {
  if (!control_.is_enabled()) co_return Outcome<void>();
  const bool is_denied = Decide({Operation::kRead, Resource::Subject(key.subject)}).basis ==
                         security::Decision::Basis::kDenyAcl;
  if (is_denied || Decide(NeedFor(Operation::kRead, key.subject)).is_allowed())
    co_return Authorize(Operation::kRead, key.subject);
  co_return Authorize(Operation::kRead, (co_await FindReadable(state, key)).value_or(key.subject));
}

bool SubjectAccess::Shows(Operation operation, const std::string& subject) const {
  return !control_.is_enforcing() || Decide(NeedFor(operation, subject)).is_allowed();
}

host::Task<bool> SubjectAccess::ShowsSchema(const State& state, const SchemaKey& key) const {
  if (!control_.is_enforcing()) co_return true;
  co_return (co_await FindReadable(state, key)).has_value();
}

}  // namespace weir::registry

// SPDX-License-Identifier: Apache-2.0
#include "common/security/authorizer.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <utility>

#include "common/security/acl_index.h"

namespace weir::security {
namespace {

using Basis = Decision::Basis;

// The names that an ACL applies to, as a question to the index.
AclIndex::Query QueryForPatternOf(const Acl& acl, std::string_view host, Operation operation) {
  if (acl.pattern_type == PatternType::kLiteral && acl.resource_name == kWildcard) {
    return {host, operation, {acl.resource_type, ""}, PatternType::kPrefixed};
  }
  return {host, operation, {acl.resource_type, acl.resource_name}, acl.pattern_type};
}

// That topic has the schemas of all subjects, so only who could change their ACLs may read it.
bool ReadsAllSchemas(const AccessRequest& request) {
  return request.operation == Operation::kRead && request.resource.type == ResourceType::kTopic &&
         request.resource.name == "__weir_schemas";
}

}  // namespace

class Authorizer::Rules {
 public:
  explicit Rules(AuthorizationSettings settings) : settings_(std::move(settings)) {}

  void Update(const State& state) {
    decltype(acls_)::Diff(acls_, state.acls,
                          [this](const Acl& acl, const std::monostate*, const std::monostate* now) {
                            now != nullptr ? index_.Add(acl) : index_.Remove(acl);
                          });
    decltype(roles_)::Diff(roles_, state.roles,
                           [this](const std::string& name, const Role* before, const Role* now) {
                             const std::string role = std::string(kRolePrefix) + name;
                             if (before != nullptr) Unbind(role, *before);
                             if (now != nullptr) Bind(role, *now);
                           });
    acls_ = state.acls;
    roles_ = state.roles;
    is_loaded_ = true;
  }

  const AuthorizationSettings& settings() const { return settings_; }
  bool is_loaded() const { return is_loaded_; }

  Decision Decide(const AccessRequest& request) const {
    if (const auto decision = DecideWithoutAcls(request.identity)) return *decision;
    const AclIndex::Matches matches =
        Collect(request.identity, {request.host, request.operation, request.resource});
    if (matches.deny != nullptr) return {Basis::kDenyAcl, matches.deny};
    if (ReadsAllSchemas(request) &&
        !Decide({request.identity, request.host, Operation::kAlter, Resource::Cluster()})
             .is_allowed())
      return {Basis::kNoAllowAcl};
    if (matches.allow != nullptr) return {Basis::kAllowAcl, matches.allow};
    return {IsOpen(request.resource, PatternType::kLiteral) ? Basis::kNoAclFound
                                                            : Basis::kNoAllowAcl};
  }

  bool AllowsOnAny(const Identity& identity, std::string_view host, Operation operation,
                   ResourceType type) const {
    if (const auto decision = DecideWithoutAcls(identity)) return decision->is_allowed();
    // Unless the wildcard has an ACL, there are names without any.
    if (IsOpen({type, ""}, PatternType::kPrefixed)) return true;
    const std::function<bool(const Acl&)> is_not_overruled = [&](const Acl& allow) {
      return Collect(identity, QueryForPatternOf(allow, host, operation)).deny == nullptr;
    };
    bool is_allowed = false;
    ForEachPrincipalOf(identity, [&](std::string_view principal) {
      is_allowed =
          is_allowed || index_.AnyAllow(principal, host, operation, type, is_not_overruled);
    });
    return is_allowed;
  }

  bool AllowsOnAll(const Identity& identity, std::string_view host, Operation operation,
                   ResourceType type) const {
    if (const auto decision = DecideWithoutAcls(identity)) return decision->is_allowed();
    bool is_allowed =
        Collect(identity, {host, operation, {type, ""}, PatternType::kPrefixed}).allow != nullptr;
    ForEachPrincipalOf(identity, [&](std::string_view principal) {
      is_allowed = is_allowed && !index_.HasDeny(principal, host, operation, type);
    });
    return is_allowed;
  }

  std::vector<std::string> PrincipalsOf(const Identity& identity) const {
    std::vector<std::string> principals;
    ForEachPrincipalOf(identity, [&](std::string_view each) { principals.emplace_back(each); });
    return principals;
  }

 private:
  void Bind(const std::string& role, const Role& binding) {
    for (const std::string& member : binding.members) roles_by_member_[member].insert(role);
  }

  void Unbind(const std::string& role, const Role& binding) {
    for (const std::string& member : binding.members) {
      std::set<std::string>& roles = roles_by_member_[member];
      roles.erase(role);
      if (roles.empty()) roles_by_member_.erase(member);
    }
  }

  // The user, its groups and User:*, each followed by its roles.
  template <class Visit>
  void ForEachPrincipalOf(const Identity& identity, const Visit& visit) const {
    const auto visit_with_roles = [&](std::string_view member) {
      visit(member);
      const auto roles = roles_by_member_.find(member);
      if (roles == roles_by_member_.end()) return;
      for (const std::string& role : roles->second) visit(role);
    };
    visit_with_roles(identity.principal);
    for (const std::string& group : identity.groups) visit_with_roles(group);
    visit_with_roles(kEveryUser);
  }

  // As in Kafka, User:* is no wildcard among the super users.
  bool IsSuperUserAs(const Identity& identity, const std::string& super_user) const {
    if (!super_user.starts_with(kRolePrefix)) {
      return super_user == identity.principal ||
             std::ranges::count(identity.groups, super_user) > 0;
    }
    bool has_role = false;
    ForEachPrincipalOf(identity, [&](std::string_view each) { has_role |= each == super_user; });
    return has_role;
  }

  std::optional<Decision> DecideWithoutAcls(const Identity& identity) const {
    if (identity.process) return Decision{Basis::kProcess};
    for (const std::string& super_user : settings_.super_users) {
      if (IsSuperUserAs(identity, super_user))
        return Decision{Basis::kSuperUser, nullptr, super_user};
    }
    if (!is_loaded_) return Decision{Basis::kNotLoaded};
    return std::nullopt;
  }

  AclIndex::Matches Collect(const Identity& identity, const AclIndex::Query& query) const {
    AclIndex::Matches matches;
    ForEachPrincipalOf(
        identity, [&](std::string_view principal) { index_.Collect(principal, query, matches); });
    return matches;
  }

  bool IsOpen(Resource resource, PatternType pattern_type) const {
    return settings_.allows_everyone_if_no_acl_found && !index_.Covers(resource, pattern_type);
  }

  const AuthorizationSettings settings_;
  bool is_loaded_ = false;
  // As of the last update.
  decltype(State::acls) acls_;
  decltype(State::roles) roles_;
  AclIndex index_;
  // With "Role:".
  TextMap<std::set<std::string>> roles_by_member_;
};

Authorizer::Authorizer(AuthorizationSettings settings)
    : rules_(std::make_unique<Rules>(std::move(settings))) {}

Authorizer::~Authorizer() = default;

void Authorizer::Update(const State& state) { rules_->Update(state); }

bool Authorizer::is_loaded() const { return rules_->is_loaded(); }

bool Authorizer::NamesSuperUser(std::string_view principal) const {
  return std::ranges::count(rules_->settings().super_users, principal) > 0;
}

Decision Authorizer::Decide(const AccessRequest& request) const { return rules_->Decide(request); }

bool Authorizer::AllowsOnAny(const Identity& identity, std::string_view host, Operation operation,
                             ResourceType type) const {
  return rules_->AllowsOnAny(identity, host, operation, type);
}

bool Authorizer::AllowsOnAll(const Identity& identity, std::string_view host, Operation operation,
                             ResourceType type) const {
  return rules_->AllowsOnAll(identity, host, operation, type);
}

std::vector<std::string> Authorizer::PrincipalsOf(const Identity& identity) const {
  return rules_->PrincipalsOf(identity);
}

std::string Explain(const AccessRequest& request, const Decision& decision) {
  switch (decision.basis) {
    case Basis::kProcess:
      return "allowed because ACLs do not apply to the cluster's own processes";
    case Basis::kSuperUser:
      return "allowed because " + std::string(decision.super_user) + " is a super user";
    case Basis::kAllowAcl:
      return "allowed by the ACL " + TextOf(*decision.acl);
    case Basis::kNoAclFound:
      return "allowed because the resource has no ACL and --allow_everyone_if_no_acl_found is set";
    case Basis::kDenyAcl:
      return "denied by the ACL " + TextOf(*decision.acl);
    case Basis::kNoAllowAcl:
      if (ReadsAllSchemas(request))
        return "denied because the registry's log needs both READ on it and ALTER on the cluster";
      return "denied because no ACL allows " +
             TextOf(request.identity.principal, request.operation, request.resource);
    case Basis::kNotLoaded:
      return "denied because the ACLs are not loaded yet";
  }
  return "denied";
}

}  // namespace weir::security

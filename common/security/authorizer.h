// SPDX-License-Identifier: Apache-2.0
// Decides whether an identity may perform an operation on a resource, by Kafka's rules for ACLs and
// by roles. A decision allocates nothing. One thread at a time. Pure.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/security/acl.h"
#include "common/security/identity.h"
#include "common/security/settings.h"
#include "common/security/state.h"

namespace weir::security {

// Borrows all that it names.
struct AccessRequest {
  const Identity& identity;
  // An IP address without port and brackets. Empty: only ACLs for every host apply.
  std::string_view host;
  Operation operation;
  Resource resource;
};

// Valid until the next Authorizer::Update.
struct Decision {
  enum class Basis : uint8_t {
    kProcess,
    kSuperUser,
    kAllowAcl,
    // The resource has no ACL at all, and the settings open such resources to everyone.
    kNoAclFound,
    kDenyAcl,
    kNoAllowAcl,
    kNotLoaded,
  };

  Basis basis = Basis::kNoAllowAcl;
  // With kAllowAcl and kDenyAcl: the deciding rule.
  const Acl* acl = nullptr;
  // With kSuperUser: the user, group or role that the settings name.
  std::string_view super_user = {};

  bool is_allowed() const {
    return basis == Basis::kProcess || basis == Basis::kSuperUser || basis == Basis::kAllowAcl ||
           basis == Basis::kNoAclFound;
  }
};

// One sentence for an operator, without a full stop. It names the deciding rule, so it is not for
// the client that was denied.
std::string Explain(const AccessRequest& request, const Decision& decision);

class Authorizer {
 public:
  // The mode is ignored: these are the decisions of AuthorizationMode::kEnforce.
  explicit Authorizer(AuthorizationSettings settings);
  ~Authorizer();

  // Costs as much as `state` differs from the previous one. Before the first call only super users
  // and Weir's processes are allowed anything.
  void Update(const State& state);
  bool is_loaded() const;
  // Whether the settings list exactly this user, group or role.
  bool NamesSuperUser(std::string_view principal) const;

  Decision Decide(const AccessRequest& request) const;
  // Whether `operation` is allowed on at least one name of that type, existing or not: Kafka's
  // authorizeByResourceType. Takes time in proportion to the identity's ACLs.
  bool AllowsOnAny(const Identity& identity, std::string_view host, Operation operation,
                   ResourceType type) const;
  // Whether it is allowed on every name of that type by rules that name the identity, so that the
  // result tells nothing about the resources or the ACLs of others.
  bool AllowsOnAll(const Identity& identity, std::string_view host, Operation operation,
                   ResourceType type) const;
  // The principals whose ACLs apply to the identity: itself, its groups, User:*, and their roles.
  std::vector<std::string> PrincipalsOf(const Identity& identity) const;

 private:
  class Rules;
  const std::unique_ptr<Rules> rules_;
};

}  // namespace weir::security

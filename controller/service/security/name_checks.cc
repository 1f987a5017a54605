// SPDX-License-Identifier: Apache-2.0
#include "controller/service/security/name_checks.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/return_if_error.h"
#include "common/metadata/topic_name.h"
#include "common/security/admin/messages.h"
#include "common/security/admin/names.h"
#include "common/security/admin/unusual_names.h"
#include "common/security/host_pattern.h"
#include "common/security/identity.h"
#include "controller/service/security/requests.h"

namespace weir::service {
namespace {

using security::NameMistake;

Answer<void> RefuseIfMistaken(const std::string& what, std::string_view name,
                              const NameMistake& mistake) {
  if (!mistake) return {};
  return Refuse(ErrorCode::kInvalidRequest,
                "the " + what + " " + security::Quoted(name) + " " + *mistake +
                    ". If it is meant as written, use weir with --allow-unusual-names");
}

// The name of a user or role that exists is no mistake, however it looks.
bool IsStoredPrincipal(const security::State& stored, const std::string& principal) {
  const std::string name = principal.substr(principal.find(':') + 1);
  return (principal.starts_with(security::kUserPrefix) && stored.users.Contains(name)) ||
         (principal.starts_with(security::kRolePrefix) && stored.roles.Contains(name));
}

Answer<void> CheckPrincipalName(const security::State& stored, const std::string& principal) {
  if (IsStoredPrincipal(stored, principal)) return {};
  return RefuseIfMistaken("principal", principal, security::MistakeInPrincipal(principal));
}

NameMistake MistakeInResource(const security::Acl& acl) {
  const std::string& name = acl.resource_name;
  const bool is_prefix = acl.pattern_type == security::PatternType::kPrefixed;
  if (!is_prefix && name == security::kWildcard) return std::nullopt;
  if (is_prefix && name.ends_with('*')) return "is a prefix already: remove the star";
  if (auto mistake = security::MistakeInName(name)) return mistake;
  if (acl.resource_type != security::ResourceType::kTopic) return std::nullopt;
  if (name.ends_with('*')) return "matches no topic: use the pattern type PREFIXED, and no star";
  if (metadata::ValidateTopicName(name) || (is_prefix && (name == "." || name == ".."))) {
    return std::nullopt;
  }
  return "matches no topic: a topic's name has 1 to 249 of a-z, A-Z, 0-9, '.', '_' and '-'";
}

NameMistake MistakeInHost(std::string_view host) {
  const auto pattern = security::HostPattern::Parse(host);
  if (!pattern || pattern->kind != security::HostPattern::Kind::kName) return std::nullopt;
  return "matches no client, because names are not resolved: give an IP address or a CIDR block";
}

Answer<void> CheckNewMembers(const security::State& stored, const std::string& role_name,
                             const google::protobuf::RepeatedPtrField<std::string>& members) {
  const security::Role* role = stored.roles.Find(role_name);
  for (const std::string& member : members) {
    if (!security::ValidateMember(member)) continue;
    if (role != nullptr && std::ranges::count(role->members, member) > 0) continue;
    RETURN_IF_ERROR(CheckPrincipalName(stored, member));
  }
  return {};
}

}  // namespace

Answer<void> CheckNames(const security::State& stored,
                        const admin::v1::CreateAclsRequest& request) {
  if (request.allow_unusual_names()) return {};
  for (const admin::v1::Acl& message : request.acls()) {
    const auto acl = security::FromMessage(message);
    if (!acl || !security::ValidateForStorage(*acl) || stored.acls.Contains(*acl)) continue;
    RETURN_IF_ERROR(CheckPrincipalName(stored, acl->principal));
    RETURN_IF_ERROR(RefuseIfMistaken("resource", acl->resource_name, MistakeInResource(*acl)));
    RETURN_IF_ERROR(RefuseIfMistaken("host", acl->host, MistakeInHost(acl->host)));
  }
  return {};
}

Answer<void> CheckNames(const security::State& stored,
                        const admin::v1::UpdateQuotaRequest& request) {
  if (request.allow_unusual_names() || request.set().empty()) return {};
  const auto entity = security::FromMessage(request.entity());
  if (!entity || stored.quotas.Contains(*entity)) return {};
  const std::string& user = entity->user.name;
  if (!user.empty() && !stored.users.Contains(user)) {
    RETURN_IF_ERROR(RefuseIfMistaken("user", user, security::MistakeInPrincipalName(user)));
  }
  const std::string& client = entity->client_id.name;
  return RefuseIfMistaken("client id", client, security::MistakeInExactName(client));
}

Answer<void> CheckNames(const security::State& stored,
                        const admin::v1::CreateUserRequest& request) {
  const auto name = NameIn(kUserCollection, request.name());
  if (request.allow_unusual_names() || !name || !security::ValidateUserName(*name)) return {};
  if (stored.users.Contains(*name)) return {};
  NameMistake mistake = security::MistakeInPrincipalName(*name);
  if (!mistake && name->contains(':')) {
    mistake = "has a colon, so it could not log in to weir, the console or the schema registry";
  }
  return RefuseIfMistaken("user", *name, mistake);
}

Answer<void> CheckNames(const security::State& stored,
                        const admin::v1::CreateRoleRequest& request) {
  const auto name = NameIn(kRoleCollection, request.name());
  if (request.allow_unusual_names() || !name || !security::ValidateRoleName(*name)) return {};
  if (stored.roles.Contains(*name)) return {};
  RETURN_IF_ERROR(RefuseIfMistaken("role", *name, security::MistakeInPrincipalName(*name)));
  return CheckNewMembers(stored, *name, request.members());
}

Answer<void> CheckNames(const security::State& stored,
                        const admin::v1::UpdateRoleRequest& request) {
  const auto name = NameIn(kRoleCollection, request.name());
  if (request.allow_unusual_names() || !name) return {};
  return CheckNewMembers(stored, *name, request.add_members());
}

}  // namespace weir::service

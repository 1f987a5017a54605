// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/acl_sync.h"

#include <algorithm>
#include <string>
#include <utility>

#include "common/metadata/security_records.h"
#include "common/mirroring/acls.h"
#include "common/mirroring/fingerprints.h"
#include "common/security/admin/names.h"
#include "common/security/authorizer.h"
#include "storage/features/mirroring/source/acls.h"
#include "storage/features/mirroring/source/core/acl_filter.h"
#include "storage/features/mirroring/sync/calls.h"

namespace weir::mirror {
namespace {

std::string HowToStopAcls(const std::string& mirror) {
  return "stop copying ACLs with weir mirror update " + mirror + " --no-acls";
}

Problem UnreadAclsProblem(const std::string& mirror, const Refusal& error) {
  if (error.code != ErrorCode::kClusterAuthorizationFailed) return SourceProblem(error);
  return {Causes::CAUSE_ACCESS_DENIED, "the source does not let the mirror read its ACLs",
          "grant DESCRIBE on the cluster at the source, or " + HowToStopAcls(mirror)};
}

Problem OmittedAclsProblem(const std::string& mirror, const std::vector<std::string>& reasons) {
  const std::string others =
      reasons.size() > 1 ? " (and " + std::to_string(reasons.size() - 1) + " more)" : "";
  return {Causes::CAUSE_NOT_COPIED, reasons.front() + others,
          "correct that, or " + HowToStopAcls(mirror)};
}

bool HasMembers(const security::State& here, const std::string& name, const security::Role& role) {
  const security::Role* stored = here.roles.Find(name);
  return stored != nullptr && std::ranges::includes(stored->members, role.members);
}

// Echoes are this cluster's own, and must not become the mirror's.
std::map<std::string, security::Role> FollowedRoles(const SourceAcls& source,
                                                    const metadata::Mirror* mirror) {
  if (!source.roles || mirror == nullptr) return {};
  std::map<std::string, security::Role> followed;
  for (auto [name, role] : *source.roles) {
    const auto is_own = [&](const std::string& member) {
      if (source.echoes.empty()) return false;
      const uint64_t fingerprint = MemberFingerprintOf(name, member);
      return source.echoes.contains(fingerprint) &&
             !std::ranges::binary_search(mirror->copied_members, fingerprint);
    };
    std::erase_if(role.members, is_own);
    if (!role.members.empty() || !is_own("")) followed.emplace(name, std::move(role));
  }
  return followed;
}

// The controller lets a role follow only if it is sent all of the role's ACLs.
void DropOwnAclsOfRoles(const storage::ShardCore& core, const metadata::Mirror& mirror,
                        std::vector<security::Acl>& acls) {
  const std::set<std::string> writable = WritableTopicsOf(core);
  std::erase_if(acls, [&](const security::Acl& acl) {
    return RoleOf(acl) && MayServe(acl, writable) && core.image().security.acls.Contains(acl) &&
           !std::ranges::binary_search(mirror.copied_acls, AclFingerprintOf(acl));
  });
}

node::v1::ChangeMirrorRequest AclChangeOf(const std::vector<security::Acl>& acls,
                                          const std::map<std::string, security::Role>& roles,
                                          const std::set<uint64_t>& echoes) {
  node::v1::ChangeMirrorRequest request;
  auto& sync = *request.mutable_sync_acls();
  for (const security::Acl& acl : acls) *sync.add_acls() = metadata::ToRecord(acl).security().acl();
  for (const auto& [name, role] : roles)
    *sync.add_roles() = metadata::ToRecord(name, role).security().role();
  sync.mutable_echoes()->Add(echoes.begin(), echoes.end());
  return request;
}

}  // namespace

host::Task<RoundResult> AclSync::Follow() {
  const std::string& mirror = scope_.link().name;
  Answer<SourceAcls> source = co_await scope_.Wait(ReadSourceAcls(scope_.link()));
  if (!source) co_return RoundResult::Failed(UnreadAclsProblem(mirror, source.error()));
  snapshot_.SetAcls(*source);
  // Those that were copied stay, since the source has not said that they are gone.
  if (!source->has_authorizer) co_return RoundResult();
  const Wanted wanted = WantedOf(*source);
  if (!IsStored(wanted)) {
    sent_.reset();
    const Answer<Omissions> omissions =
        co_await SubmitChange(&scope_, AclChangeOf(wanted.acls, wanted.roles, wanted.echoes));
    if (!omissions) co_return RoundResult::Failed(ControllerProblem(omissions.error()));
    for (const auto& omission : *omissions) source->refused.push_back(omission.message());
    if (omissions->empty()) sent_ = wanted;
    if (const auto* stored = scope_.link().mirror())
      copied_member_count_ = stored->copied_members.size();
  }
  RoundResult result;
  for (const security::Acl& acl : source->copied) {
    if (scope_.image().security.acls.Contains(acl)) ++result.count;
  }
  if (!source->refused.empty()) {
    result.problems.emplace("", OmittedAclsProblem(mirror, source->refused));
  }
  co_return result;
}

AclSync::Wanted AclSync::WantedOf(SourceAcls& source) const {
  Wanted wanted{.acls = source.copied, .echoes = source.echoes};
  const UncopiedRoles uncopied = UncopiedRolesOf(source, scope_.image());
  for (const std::string& name : uncopied.denying_nobody) {
    source.refused.push_back("role " + security::Quoted(name) +
                             " is not copied, so its DENY ACLs deny nobody here: create it "
                             "here with weir role");
  }
  if (const auto* mirror = scope_.link().mirror(); mirror != nullptr && source.roles)
    DropOwnAclsOfRoles(*scope_.core(), *mirror, wanted.acls);
  const security::Authorizer& authorizer = scope_.core()->access->authorizer();
  for (const auto& [name, role] : FollowedRoles(source, scope_.link().mirror())) {
    if (!authorizer.NamesSuperUser(std::string(security::kRolePrefix) + name)) {
      wanted.roles.emplace(name, role);
    } else if (!HasMembers(scope_.image().security, name, role)) {
      source.refused.push_back("role " + security::Quoted(name) +
                               " is not copied, because it is in --super_users, to whom no DENY "
                               "applies: add its members with weir role only if they are to be "
                               "super users, or else give --super_users another role");
    }
  }
  return wanted;
}

// Somebody may have deleted one here since.
bool AclSync::IsStored(const Wanted& wanted) const {
  const metadata::Mirror* mirror = scope_.link().mirror();
  const security::State& here = scope_.image().security;
  if (mirror == nullptr || mirror->copied_members.size() != copied_member_count_) return false;
  if (!std::ranges::equal(mirror->acl_echoes, wanted.echoes)) return false;
  const bool owns_none =
      mirror->copied_acls.empty() && mirror->copied_members.empty() && wanted.roles.empty();
  const auto has_acl = [&](const auto& acl) { return here.acls.Contains(acl); };
  const auto has_role = [&](const auto& role) { return HasMembers(here, role.first, role.second); };
  return (owns_none || sent_ == wanted) && std::ranges::all_of(wanted.acls, has_acl) &&
         std::ranges::all_of(wanted.roles, has_role);
}

}  // namespace weir::mirror

// SPDX-License-Identifier: Apache-2.0
#include <string>
#include <vector>

#include <functional>
#include "controller/service/security/effects.h"
#include "controller/service/security/methods.h"
#include "controller/service/security/mirrored.h"
#include "controller/service/security/name_checks.h"
#include "controller/service/security/requests.h"
#include "proto/admin/security.pb.h"

namespace weir::service {
namespace {

namespace v1 = admin::v1;

std::vector<std::string> Principals(const google::protobuf::RepeatedPtrField<std::string>& field) {
  return {field.begin(), field.end()};
}

Answer<decide::Command> CreateRoleCommand(const metadata::Image& image,
                                          const v1::CreateRoleRequest& request) {
  RETURN_IF_ERROR(CheckNames(image.security, request));
  const auto name = NameIn(kRoleCollection, request.name());
  if (!name) return std::unexpected(name.error());
  return SecurityCommand(decide::CreateRole{*name, Principals(request.members())},
                         request.request_id());
}

Answer<decide::Command> UpdateRoleCommand(const metadata::Image& image,
                                          const v1::UpdateRoleRequest& request) {
  RETURN_IF_ERROR(CheckNames(image.security, request));
  const auto name = NameIn(kRoleCollection, request.name());
  if (!name) return std::unexpected(name.error());
  return SecurityCommand(decide::UpdateRole{*name, Principals(request.add_members()),
                                            Principals(request.remove_members())},
                         request.request_id());
}

Answer<decide::Command> DeleteRoleCommand(const v1::DeleteRoleRequest& request) {
  const auto name = NameIn(kRoleCollection, request.name());
  if (!name) return std::unexpected(name.error());
  return SecurityCommand(decide::DeleteRole{*name}, request.request_id());
}

size_t AddListedRole(const metadata::Image& image, v1::ListRolesResponse& response,
                     const std::string& name, const security::Role& role) {
  v1::Role& out = *response.add_roles();
  out.set_name(std::string(kRoleCollection) + name);
  out.mutable_members()->Add(role.members.begin(), role.members.end());
  for (const std::string& member : role.members) {
    const auto fingerprint = [&] { return mirror::MemberFingerprintOf(name, member); };
    if (IsMirrored(image, &metadata::Mirror::copied_members, fingerprint))
      out.add_mirrored_members(member);
  }
  return out.ByteSizeLong();
}

Answer<v1::ListRolesResponse> ListRoles(const metadata::Image& image,
                                        const v1::ListRolesRequest& request) {
  return ListPage<v1::ListRolesResponse>(image, image.security.roles, request,
                                         std::bind_front(AddListedRole, std::cref(image)));
}

}  // namespace

host::Methods RoleMethods(const AdminCalls* calls) {
  host::Methods methods;
  methods[admin::v1::Roles::kCreateRole] =
      calls->Change<v1::CreateRoleResponse>([calls](const v1::CreateRoleRequest& request) {
        return CreateRoleCommand(calls->image(), request);
      });
  methods[admin::v1::Roles::kUpdateRole] =
      calls->Change<v1::UpdateRoleResponse>([calls](const v1::UpdateRoleRequest& request) {
        return UpdateRoleCommand(calls->image(), request);
      });
  methods[admin::v1::Roles::kDeleteRole] =
      calls->ChangeWithConsent<v1::DeleteRoleRequest, v1::DeleteRoleResponse>(
          consent::Destroys::kByName, DeleteRoleCommand, PlanDeleteRole);
  methods[admin::v1::Roles::kListRoles] = calls->Read(ListRoles);
  return methods;
}

}  // namespace weir::service

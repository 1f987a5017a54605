// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "common/access/security_services.h"
#include "common/metadata/mirror.h"
#include "common/mirroring/fingerprints.h"
#include "common/security/admin/messages.h"
#include "common/security/admin/names.h"
#include "common/security/authorizer.h"
#include "controller/service/security/effects.h"
#include "controller/service/security/methods.h"
#include "controller/service/security/mirrored.h"
#include "controller/service/security/name_checks.h"
#include "controller/service/security/requests.h"
#include "proto/admin/security.pb.h"

namespace weir::service {
namespace {

namespace v1 = admin::v1;
using access::AccessControl;

std::unexpected<Refusal> RefuseWithoutAuthorization() {
  return Refuse(ErrorCode::kSecurityDisabled,
                "authorization is off on the active controller: start the controllers and nodes "
                "with --authorization=log or --authorization=enforce");
}

Answer<decide::Command> CreateAclsCommand(const AccessControl& access, const metadata::Image& image,
                                          const v1::CreateAclsRequest& request) {
  if (!access.is_enabled()) return RefuseWithoutAuthorization();
  RETURN_IF_ERROR(CheckNames(image.security, request));
  decide::CreateAcls change;
  for (const v1::Acl& message : request.acls()) {
    auto acl = security::FromMessage(message);
    if (!acl) return std::unexpected(acl.error());
    change.acls.push_back(*std::move(acl));
  }
  return SecurityCommand(std::move(change), request.request_id());
}

Answer<decide::Command> DeleteAclsCommand(const AccessControl& access,
                                          const v1::DeleteAclsRequest& request) {
  if (!access.is_enabled()) return RefuseWithoutAuthorization();
  decide::DeleteAcls change;
  for (const v1::AclFilter& message : request.filters()) {
    auto filter = security::FromMessage(message);
    if (!filter) return std::unexpected(filter.error());
    change.filters.push_back(*std::move(filter));
  }
  return SecurityCommand(std::move(change), request.request_id());
}

v1::DeleteAclsResponse RemovedAcls(const decide::Outcome& outcome) {
  v1::DeleteAclsResponse response;
  // Another outcome is possible only if a reused request id has the same fingerprint.
  const auto* deleted = std::get_if<decide::AclsDeleted>(&outcome);
  if (deleted == nullptr) return response;
  for (const auto& acl : deleted->acls) *response.add_removed() = security::ToMessage(acl);
  response.set_removed_count(deleted->count);
  return response;
}

// A role is not a member of anything, nor one of User:*.
std::set<std::string> WithInherited(const AccessControl& access, const std::string& principal) {
  if (principal.starts_with(security::kRolePrefix)) return {principal};
  const auto all = access.authorizer().PrincipalsOf({principal, {}});
  return {all.begin(), all.end()};
}

Answer<v1::ListAclsResponse> ListAcls(const AccessControl& access, const metadata::Image& image,
                                      const v1::ListAclsRequest& request) {
  if (!access.is_enabled()) return RefuseWithoutAuthorization();
  auto filter = security::FromMessage(request.matching());
  if (!filter) return std::unexpected(filter.error());
  std::set<std::string> principals;
  if (request.include_inherited() && filter->principal) {
    principals = WithInherited(access, *filter->principal);
    filter->principal.reset();
  }
  return ListPage<v1::ListAclsResponse>(
      image, image.security.acls, request,
      [&](v1::ListAclsResponse& response, const security::Acl& acl, std::monostate) -> size_t {
        if (!filter->Matches(acl)) return 0;
        if (!principals.empty() && !principals.contains(acl.principal)) return 0;
        v1::Acl& out = *response.add_acls();
        out = security::ToMessage(acl);
        if (!IsMirrored(image, &metadata::Mirror::copied_acls,
                        [&] { return mirror::AclFingerprintOf(acl); }))
          return out.ByteSizeLong();
        *response.add_mirrored_acls() = out;
        return 2 * out.ByteSizeLong();
      });
}

// Whom ExplainAccess is asked about.
struct Subject {
  security::Identity identity;
  std::string host;
};

Answer<Subject> SubjectOf(const v1::ExplainAccessRequest& request, const host::Caller& caller) {
  Subject subject{access::IdentityOf(caller), std::string(access::HostOf(caller))};
  if (!request.principal().empty()) {
    if (!request.principal().contains(':')) {
      return Refuse(ErrorCode::kInvalidRequest,
                    security::Quoted(request.principal()) + " must have the form User:NAME");
    }
    subject = {{request.principal(), {request.groups().begin(), request.groups().end()}}, ""};
  }
  for (const std::string& group : subject.identity.groups) {
    if (group.starts_with(security::kGroupPrefix)) continue;
    return Refuse(ErrorCode::kInvalidRequest,
                  security::Quoted(group) + " must have the form Group:NAME");
  }
  if (request.host().empty()) return subject;
  const auto address = security::NormalizeAddress(request.host());
  if (!address) {
    return Refuse(ErrorCode::kInvalidRequest,
                  security::Quoted(request.host()) + " is not an IP address");
  }
  subject.host = *address;
  return subject;
}

Answer<v1::ExplainAccessResponse> ExplainAccess(const AccessControl& access,
                                                const metadata::Image& image,
                                                const v1::ExplainAccessRequest& request,
                                                const host::Caller& caller) {
  if (!access.is_enabled()) return RefuseWithoutAuthorization();
  const auto subject = SubjectOf(request, caller);
  if (!subject) return std::unexpected(subject.error());
  const auto operation = security::OperationOf(request.operation());
  const auto type = security::ResourceTypeOf(request.resource_type());
  const bool is_cluster = type == security::ResourceType::kCluster;
  if (!operation || operation == security::Operation::kAll || !type ||
      (request.resource_name().empty() && !is_cluster)) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "name one operation (not ALL), a resource type and the resource");
  }
  const security::AccessRequest asked{subject->identity, subject->host, *operation,
                                      is_cluster
                                          ? security::Resource::Cluster()
                                          : security::Resource{*type, request.resource_name()}};
  const security::Decision decision = access.authorizer().Decide(asked);
  v1::ExplainAccessResponse response;
  response.set_metadata_index(image.index.value());
  response.set_allowed(decision.is_allowed());
  response.set_reason(security::Explain(asked, decision));
  if (decision.acl != nullptr) *response.mutable_rule() = security::ToMessage(*decision.acl);
  response.set_enforced(access.is_enforcing());
  response.set_principal(subject->identity.principal);
  for (const std::string& group : subject->identity.groups) response.add_groups(group);
  response.set_host(subject->host);
  const bool is_process = decision.basis == security::Decision::Basis::kProcess;
  response.set_super_user(is_process ? subject->identity.principal
                                     : std::string(decision.super_user));
  return response;
}

}  // namespace

host::Methods AclMethods(const AdminCalls* calls) {
  host::Methods methods;
  methods[admin::v1::Acls::kCreateAcls] =
      calls->Change<v1::CreateAclsResponse>([calls](const v1::CreateAclsRequest& request) {
        return CreateAclsCommand(calls->security().access, calls->image(), request);
      });
  methods[admin::v1::Acls::kDeleteAcls] =
      calls->ChangeWithConsent<v1::DeleteAclsRequest, v1::DeleteAclsResponse>(
          consent::Destroys::kByName,
          [calls](const v1::DeleteAclsRequest& request) {
            return DeleteAclsCommand(calls->security().access, request);
          },
          PlanDeleteAcls, RemovedAcls);
  methods[admin::v1::Acls::kListAcls] =
      calls->Read([calls](const metadata::Image& image, const v1::ListAclsRequest& request) {
        return ListAcls(calls->security().access, image, request);
      });
  methods[admin::v1::Acls::kExplainAccess] =
      calls->ReadForCaller<v1::ExplainAccessRequest, v1::ExplainAccessResponse>(
          [calls](const metadata::Image& image, const v1::ExplainAccessRequest& request,
                  const host::Caller& caller) {
            return ExplainAccess(calls->security().access, image, request, caller);
          });
  return methods;
}

}  // namespace weir::service

// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/acl_sync.h"

#include <algorithm>
#include <string>
#include <utility>

#include "common/metadata/security_records.h"
#include "storage/features/mirroring/source/acls.h"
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
      reasons.size() > 1 ? " (and " + std::to_string(reasons.size() - 1) + " more ACLs)" : "";
  return {Causes::CAUSE_NOT_COPIED, reasons.front() + others,
          "change the ACL at the source, or " + HowToStopAcls(mirror)};
}

node::v1::ChangeMirrorRequest AclChangeOf(const std::vector<security::Acl>& acls) {
  node::v1::ChangeMirrorRequest request;
  auto& sync = *request.mutable_sync_acls();
  for (const security::Acl& acl : acls) *sync.add_acls() = metadata::ToRecord(acl).security().acl();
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
  if (!IsStored(source->copied)) {
    sent_.reset();
    const Answer<Omissions> omissions = co_await SubmitChange(&scope_, AclChangeOf(source->copied));
    if (!omissions) co_return RoundResult::Failed(ControllerProblem(omissions.error()));
    for (const auto& omission : *omissions) source->refused.push_back(omission.message());
    if (omissions->empty()) sent_ = source->copied;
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

// Somebody may have deleted one here since.
bool AclSync::IsStored(const std::vector<security::Acl>& acls) const {
  const metadata::Mirror* mirror = scope_.link().mirror();
  const bool owns_none = mirror != nullptr && mirror->copied_acls.empty();
  const auto exists = [&](const auto& acl) { return scope_.image().security.acls.Contains(acl); };
  return (owns_none || sent_ == acls) && std::ranges::all_of(acls, exists);
}

}  // namespace weir::mirror

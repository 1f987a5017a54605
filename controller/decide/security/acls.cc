// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <functional>
#include <string>

#include "common/metadata/security_records.h"
#include "common/security/admin/acl_search.h"
#include "common/security/admin/names.h"
#include "controller/decide/security/changes.h"
#include "controller/decide/security/limits.h"

namespace weir::decide {
namespace {

Answer<void> CheckNamedCount(size_t count, const std::string& things) {
  if (count >= 1 && count <= kNamedAclsMax) return {};
  return Refuse(ErrorCode::kInvalidRequest, "a request must have 1 to " +
                                                std::to_string(kNamedAclsMax) + " " + things +
                                                ", not " + std::to_string(count));
}

}  // namespace

Answer<Outcome> AddChange(Draft& draft, const CreateAcls& change) {
  RETURN_IF_ERROR(CheckNamedCount(change.acls.size(), "ACLs"));
  for (const security::Acl& acl : change.acls) {
    RETURN_IF_ERROR(security::ValidateForStorage(acl));
    const auto& stored = draft.image().security.acls;
    if (stored.Contains(acl)) continue;
    if (stored.size() >= kClusterAclsMax)
      return RefuseOverLimit("a cluster", kClusterAclsMax, "ACLs");
    draft.Add(metadata::ToRecord(acl));
  }
  return Decided{};
}

Answer<Outcome> AddChange(Draft& draft, const DeleteAcls& change) {
  RETURN_IF_ERROR(CheckNamedCount(change.filters.size(), "filters"));
  const auto scans = static_cast<size_t>(
      std::ranges::count_if(change.filters, std::not_fn(security::NamesOneResource)));
  if (scans * draft.image().security.acls.size() > kScannedAclsMax) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "too many filters name no resource, for a cluster with this many ACLs: send them "
                  "in several requests");
  }
  AclsDeleted deleted;
  for (const security::AclFilter& filter : change.filters) {
    // A copy, because the matches point into it while the draft changes.
    const security::State state = draft.image().security;
    for (const security::Acl* acl : security::FindAcls(state, filter)) {
      draft.Add(metadata::ToRemoveAclRecord(*acl));
      deleted.acls.push_back(*acl);
      // Never in parts: an ALLOW could outlive the DENY that limits it.
      if (deleted.acls.size() > kDeletedAclsMax || draft.exceeds_bytes()) {
        return Refuse(ErrorCode::kInvalidRequest,
                      "one request can remove at most " + std::to_string(kDeletedAclsMax) +
                          " ACLs, or about 2 MiB of them: use narrower filters");
      }
    }
  }
  deleted.count = static_cast<int32_t>(deleted.acls.size());
  return deleted;
}

}  // namespace weir::decide

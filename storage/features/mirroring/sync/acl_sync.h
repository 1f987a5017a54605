// SPDX-License-Identifier: Apache-2.0
// Makes the ACLs for topics, groups and transactional ids follow the source's. The controller
// deletes only those that the mirror has created. One strand.
#pragma once

#include <optional>
#include <vector>

#include "common/security/acl.h"
#include "storage/features/mirroring/account/core/source_snapshot.h"
#include "storage/features/mirroring/link/scope.h"
#include "storage/features/mirroring/sync/core/sync_status.h"

namespace weir::mirror {

class AclSync {
 public:
  AclSync(const Scope& scope, SourceSnapshot& snapshot) : scope_(scope), snapshot_(snapshot) {}

  // Rounds may overlap.
  host::Task<RoundResult> Follow();

 private:
  bool IsStored(const std::vector<security::Acl>& acls) const;

  const Scope& scope_;
  SourceSnapshot& snapshot_;
  // What the controller was last sent.
  std::optional<std::vector<security::Acl>> sent_;
};

}  // namespace weir::mirror

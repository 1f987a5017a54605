// SPDX-License-Identifier: Apache-2.0
// Makes the ACLs for topics, groups and transactional ids, and their roles, follow the source's.
// The controller deletes only those that the mirror has created. One strand.
#pragma once

#include <optional>
#include <vector>

#include <map>
#include <string>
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
  struct Wanted {
    std::vector<security::Acl> acls;
    std::map<std::string, security::Role> roles = {};
    bool operator==(const Wanted&) const = default;
  };

  // Adds the roles that it leaves out to `source.refused`.
  Wanted WantedOf(SourceAcls& source) const;
  bool IsStored(const Wanted& wanted) const;

  const Scope& scope_;
  SourceSnapshot& snapshot_;
  // What the controller was last sent.
  std::optional<Wanted> sent_;
};

}  // namespace weir::mirror

// SPDX-License-Identifier: Apache-2.0
// Makes the ACLs for topics, groups and transactional ids, and their roles, follow the source's.
// The controller deletes only those in the mirror's record. One strand.
#pragma once

#include <optional>
#include <vector>

#include <cstdint>
#include <map>
#include <set>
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
    std::set<uint64_t> echoes = {};
    bool operator==(const Wanted&) const = default;
  };

  // Adds the roles that it leaves out to `source.refused`.
  Wanted WantedOf(SourceAcls& source) const;
  bool IsStored(const Wanted& wanted) const;

  const Scope& scope_;
  SourceSnapshot& snapshot_;
  // What the controller was last sent.
  std::optional<Wanted> sent_;
  // The mirror's record shrinks when a member is removed here, even if it is added again.
  size_t copied_member_count_ = 0;
};

}  // namespace weir::mirror

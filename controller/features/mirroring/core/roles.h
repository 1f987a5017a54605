// SPDX-License-Identifier: Apache-2.0
// Makes the roles that a mirror's ACLs name follow the source's. The mirror removes only the
// members and roles that the source has had. Pure.
#pragma once

#include <cstdint>
#include <map>
#include "controller/features/mirroring/core/changes.h"

namespace weir::decide {

using AclsByFingerprint = std::map<uint64_t, security::Acl>;

// A role with ACLs that the source does not control stays as it is, and is reported if it differs.
Answer<void> FollowRoles(MirrorDraft& draft, const MirrorRequest::Acls& source,
                         const AclsByFingerprint& wanted);
// Takes back what the mirror has added to roles that no ACL names any more.
Answer<void> RemoveUnusedRoles(MirrorDraft& draft, const MirrorRequest::Acls& source);

}  // namespace weir::decide

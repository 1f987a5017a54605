// SPDX-License-Identifier: Apache-2.0
// Confines a source's ACLs to the topics and groups that a mirror copies. No ALLOW of the result
// reaches a name that the filters leave out, and each DENY still reaches all that they select.
// Pure.
#pragma once

#include <cstddef>
#include <set>
#include <string>

#include "common/metadata/image.h"
#include "common/metadata/mirror.h"
#include "common/security/state.h"
#include "proto/admin/mirrors.pb.h"
#include "storage/features/mirroring/source/core/responses.h"

namespace weir::mirror {

// Of the ACLs that stand in for a pattern by naming its topics.
inline constexpr size_t kNamingAclsMax = 50'000;

// `topics` are the mirror's own, which count whatever the filters. An ALLOW that cannot be confined
// is added to `refused`, unless `here` has it already.
SourceAcls FilterAcls(SourceAcls source, const admin::v1::MirrorSpec& spec,
                      const std::set<std::string>& topics, const security::State& here);

// An ACL that `here` lacks, and that applies to a promoted topic, names the `copied` topics
// instead.
SourceAcls WithoutPromoted(SourceAcls source, const std::set<std::string>& copied,
                           const std::set<std::string>& promoted, const security::State& here);

// Leaves out the echoes that this cluster has removed, and reports those that no mirror will remove
// at the source. The result's `echoes` are the ones to remember.
SourceAcls WithoutStaleEchoes(SourceAcls source, const admin::v1::MirrorSpec& spec,
                              const std::set<std::string>& topics, const metadata::Mirror& mirror,
                              const security::State& here);

// Keeps the roles that the copied ACLs name, and those that have an ACL and `copied_members` here.
// One that the source lacks has no members.
SourceAcls WithNamedRoles(SourceAcls source, const std::vector<uint64_t>& copied_members,
                          const security::State& here);

// The roles that the copied ACLs name, if the source does not tell their members.
struct UncopiedRoles {
  // A DENY names each, and this cluster has no such role.
  std::set<std::string> denying_nobody;
  std::set<std::string> others;
};
UncopiedRoles UncopiedRolesOf(const SourceAcls& source, const metadata::Image& image);

}  // namespace weir::mirror

// SPDX-License-Identifier: Apache-2.0
// Reads a source's ACLs, and confines them to what the mirror copies. On the link's strand.
#pragma once

#include <set>
#include <string>

#include "storage/features/mirroring/link/link.h"
#include "storage/features/mirroring/source/core/responses.h"

namespace weir::mirror {

// `topics` are those that the mirror would have, besides its own. CLUSTER_AUTHORIZATION_FAILED: the
// login lacks DESCRIBE on the cluster. It always waits.
host::Task<Answer<SourceAcls>> ReadSourceAcls(Link link, std::set<std::string> topics = {});

// The topics that this cluster's applications write. No source takes over the rights that they
// need.
std::set<std::string> WritableTopicsOf(const storage::ShardCore& core);
bool MayServe(const security::Acl& acl, const std::set<std::string>& topics);

}  // namespace weir::mirror

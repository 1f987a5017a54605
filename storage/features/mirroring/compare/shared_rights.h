// SPDX-License-Identifier: Apache-2.0
// The ACLs and role members that both clusters have. A failback hands them to its mirror, or the
// new standby would keep what the source revokes. On the link's strand.
#pragma once

#include <set>
#include <string>

#include "proto/node/mirror_changes.pb.h"
#include "storage/features/mirroring/link/link.h"

namespace weir::mirror {

struct SharedRights {
  node::v1::ChangeMirrorRequest::Adoption adoption;
  // Why some are left out. It is empty if none is.
  std::string why_incomplete;
};

// `topics` are those that fail back.
host::Task<Answer<SharedRights>> ReadSharedRights(Link link, std::set<std::string> topics);

}  // namespace weir::mirror

// SPDX-License-Identifier: Apache-2.0
// Takes a mirror's topics from PROMOTING to SEALING, and from there to PROMOTED
// (docs/design/mirroring.md). Each attempt starts from the metadata, and takes all topics together.
// One strand.
#pragma once

#include <optional>

#include "storage/features/mirroring/groups/offset_sync.h"
#include "storage/features/mirroring/link/scope.h"
#include "storage/features/mirroring/sync/acl_sync.h"
#include "storage/features/mirroring/sync/core/sync_status.h"
#include "storage/features/mirroring/sync/registry_sync.h"
#include "storage/features/mirroring/sync/topic_sync.h"

namespace weir::mirror {

// All that a mirror copies besides records.
struct SyncParts {
  SyncParts(const Scope& scope, SourceSnapshot& snapshot)
      : topics(scope, snapshot), offsets(scope, snapshot), acls(scope, snapshot), schemas(scope) {}

  TopicSync topics;
  OffsetSync offsets;
  AclSync acls;
  RegistrySync schemas;
};

// Both return the time until the next attempt, or nothing if no topic is in their phase. Their
// arguments end with the scope.
host::Task<std::optional<Duration>> AdvancePromoting(const Scope* scope, SyncParts* parts,
                                                     SyncStatus* status);
// It needs nothing from the source.
host::Task<std::optional<Duration>> AdvanceSealing(const Scope* scope, SyncStatus* status);

}  // namespace weir::mirror

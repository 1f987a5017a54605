// SPDX-License-Identifier: Apache-2.0
// Copies the schemas of a mirror's source into this cluster's registry, with their ids. It
// destroys nothing. On the shard's strand.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "common/base/error_code.h"
#include "common/host/task.h"
#include "proto/admin/schemas.pb.h"
#include "storage/features/mirroring/link/link.h"

namespace weir::mirror {

// What a round leaves for the next one of the same link. Losing it only costs time.
struct SchemaSyncState;
std::shared_ptr<SchemaSyncState> NewSchemaSyncState();

// One round, for a link that names a registry. Returns the number of the source's versions, all of
// which are here. The error names what conflicts (kInvalidRequest), or why the round has failed.
// Rounds that share a state must not overlap.
host::Task<Answer<int32_t>> SyncSchemas(Link link, std::shared_ptr<SchemaSyncState> state);

// The same over all subjects, but it writes nothing: a version that is not here is a conflict.
host::Task<Answer<int32_t>> CompareSchemas(Link link, Duration time_max);

// When this cluster last registered the schema. Nothing if it does not have it.
host::Task<Answer<std::optional<WallTime>>> RegistrationTimeOf(const storage::ShardCore* core,
                                                               std::string mirror,
                                                               admin::v1::GetSchemaRequest request);

}  // namespace weir::mirror

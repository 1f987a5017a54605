// SPDX-License-Identifier: Apache-2.0
// Writes the next version of a partition's manifest to the bucket. One strand.
#pragma once

#include <memory>
#include <optional>

#include "common/base/error.h"
#include "common/host/task.h"
#include "storage/features/tiering/core/manifest_edit.h"
#include "storage/features/tiering/plan/commit_plan.h"
#include "storage/features/tiering/plan/object_names.h"
#include "storage/features/tiering/upload/upload_services.h"

namespace weir::tier {

struct ManifestRequest {
  PartitionId partition;
  std::shared_ptr<ObjectNames> names;
  // The committed manifest, where it ends, and its content if the caller still has it.
  std::optional<ObjectId> current;
  Offset end;
  std::shared_ptr<const Manifest> content;
  ManifestEdit edit;
};

// Nothing if the edit's replacement is stale. An edit that changes no entry writes nothing.
host::Task<Result<std::optional<WrittenManifest>>> StoreManifest(host::Host host,
                                                                 PartitionKeys keys,
                                                                 ManifestRequest request,
                                                                 size_t page_entries);

// The same in the shard's turn. It never finishes without suspending, nor after `services` is
// destroyed.
host::Task<Result<std::optional<WrittenManifest>>> WriteManifest(UploadServices& services,
                                                                 ManifestRequest request);

}  // namespace weir::tier

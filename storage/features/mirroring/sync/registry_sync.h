// SPDX-License-Identifier: Apache-2.0
// Runs a mirror's rounds over the source's schema registry, one at a time. One strand.
#pragma once

#include <memory>

#include "storage/features/mirroring/link/scope.h"
#include "storage/features/mirroring/schemas/schema_sync.h"
#include "storage/features/mirroring/sync/core/sync_status.h"

namespace weir::mirror {

class RegistrySync {
 public:
  explicit RegistrySync(const Scope& scope) : scope_(scope) {}

  // The round begins after the call, once the one that is running has ended.
  host::Task<RoundResult> Follow();

 private:
  const Scope& scope_;
  const std::shared_ptr<SchemaSyncState> state_ = NewSchemaSyncState();
  bool is_running_ = false;
};

}  // namespace weir::mirror

// SPDX-License-Identifier: Apache-2.0
// Backups of the whole cluster, and restores from them (docs/design/restore.md). A backup names the
// objects of tiered logs, so this feature is built on tiering.
#pragma once

#include <memory>

#include "storage/shard/feature.h"

namespace weir::tier {

class ShardTier;

class BackupFeature final : public storage::FeatureOf<BackupFeature> {
 public:
  // `tier` outlives it.
  BackupFeature(const storage::ShardCore& core, ShardTier& tier);

  void Start(storage::FeaturePorts& ports) override;
  host::Methods ClientMethods() override;
  host::Methods InternalMethods() override;
  access::RuleTable AccessRules() const override;

 private:
  struct State;

  ShardTier& tier_;
  // The tier shares it, because a backup's tasks last until the replicas are destroyed.
  const std::shared_ptr<State> state_;
  // These are served on the first shard.
  host::Methods restore_methods_;
  const host::UnaryMethod create_backup_;
};

}  // namespace weir::tier

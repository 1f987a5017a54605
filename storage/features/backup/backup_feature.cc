// SPDX-License-Identifier: Apache-2.0
#include "storage/features/backup/backup_feature.h"

#include <functional>
#include <utility>
#include <vector>

#include "common/edge/serve.h"
#include "common/host/relay.h"
#include "proto/node/node_backups.pb.h"
#include "storage/features/backup/access_rules.h"
#include "storage/features/backup/collect/group_backup_service.h"
#include "storage/features/backup/collect/take_backup.h"
#include "storage/features/backup/create_backup.h"
#include "storage/features/backup/restore/restore_service.h"
#include "storage/features/backup/restore_point/log_cuts.h"
#include "storage/features/backup/restore_point/restore_point_service.h"
#include "storage/features/tiering/controller_requests.h"
#include "storage/features/tiering/shard_tier.h"

namespace weir::tier {

struct BackupFeature::State {
  explicit State(ShardTier& tier) : parts(tier.parts()), cuts(tier.uploader()) {}

  host::Task<Result<WrittenBackup>> Write(TaskScope& scope) {
    const storage::ShardCore* core = &parts.core;
    return WriteBackup(scope, {.peers = *core->peers,
                               .client = core->client,
                               .back_up_features = core->back_up_features,
                               .schema_archive = *core->schema_archive,
                               .schema_pages = schema_pages,
                               .failures = failures,
                               .catch_up = std::bind_front(RequestCatchUp, core),
                               .register_backup = std::bind_front(RequestBackupRegistration, core),
                               .offset_bytes_max = parts.config.backup_bytes});
  }

  const ShardTier::Parts& parts;
  LogCuts cuts;
  SchemaPageWriter schema_pages;
  BackupFailures failures;
};

BackupFeature::BackupFeature(const storage::ShardCore& core, ShardTier& tier)
    : FeatureOf(core),
      tier_(tier),
      state_(std::make_shared<State>(tier)),
      create_backup_(std::get<host::UnaryMethod>(
          edge::Serve(node::v1::NodeBackups::kCreateBackup, &tier, CreateBackup).second)) {
  tier.WriteBackupsWith(std::bind_front(&State::Write, state_));
}

void BackupFeature::Start(storage::FeaturePorts& /*ports*/) {
  if (shards_.front() != this) return;
  const ShardTier::Parts& parts = tier_.parts();
  restore_methods_ = RestoreMethods({parts.host, &core_, parts.config.maintenance_bytes / 2});
}

// A call may arrive on any thread, and must find the copy that the previous call has begun.
host::Methods BackupFeature::ClientMethods() {
  const BackupFeature& first = *shards_.front();
  host::Methods methods = {
      edge::Serve(admin::v1::Restores::kCreateBackup, &core_, ForwardCreateBackup)};
  for (const auto& [name, method] : first.restore_methods_) {
    methods[name] = host::ServedOn(first.core_.host.strand, core_.host.strand,
                                   &std::get<host::UnaryMethod>(method));
  }
  return methods;
}

host::Methods BackupFeature::InternalMethods() {
  std::vector<CuttingShard> cutting;
  for (const BackupFeature* shard : shards_)
    cutting.push_back({&shard->core_.host.strand, &shard->state_->cuts});
  host::Methods methods = GroupBackupMethods(core_.coordinators);
  methods.merge(RestorePointMethods(&core_.host.strand, core_.coordinators, std::move(cutting)));
  const BackupFeature& first = *shards_.front();
  methods[node::v1::NodeBackups::kCreateBackup] =
      host::ServedOn(first.core_.host.strand, core_.host.strand, &first.create_backup_);
  return methods;
}

access::RuleTable BackupFeature::AccessRules() const { return BackupAccessRules(); }

}  // namespace weir::tier

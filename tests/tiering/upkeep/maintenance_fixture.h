// SPDX-License-Identifier: Apache-2.0
// One node that maintains the bucket of a BucketTest.
#pragma once

#include "storage/features/tiering/claim/claim_monitor.h"
#include "storage/features/tiering/maintenance/maintenance.h"
#include "storage/features/tiering/stored_backup/backup.h"
#include "storage/features/tiering/tasks/object_requests.h"
#include "tests/tiering/upkeep/bucket_fixture.h"

namespace weir::tier {

class MaintenanceTest : public BucketTest {
 protected:
  MaintenanceTest() {
    bucket_.objects()[OwnerKey(OwnerMarker{0, image_.bucket.origin, image_.cluster_id})] = {};
    bucket_.SetPageSize(5);
    SetNode(NodeId(1), metadata::NodeState::kActive);
    SetScrubRate(0);
    image_.configs.Set({.key = std::string(metadata::kBackupRetention)}, "0");
  }

  void SetNode(NodeId id, metadata::NodeState state) {
    metadata::Node node;
    node.id = id;
    node.state = state;
    node.features = {{metadata::kBucketFeature, 0, 0}};
    image_.nodes.Set(id, node);
    if (maintenance_) maintenance_->Reconsider();
  }
  void SetScrubRate(int64_t bytes_per_second) {
    image_.configs.Set({.key = "weir.remote.scrub.bytes.per.second"},
                       std::to_string(bytes_per_second));
  }

  // Or starts it again, without its memory.
  void StartNode() {
    maintenance_.reset();
    claim_.emplace(host_, &status_, nullptr, [this] { maintenance_->Reconsider(); });
    claim_->Apply(image_);
    const MetadataSource source{
        .image = [this]() -> const metadata::Image& { return stale_ ? *stale_ : image_; },
        .catch_up = std::bind_front(&MaintenanceTest::CatchUp, this)};
    maintenance_.emplace(
        Maintenance::Parts{.host = host_,
                           .self = NodeId(1),
                           .metadata = source,
                           .claim = *claim_,
                           .write_backup = std::bind_front(&MaintenanceTest::WriteBackup, this),
                           .status = status_});
    ASSERT_TRUE(world_.RunUntil([this] { return status_.maintenance.has_value(); }));
  }

  void CatchUp(Callback<void(Result<void>)> done) {
    host_.strand.Post([this, done = std::move(done)]() mutable {
      if (!has_controller_) return done(Fail(Error::Kind::kUnavailable, "no controller"));
      stale_.reset();
      done({});
    });
  }

  Bytes NextBackup() const {
    return Bytes::FromString(
        EncodeBackup({.image = stale_ ? *stale_ : image_, .follows = last_backup_}));
  }

  host::Task<Result<WrittenBackup>> WriteBackup(TaskScope& scope) {
    const WallTime now = host_.clock.WallNow();
    const BackupName name{0, ++image_.index, now, BackupToken(now, 0)};
    metadata::BackupHistory& history = image_.backups;
    if (history.size() == metadata::kBackupHistoryMax) history.erase(history.begin());
    history.push_back({name.index, name.nonce});
    Pieces content{NextBackup()};
    const auto put = co_await PutObject(scope.store(), BackupKey(image_.bucket.origin, name),
                                        std::move(content));
    if (!put) co_return std::unexpected(put.error());
    ++backup_count_;
    last_backup_ = name;
    co_return WrittenBackup{name};
  }

  // As a cluster wrote it below level 8 of the feature metadata.
  void AddUnregisteredBackup() {
    const BackupName name{0, image_.index, host_.clock.WallNow(), 1};
    bucket_.objects()[BackupKey(image_.bucket.origin, name)] = NextBackup();
    last_backup_ = name;
  }

  void RunUntilBackup() {
    ASSERT_TRUE(world_.RunUntil([this, before = backup_count_] { return backup_count_ > before; }));
  }
  // The next backup and its sweep.
  void RunRound() {
    RunUntilBackup();
    world_.RunFor(kWindow / 3);
  }
  // A sweep spares what the previous backup references, so the second one deletes today's garbage.
  void RunTwoRounds() {
    RunRound();
    RunRound();
  }

  const MaintenanceStatus& status() const { return *status_.maintenance; }

  const host::Host host_ = AddHost("node-1");
  bool has_controller_ = true;
  // What the node sees instead of image_, until it catches up.
  std::optional<metadata::Image> stale_;
  int backup_count_ = 0;
  std::optional<BackupName> last_backup_;
  Status status_;
  std::optional<ClaimMonitor> claim_;
  std::optional<Maintenance> maintenance_;
};

}  // namespace weir::tier

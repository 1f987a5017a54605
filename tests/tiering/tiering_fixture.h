// SPDX-License-Identifier: Apache-2.0
// A simulated cluster with a bucket. Helpers that take a topic mean its first partition.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/metadata/remote_log.h"
#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/core/keys.h"
#include "storage/features/tiering/core/manifest.h"
#include "storage/features/tiering/core/root.h"
#include "storage/features/tiering/status/status.h"
#include "storage/storage_node.h"
#include "tests/cluster/cluster_fixture.h"
#include "tests/sim/sim_bucket.h"

namespace weir::tier {

class TieringTest : public cluster::ClusterTest {
 protected:
  // Of segments, and so of objects.
  static constexpr int64_t kSegmentBytes = 4096;

  // One controller, and three nodes of two shards. A manifest's page has four entries.
  static cluster::ClusterShape DefaultShape();
  // `shape.bucket` is set.
  explicit TieringTest(cluster::ClusterShape shape = DefaultShape(), uint64_t seed = 7);

  void AwaitActive(const std::string& topic) {
    ASSERT_TRUE(Await([&] { return RemoteLogOf(topic).is_active; }));
    ASSERT_TRUE(changes_.AwaitNodes());
  }
  // A backup's restore point makes all records due at once.
  void PreventBackups() {
    bucket_->Intercept([](const sim::BucketRequest& request) {
      return request.key.contains("/backups/") ? std::optional(sim::BucketOutcome::kDenied)
                                               : std::nullopt;
    });
  }

  void SetUp() override;

  // With small segments, and tiered unless `configs` says otherwise.
  void CreateTopic(const std::string& topic, Configs configs = {}, int replicas = 2,
                   int partitions = 1);
  // Each value has 500 bytes, begins with its number and is a batch of its own. Returns them.
  Values Produce(const std::string& topic, int count);
  // Produces, and then produces more until all of the first `count` are in the bucket.
  Values ProduceAndUpload(const std::string& topic, int count);
  // For batches that the client cannot write, such as those of transactions.
  void AppendAtLeader(const std::string& topic, Bytes batch);
  void DeleteRecords(const std::string& topic, int64_t before);

  [[nodiscard]] bool Await(const std::function<bool()>& holds, Duration within = kPatience);
  [[nodiscard]] bool AwaitUploaded(const std::string& topic, int64_t end,
                                   Duration within = kPatience);
  void RunFor(Duration time) { cluster_.world().RunFor(time); }

  // As the controller has them; empty before the first commit.
  metadata::RemoteLog RemoteLogOf(const std::string& topic);
  Root RootOf(const std::string& topic);
  PartitionKeys KeysOf(const std::string& topic);
  // The data objects that the manifest lists.
  std::vector<ManifestEntry> ObjectsOf(const std::string& topic);
  // Verifies it.
  DataObject ContentOf(const std::string& topic, const ManifestEntry& object);

  storage::Shard& ShardOf(const std::string& topic, NodeId node);
  partition::Partition& LeaderOf(const std::string& topic);
  UploadStatus UploadStatusOf(const std::string& topic);
  // Kills the leader, waits for the next one, and starts the node again.
  void FailOver(const std::string& topic);

  const std::shared_ptr<sim::SimBucket> bucket_;

 private:
  void CollectObjects(const PartitionKeys& keys, const ObjectId& manifest,
                      std::vector<ManifestEntry>& objects);

  int produced_count_ = 0;
};

}  // namespace weir::tier

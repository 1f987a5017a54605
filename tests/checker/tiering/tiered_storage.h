// SPDX-License-Identifier: Apache-2.0
// Watches a simulated cluster and its bucket, and feeds the checkers of tiered storage: at every
// write to the bucket, at every commit of a root, and whenever a replica's high watermark rises.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/metadata/image.h"
#include "tests/checker/findings.h"
#include "tests/checker/tiering/bucket_objects.h"
#include "tests/checker/tiering/committed_log.h"
#include "tests/checker/tiering/log_start.h"
#include "tests/checker/tiering/stored_log.h"
#include "tests/cluster/cluster.h"
#include "tests/sim/sim_bucket.h"

namespace weir::checker {

// A partition of a topic that is tiered by default, or sets remote.storage.enable to either value.
struct TieredPartition {
  TieredPartition(const std::string& name, const metadata::TopicConfig& config, Findings& findings);

  // Whether committed records are never lost. If they may be, only the bucket's count as committed.
  const bool is_durable;
  CommittedLog log;
  LogStart start;
};

class TieredStorage {
 public:
  // The cluster and the bucket outlive this, and the world does not run after it is destroyed.
  TieredStorage(cluster::Cluster& cluster, sim::SimBucket& bucket);

  // After each event of the world, with the newest committed image.
  void Look(const metadata::Image& image);
  // Compares the bucket and all replicas of compacted partitions. It runs the world meanwhile.
  void CheckCompactedCopies() { CheckCopies(false); }
  // After the faults and the writers have ended: runs the world until nothing is left to upload,
  // delete or compact, and then compares all copies.
  void AwaitSettled(Duration within);

  // Null unless the partition exists and is watched. Valid until the world runs.
  TieredPartition* Find(const PartitionId& id);
  const metadata::Image& image() const { return image_; }
  const Findings& findings() const { return findings_; }

 private:
  void SawRequest(const sim::BucketRequest& request);
  void SawBackup(const std::string& key);
  void SawImage(const metadata::Image& image);
  void Configure();
  void SawCommit(const PartitionId& id, const metadata::RemoteLog& remote);
  void SawNode(const storage::StorageNode& node);

  void CheckCopies(bool is_final);
  void CheckReplica(const PartitionId& id, const std::string& node);
  std::optional<Finding> FindUnsettled();
  std::string PendingWorkOf(const PartitionId& id, const TieredPartition& partition);

  StoredLog StoredLogOf(const PartitionId& id, const metadata::RemoteLog& remote);
  LogCopy ReadBucket(const StoredLog& stored, Offset from);
  WallTime WallNow() { return cluster_.client_process().host().clock.WallNow(); }

  cluster::Cluster& cluster_;
  const sim::SimBucket& bucket_;
  Findings findings_;
  metadata::Image image_;
  BucketObjects objects_{findings_};
  std::map<PartitionId, std::unique_ptr<TieredPartition>> partitions_;
  // Written by the current event, and so not in the bucket yet.
  std::vector<std::string> new_backups_;
};

}  // namespace weir::checker

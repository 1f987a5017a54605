// SPDX-License-Identifier: Apache-2.0
// The bucket of a scenario, its checkers, and the clients of its tiered topics. Each statement adds
// one client (tests/workload/tiering) to a topic that sets remote.storage.enable:
//
//   replay orders every=50ms     a consumer that reads it again and again
//   update states every=10ms     a producer of values, tombstones and transactions
//   trim orders every=1s         an operator who calls DeleteRecords,
//   switch orders every=1s       turns tiering on and off,
//   relocate orders every=1s     or moves replicas between the disks of their nodes
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "tests/checker/history.h"
#include "tests/checker/tiering/tiered_storage.h"
#include "tests/cluster/cluster.h"
#include "tests/scenario/settings.h"
#include "tests/workload/tiering/replayer.h"

namespace weir::scenario {

class TieredTopics {
 public:
  // Also shortens the nodes' pauses and pages, so that a run of seconds reaches all of their code.
  // `cache` and `upload` are a node's memory budgets in bytes.
  static void AddBucket(uint64_t seed, const Settings& settings, cluster::ClusterShape& shape);
  static bool IsVerb(const std::string& word);

  // Both outlive this.
  TieredTopics(cluster::Cluster& cluster, sim::SimBucket& bucket)
      : cluster_(cluster), bucket_(bucket), checker_(cluster, bucket) {}

  void SetLossWindow(Duration window);
  void AddClient(const std::string& verb, const std::string& topic, const Settings& settings);

  void Look(const metadata::Image& image) { checker_.Look(image); }
  // Runs the world, and compares the copies of compacted partitions now and then.
  void RunFor(Duration time);

  void End();
  bool idle() const;
  // Once all clients are idle: waits until the bucket is up to date, and replays each topic once
  // more. Returns the replays that did not finish, in words.
  std::vector<std::string> Settle();
  // Tells the history which of the topic's records the checkers have let go.
  void AllowStarts(const std::string& topic, checker::History& history);

  sim::SimBucket& bucket() { return bucket_; }
  const checker::Findings& findings() const { return checker_.findings(); }
  // The committed offsets of the topics with an `update` statement.
  size_t updates();

 private:
  cluster::Cluster& cluster_;
  sim::SimBucket& bucket_;
  checker::TieredStorage checker_;
  Duration loss_window_{};
  std::vector<std::unique_ptr<workload::TieredClient>> clients_;
  std::map<std::string, workload::Replayer*> replayers_;
  std::set<PartitionId> updated_;
};

}  // namespace weir::scenario

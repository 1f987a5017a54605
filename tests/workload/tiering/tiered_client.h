// SPDX-License-Identifier: Apache-2.0
// What the clients of a tiered topic share, and the loop that each of them runs. They live on the
// strand of the client's process. The cluster and the checker outlive them.
#pragma once

#include <algorithm>
#include <memory>
#include <utility>

#include "tests/checker/tiering/tiered_storage.h"
#include "tests/cluster/cluster.h"
#include "tests/kafka/coordinated/agent.h"

namespace weir::workload {

struct TieredTopic {
  PartitionId IdOf(PartitionIndex index) const { return {TopicId(topic.id), index}; }
  checker::TieredPartition& PartitionAt(PartitionIndex index) const {
    return *checker.Find(IdOf(index));
  }
  const metadata::Partition& AssignmentOf(PartitionIndex index) const {
    return *checker.image().partitions.Find(IdOf(index));
  }
  kafka::coordinated::Addressee LeaderOf(PartitionIndex index) const {
    return {kafka::coordinated::Addressee::kLeader, topic.name, index};
  }

  cluster::Cluster& cluster;
  checker::TieredStorage& checker;
  // It is never deleted, and sets remote.storage.enable.
  kafka::coordinated::Topic topic;
};

// Repeats one step, with pauses of `interval` on average.
class TieredClient {
 public:
  virtual ~TieredClient() = default;

  void Begin() { host::Spawn(Run()); }
  // The current step still finishes.
  void End() { has_ended_ = true; }
  bool idle() const { return is_idle_; }

 protected:
  TieredClient(TieredTopic topic, Duration interval)
      : topic_(std::move(topic)),
        agent_(topic_.cluster.client_process().host(), topic_.cluster.kafka_bootstrap()),
        interval_(interval) {}

  virtual host::Task<void> Step() = 0;

  PartitionIndex DrawPartition() {
    return PartitionIndex(agent_.Draw(0, topic_.topic.partitions - 1));
  }
  Offset DrawOffset(Offset least, Offset most) {
    return least + agent_.Draw(0, static_cast<int>(std::max<int64_t>(most - least, 0)));
  }

  const TieredTopic topic_;
  kafka::coordinated::Agent agent_;

 private:
  host::Task<void> Run() {
    while (true) {
      co_await agent_.Sleep(interval_ * agent_.Draw(1, 200) / 100);
      if (has_ended_) co_return;
      is_idle_ = false;
      co_await Step();
      is_idle_ = true;
    }
  }

  const Duration interval_;
  bool has_ended_ = false;
  bool is_idle_ = true;
};

// Calls DeleteRecords, up to any committed offset.
std::unique_ptr<TieredClient> MakeRecordDeleter(TieredTopic topic, Duration interval);
// Turns tiering and its uploads on and off.
std::unique_ptr<TieredClient> MakeTieringSwitcher(TieredTopic topic, Duration interval);
// Calls AlterReplicaLogDirs, for any replica and any of its node's disks.
std::unique_ptr<TieredClient> MakeDiskMover(TieredTopic topic, Duration interval);
// Writes values and tombstones of a window of keys that moves on, and aborts some transactions.
std::unique_ptr<TieredClient> MakeKeyUpdater(TieredTopic topic, Duration interval);

}  // namespace weir::workload

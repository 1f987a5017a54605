// SPDX-License-Identifier: Apache-2.0
// The share partitions of the partitions that one shard leads. Each is loaded by a fetch or a wake,
// and dropped with the leadership or when it has been idle for long. One strand.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/broker/share/share_partitions.h"
#include "storage/features/queues/share/partition_driver.h"
#include "storage/features/queues/share/tenure.h"

namespace weir::share {

class ShardSharePartitions {
 public:
  explicit ShardSharePartitions(Environment environment) : environment_(std::move(environment)) {}

  // With each other shard of the node, before the first request.
  void Meet(const ShardSharePartitions& other) {
    environment_.memory.Meet(other.environment_.memory);
  }

  // As in PartitionDriver.
  void Acquire(const ShareKey& key, AcquireRequest request);
  void Purge(const ShareKey& key, Offset end, Callback<void(Answer<int64_t>)> done);
  void Wake(const ShareKey& key);
  void Acknowledge(const ShareKey& key, const std::string& member,
                   const std::vector<AckRange>& ranges, Callback<void(Answer<void>)> done);
  // Null if it is not running here.
  PartitionDriver* Find(const ShareKey& key);
  std::vector<LeaderView> Describe(const std::optional<std::string>& group);
  // The first few. The others are reported when these are dealt with.
  void ReportStalls(node::v1::HealthReport& report) const;

  // The catalog has `after` already.
  void ImageChanged(const metadata::Image& before, const metadata::Image& after);
  void LeadershipChanged(const PartitionId& partition);
  void Closing(const PartitionId& partition);

 private:
  Answer<partition::Partition*> FindLed(const PartitionId& id) const;
  Answer<PartitionDriver*> FindOrStart(const ShareKey& key);
  void Stop(const PartitionId& partition, bool even_if_led);

  Environment environment_;
  std::map<ShareKey, std::unique_ptr<PartitionDriver>> drivers_;
};

}  // namespace weir::share

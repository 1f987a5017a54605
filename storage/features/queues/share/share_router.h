// SPDX-License-Identifier: Apache-2.0
// Passes the calls of one shard's protocol adapters to the shards that run the share partitions,
// and applies a fetch's limits across its partitions. One strand.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "common/host/host.h"
#include "storage/broker/share/share_partitions.h"

namespace weir::share {

class ShardSharePartitions;

class ShareRouter final : public SharePartitions {
 public:
  struct Shard {
    host::Strand* strand = nullptr;
    ShardSharePartitions* partitions = nullptr;
  };
  // Returns an index into the shards.
  using ShardOf = std::function<size_t(const PartitionId&)>;

  // `shards` are all of the node, and `self` is the index of this one.
  ShareRouter(host::Host host, std::vector<Shard> shards, size_t self, ShardOf shard_of)
      : host_(host), shards_(std::move(shards)), self_(self), shard_of_(std::move(shard_of)) {}

  std::shared_ptr<const void> Fetch(FetchCommand command,
                                    Callback<void(std::vector<FetchedPartition>)> done,
                                    Callback<void()> let_go) override;
  void Acknowledge(Member member, const PartitionId& partition, std::vector<AckRange> ranges,
                   Callback<void(Answer<void>)> done) override;
  void Return(Member member, const PartitionId& partition,
              std::vector<AcquiredRange> ranges) override;
  void ReleaseAll(Member member, const PartitionId& partition) override;
  void Purge(std::string group, const PartitionId& partition, Offset end,
             Callback<void(Answer<int64_t>)> done) override;
  void Wake(std::string group, const PartitionId& partition) override;
  void Describe(std::optional<std::string> group,
                Callback<void(std::vector<LeaderView>)> done) override;

 private:
  class PendingFetch;

  // Calls `call` with the ShardSharePartitions that runs the partition, on its strand.
  template <class Call>
  void At(const PartitionId& partition, Call call);
  // Calls `call` with the share partition's driver, if it is running.
  template <class Call>
  void AtDriver(std::string group, const PartitionId& partition, Call call);

  host::Host host_;
  const std::vector<Shard> shards_;
  const size_t self_;
  const ShardOf shard_of_;
  uint64_t last_fetch_ = 0;
  Lifetime lifetime_;
};

}  // namespace weir::share

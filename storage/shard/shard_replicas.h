// SPDX-License-Identifier: Apache-2.0
// The replicas of one shard, with the replication, repair, scrubbing and moves that keep them. It
// tells its observers and the node what happens to them. One strand.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "common/host/agreed_clock.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "storage/broker/catalog.h"
#include "storage/broker/replicas/folder_contents.h"
#include "storage/broker/replicas/partitions.h"
#include "storage/broker/replicas/scrubber.h"
#include "storage/partition/follower_streams.h"
#include "storage/partition/healer.h"
#include "storage/partition/leader_feeds.h"
#include "storage/shard/node_link.h"
#include "storage/shard/replica_observer.h"
#include "storage/shard/shard_config.h"
#include "storage/shard/shard_directories.h"

namespace weir::broker {
class DirectoryMoves;
}  // namespace weir::broker

namespace weir::storage {

struct FeaturePorts;

class ShardReplicas final : public partition::PartitionHooks {
 public:
  // They outlive it.
  struct Parts {
    host::Host host;
    const host::AgreedClock& clock;
    const NodeLink& node;
    const KeepingConfig& config;
    const broker::Catalog& catalog;
    ShardDirectories& directories;
  };

  // `cluster` is nil if the node has not joined one.
  ShardReplicas(const Parts& parts, ClusterId cluster);
  ~ShardReplicas() override;

  // These three come before the first Publish. Observers hear an event in the order of their
  // arrival.
  void AddObserver(ReplicaObserver* observer) { observers_.push_back(observer); }
  void Use(const FeaturePorts& ports);
  void Meet(const std::vector<ShardReplicas*>& shards);
  // weir.node.v1.Replication, for this shard's network and the replicas of all `shards`.
  host::Methods Methods(const std::vector<ShardReplicas*>& shards);

  // The catalog has `after` already.
  void Publish(const metadata::Image& before, const metadata::Image& after);
  // Tells the node if its replicas have become all open, or are not any more.
  void WatchOpening();
  void SessionRenewed(uint64_t session);
  // So many shards share what throttled replicas may send and take.
  void ShareThrottle(size_t shards);
  void IsrRefused(const PartitionId& id, PartitionEpoch epoch, ErrorCode code);
  void HearVerdicts(const node::v1::LogVerdicts& verdicts);
  Answer<void> Move(const PartitionId& id, const DirectoryId& target);
  // One for each data directory.
  std::vector<broker::FolderContents> Contents() const;
  // `closed` hears whether all logs in directories that work were closed cleanly.
  void Close(Callback<void(bool clean)> closed);

  broker::Partitions& partitions() const { return *partitions_; }
  partition::LeaderFeeds& feeds() const { return *feeds_; }
  partition::Healer& healer() const { return *healer_; }
  const broker::Scrubber& scrubber() const { return *scrubber_; }

 private:
  std::optional<host::Endpoint> EndpointOf(NodeId node) const;
  void SetThrottles();
  void WatchThrottling();
  void SendReports();

  // PartitionHooks.
  void AskIsr(const node::v1::ChangeIsr& ask) override;
  void ReportLogs(const PartitionId& id, const replica::ReportLogs& report) override;
  void SuspectsLoss(const PartitionId& id) override;
  void Opened(const PartitionId& partition) override;
  void HighWatermarkRaised(const PartitionId& partition, Offset high_watermark) override;
  void HighWatermarkFell(const PartitionId& partition) override;
  void LeadershipChanged(const PartitionId& partition, std::optional<LeaderEpoch> leads) override;
  void Damaged(const PartitionId& partition) override;
  void Closing(const PartitionId& partition) override;
  void Failed(const PartitionId& partition, const Error& error) override;

  const host::Host host_;
  const NodeLink& node_;
  const broker::Catalog& catalog_;
  ShardDirectories& directories_;
  ClusterId cluster_;
  std::vector<ReplicaObserver*> observers_;

  std::unique_ptr<partition::FollowerStreams> streams_;
  std::unique_ptr<partition::LeaderFeeds> feeds_;
  std::unique_ptr<partition::Healer> healer_;
  // Other shards call the feeds and the healer through these.
  host::StreamMethod follow_;
  host::UnaryMethod copy_;
  std::shared_ptr<partition::RemoteTier> remote_tier_;
  std::unique_ptr<broker::Partitions> partitions_;
  std::shared_ptr<broker::DirectoryMoves> moves_;
  std::unique_ptr<broker::Scrubber> scrubber_;

  uint64_t session_ = 0;
  node::v1::LogReports unsent_reports_;
  host::DeadlineTimer report_timer_{host_.strand, [this] { SendReports(); }};
  bool is_throttling_ = false;
  size_t throttling_shards_ = 1;
  bool all_open_ = false;
  bool has_opened_all_ = false;
  bool is_closing_ = false;
};

}  // namespace weir::storage

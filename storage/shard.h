// SPDX-License-Identifier: Apache-2.0
// One shard of a node: a part of the replicas in each data directory, kept by one strand, whom they
// follow and who follows them, and the clients whose connections came to it.
// Shards share nothing but the image, which is a value: what is for another one is posted there.
//
// All calls on its strand, which nothing blocks. A shard is made before its strand runs, and
// destroyed when it runs no more.
#pragma once

#include <cstddef>
#include <limits>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/access/security_config.h"
#include "common/host/agreed_clock.h"
#include "common/host/host.h"
#include "storage/broker/catalog.h"
#include "storage/broker/controller_calls.h"
#include "storage/broker/directories/directory.h"
#include "storage/broker/memory/records_bounds.h"
#include "storage/broker/producer_ids.h"
#include "storage/broker/records.h"
#include "storage/broker/replicas/folder_contents.h"
#include "storage/broker/replicas/partitions.h"
#include "storage/broker/replicas/scrubber.h"
#include "storage/coordinator/internal_topics.h"
#include "storage/features/tiering/config.h"
#include "storage/features/tiering/status/status.h"
#include "storage/journal/journal.h"
#include "storage/kafka/connection/clients.h"
#include "storage/kafka/requests/topics/missing_topics.h"
#include "storage/kafka_listener.h"
#include "storage/partition/follower_streams.h"
#include "storage/partition/healer.h"
#include "storage/partition/leader_feeds.h"

// Named alone: few of those who use a shard look into them.
namespace weir::broker {
class DirectoryMoves;
}  // namespace weir::broker

namespace weir::coordinator {
class Coordinators;
class StableOffsetMonitor;
}  // namespace weir::coordinator

namespace weir::access {
class Guard;
struct SecurityServices;
}  // namespace weir::access

namespace weir::failover {
class PeerMonitor;
}  // namespace weir::failover

namespace weir::queues {
class QueueService;
}  // namespace weir::queues

namespace weir::route {
class ShardRoutes;
}  // namespace weir::route

namespace weir::share {
class ShardSharePartitions;
class SharePartitions;
}  // namespace weir::share

namespace weir::statistics {
class StatisticsService;
}  // namespace weir::statistics

namespace weir::tier {
class ShardMonitor;
class ShardTier;
}  // namespace weir::tier

namespace weir::storage {

class HealthReporter;
class InternalClient;

// How a node keeps its records.
struct KeepingConfig {
  // On the whole node.
  broker::RecordsBounds bounds;
  // So many bytes of records stay in memory after they were written, on the whole node.
  size_t recent_bytes = 16 << 20;
  // When a disk counts as full.
  broker::RoomConfig room;
  // So many files may be open at a time for what lies in all data folders together.
  size_t files_max = std::numeric_limits<size_t>::max();
  // How fast what lies on the disks is compared with its checksums.
  broker::ScrubConfig scrub;
  // Of each data folder.
  journal::JournalOptions journal;
  compaction::CleanerOptions cleaning;
  // For requests of Kafka's clients that are being read or answered, on the whole node.
  int64_t request_bytes = 192 << 20;
  // For the state of the records that wait in queues, on the whole node.
  int64_t queue_bytes = 256 << 20;
  // Replication has the memory that it would have if so many nodes shared that of one.
  size_t replication_divisor = 1;
  // Whether the node samples its traffic for Statistics.GetHistory.
  bool keeps_history = true;
  tier::TierConfig tier;
};

// Where a node serves clients, and other nodes.
struct Listening {
  host::Endpoint client;
  host::Endpoint internal;
  std::vector<KafkaListener> kafka = {};
};

// What a shard tells its node, on the node's strand.
class ShardEvents {
 public:
  virtual ~ShardEvents() = default;
  // The shard has applied the image of this index; said when it was published, and when asked for.
  virtual void ImageApplied(size_t shard, LogIndex index) = 0;
  // For the controller; as partition::PartitionHooks and broker::FailedReplicas say it. `session`:
  // as SessionRenewed told it last. An ask of an earlier one is made again.
  virtual void AskIsr(uint64_t session, const node::v1::ChangeIsr& ask) = 0;
  virtual void FailReplica(const PartitionId& partition, LeaderEpoch epoch, bool is_lost) = 0;
  virtual void RoomChanged(const DirectoryId& directory, const broker::RoomLeft& left) = 0;
  // It works no more, and nothing is written there until the process starts again.
  virtual void DirectoryFailed(const DirectoryId& directory, const Error& error) = 0;
  // Each replica that the image puts there is open, or has failed; or some are yet to come.
  virtual void OpeningChanged(size_t shard, bool all_open) = 0;
  // It has replicas that are throttled; or none any more.
  virtual void ThrottlingChanged(size_t shard, bool is_throttling) = 0;
};

class Shard final : public partition::PartitionHooks {
 public:
  struct Folder {
    std::string path;
    DirectoryId id;
    host::Disk* disk = nullptr;
    // As in broker::DirectoryShare.
    size_t owner = 0;
  };
  // Of whom it is a part.
  struct Node {
    NodeId id;
    host::Strand& strand;
    ShardEvents* events;
    broker::ProducerIds* producer_ids;
    broker::ControllerCalls* controllers;
    failover::PeerMonitor* peer_monitor;
    // They have equal parts of each memory budget.
    size_t shards;
    const access::SecurityConfig& security;
  };

  // All that is named outlives it.
  Shard(host::Host host, size_t number, Node node, KeepingConfig config);
  ~Shard() override;

  // From any strand.
  host::Strand& strand() const { return host_.strand; }

  // Opens the journals of the folders that it owns; `files_max` files are open at a time in each
  // folder. One that does not work is told to the node before `opened` comes. `cluster`: nil where
  // the node has not joined one. Every shard gets the same folders, in the same order.
  void Open(std::vector<Folder> folders, size_t files_max, ClusterId cluster,
            Callback<void()> opened);

  // All shards of the node, once all are open. `met` comes when it has reached every journal.
  // Before it listens.
  void Meet(std::vector<Shard*> shards, Callback<void()> met);
  // Serves what it has, and `of_node`: as the first of the process, or beside the first.
  Result<Listening> Listen(const Listening& at, host::Methods of_node);
  Result<void> ListenBeside(const Listening& at, host::Methods of_node);
  void SetServing(bool serving) { host_.network.SetServing(serving); }
  // A client that speaks Kafka's protocol, from now on.
  void Welcome(kafka::Arrived arrived) { clients_->Welcome(std::move(arrived)); }

  void Publish(const metadata::Image& before, const metadata::Image& after);
  // Says again what it has applied.
  void TellApplied();
  void SessionRenewed(uint64_t session);
  // What is known of the time that the cluster's clocks show.
  void LearnTime(const host::ClusterTime& time) { clock_.Learn(time); }
  // So many shards share what throttled replicas may send and take.
  void ShareThrottle(size_t shards);
  void IsrRefused(const PartitionId& partition, PartitionEpoch epoch, ErrorCode code);
  // Gives it up, once.
  void FailDirectory(const DirectoryId& id, const Error& error);

  // `closed` hears whether all logs that lie in folders that work were closed well.
  void CloseLogs(Callback<void(bool clean)> closed);
  // Closes the journals that it owns, after every shard has closed its logs.
  void CloseDirectories(Callback<void()> closed);

  // Null before it is open.
  broker::Partitions* partitions() const { return partitions_.get(); }
  const partition::Healer* healer() const { return healer_.get(); }
  const broker::Scrubber* scrubber() const { return scrubber_.get(); }
  const broker::Records* records() const { return records_.get(); }
  const broker::KeptRecords* kept_records() const { return kept_records_.get(); }
  coordinator::Coordinators* coordinators() const { return coordinators_.get(); }
  tier::ShardTier* tier() const { return tier_.get(); }
  // Null before Meet.
  share::SharePartitions* share_partitions() const { return share_partitions_.get(); }
  route::ShardRoutes* routes() const { return routes_.get(); }
  queues::QueueService* queues() const { return queues_.get(); }
  const kafka::Clients* clients() const { return clients_.get(); }
  tier::ShardMonitor* tier_monitor() const { return tier_monitor_.get(); }
  tier::Status& tier_status() { return tier_status_; }
  const tier::Status& tier_status() const { return tier_status_; }
  access::SecurityServices& security() const { return *security_; }
  access::Guard& guard() const { return *guard_; }
  // What the client port serves, without the guard. Empty until it listens.
  const host::Methods& client_methods() const { return client_methods_; }
  const auto& directories() const { return directories_; }

 private:
  host::Task<void> OpenFolders();
  host::Task<void> JoinFolders();
  host::Task<void> CloseJournals(bool owned);
  host::Task<void> CloseFolders();
  void MakeReplication();
  void MakeHealthChecks();
  void MakeStatistics();
  void MakeRoutes();
  void MakeTier();
  void AskControllers(std::string method, Bytes request, host::Reply reply);
  void ForwardToControllers(const host::Caller& client, std::string method, Bytes request,
                            host::Reply reply);
  kafka::Broker BrokerForClients();
  host::Task<std::vector<broker::FolderContents>> FoldersOfNode();
  void MoveReplica(PartitionId id, DirectoryId target, Callback<void(Answer<void>)> done);
  host::Methods ClientMethods(host::Methods of_node);
  host::Methods InternalMethods();
  size_t KeeperOf(const PartitionId& id) const;
  std::vector<broker::Directory*> Working() const;
  void WatchOpening();
  void WatchThrottling();
  void SetThrottles();
  template <class What>
  void TellNode(What what);

  // PartitionHooks.
  void AskIsr(const node::v1::ChangeIsr& ask) override;
  void Opened(const PartitionId& partition) override;
  void HighWatermarkRaised(const PartitionId& partition, Offset high_watermark) override;
  void HighWatermarkFell(const PartitionId& partition) override;
  void LeadershipChanged(const PartitionId& partition, std::optional<LeaderEpoch> leads) override;
  void Damaged(const PartitionId& partition) override;
  void Closing(const PartitionId& partition) override;
  void Failed(const PartitionId& partition, const Error& error) override;

  host::AgreedClock clock_;
  // With that clock.
  host::Host host_;
  tier::Status tier_status_;
  std::shared_ptr<tier::ShardMonitor> tier_monitor_;
  const size_t number_;
  const Node node_;
  const KeepingConfig config_;
  ClusterId cluster_;
  log::RecentRoom recent_;
  std::vector<std::unique_ptr<broker::Directory>> directories_;
  // Of these, as it was told.
  std::set<DirectoryId> given_up_;
  std::vector<Shard*> shards_;

  // Before all that serves a caller.
  const std::unique_ptr<access::SecurityServices> security_;
  const std::unique_ptr<access::Guard> guard_;
  kafka::MissingTopics missing_topics_;
  // Before all that may still answer one of them.
  std::shared_ptr<kafka::Clients> clients_;
  broker::Catalog catalog_;
  coordinator::InternalTopics internal_topics_;
  std::unique_ptr<partition::FollowerStreams> streams_;
  std::unique_ptr<partition::LeaderFeeds> feeds_;
  std::unique_ptr<partition::Healer> healer_;
  // Of the two, as other shards call them here.
  host::StreamMethod follow_;
  host::UnaryMethod copy_;
  std::shared_ptr<tier::ShardTier> tier_;
  std::unique_ptr<broker::Partitions> partitions_;
  std::shared_ptr<broker::DirectoryMoves> moves_;
  std::unique_ptr<coordinator::Coordinators> coordinators_;
  std::unique_ptr<broker::KeptRecords> kept_records_;
  std::unique_ptr<broker::Records> records_;
  std::unique_ptr<InternalClient> client_;
  // Those that this shard runs, and the way to those of all shards.
  std::shared_ptr<share::ShardSharePartitions> shard_share_partitions_;
  std::unique_ptr<share::SharePartitions> share_partitions_;
  std::shared_ptr<route::ShardRoutes> routes_;
  std::unique_ptr<broker::Scrubber> scrubber_;
  std::unique_ptr<coordinator::StableOffsetMonitor> stable_offsets_;
  std::unique_ptr<HealthReporter> health_reporter_;
  // Only the first shard has it, and serves it for the others.
  std::unique_ptr<statistics::StatisticsService> statistics_;
  std::shared_ptr<queues::QueueService> queues_;
  host::Methods client_methods_;

  uint64_t session_ = 0;
  bool is_throttling_ = false;
  size_t throttling_shards_ = 1;
  bool all_open_ = false;
  bool has_opened_all_ = false;
  bool is_closing_ = false;
  Lifetime lifetime_;
};

}  // namespace weir::storage

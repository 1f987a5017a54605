// SPDX-License-Identifier: Apache-2.0
// A storage node, whole, above the host: what main() runs, and the simulation too. The node itself
// knows who it is and speaks with the controller; its shards keep the records, each on a strand of
// its own, the first of them on the node's.
//
// Destroying it at any moment is a crash; Stop is a stop in order. All calls on the node's strand.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/identity/data_folders.h"
#include "common/identity/folder_marks.h"
#include "common/telemetry/sheet.h"
#include "storage/address_monitor.h"
#include "storage/broker/controller_calls.h"
#include "storage/broker/producer_ids.h"
#include "storage/console/config.h"
#include "storage/descriptor_plan.h"
#include "storage/failover/disk_monitor.h"
#include "storage/failover/peer_monitor.h"
#include "storage/features/features.h"
#include "storage/kafka/connection/door.h"
#include "storage/marking.h"
#include "storage/metrics/tally.h"
#include "storage/node_disks.h"
#include "storage/participation.h"
#include "storage/recovery/witness.h"
#include "storage/session/session.h"
#include "storage/shard/shard.h"
#include "storage/shard_pulses.h"

namespace weir::console {
class Listener;
}  // namespace weir::console

namespace weir::storage {

struct StorageNodeConfig {
  NodeId id;
  // Where clients and where the other nodes find it: to bind, and to be told to them. An empty
  // advertised one is the one that was bound.
  Listening listen;
  Listening advertised;
  // Nobody has asked for Kafka's listeners: where their ports are taken, the node does without.
  bool may_lack_kafka = false;
  DescriptorConfig descriptors;
  std::vector<host::Endpoint> controllers;
  // Addresses that stay, and lead to any of them.
  std::vector<host::Endpoint> controller_seeds;
  std::string rack;
  std::string version;
  // How long a stop in order may wait for the leaderships to move.
  Duration stop_patience = std::chrono::seconds(20);
  // And before that, while a partition would have too few in sync without this node.
  Duration stop_wait{};
  KeepingConfig keeping;
  FeatureConfigs features;
  access::SecurityConfig security;
  // Unary, and served to clients beside its own.
  host::Methods methods;
  console::Config console;
};

// One place for records.
struct NodeFolder {
  // The disk as the node's strand sees it, or why there is none.
  identity::DataPlace place;
  // The same disk as each shard's strand sees it; empty if there is none.
  std::vector<host::Disk*> disks;
};

class StorageNode final : public session::SessionEvents, public ShardEvents {
 public:
  // `shards`: the world of each, of which the first is the node's own. `failed` is told once, if
  // the process should end with these words.
  StorageNode(std::vector<host::Host> shards, std::vector<NodeFolder> data,
              StorageNodeConfig config, Callback<void(Error)> failed);
  ~StorageNode() override;

  // Opens the data folders, listens, and begins to look for the controller.
  void Start(Callback<void(Result<Listening>)> started);

  // Hands over what it leads, closes its logs and writes down that it stopped cleanly.
  void Stop(Callback<void()> stopped);

  // Whether the cluster would do without another node, as this one knows it.
  bool TakesPart();
  // All of its threads answer.
  bool is_alive() const { return pulses_.applied().has_value(); }
  host::Task<telemetry::Reading> ReadMetrics() const;

  NodeId id() const { return config_.id; }
  const metadata::Image& image() const { return session_ ? session_->image() : no_image_; }
  // Empty while it knows of none.
  host::Endpoint active_controller() const {
    return session_ ? session_->active_controller() : host::Endpoint();
  }
  // Where the console is bound; empty if it is off.
  host::Endpoint console_endpoint() const;
  // Those of the node's own strand.
  access::SecurityServices& security() const { return shards_.front()->security(); }
  // For tests, which look at all strands at once.
  const std::vector<std::unique_ptr<Shard>>& shards() const { return shards_; }
  partition::Partition* Find(const PartitionId& partition) const;
  // Of the shard that keeps it, on the same terms.
  const coordinator::Coordinators* CoordinatorsOf(const PartitionId& partition) const;

 private:
  host::Task<Result<Listening>> Open();
  host::Task<Result<void>> OpenFolders();
  host::Task<Result<void>> OpenShards();
  std::vector<Shard::Folder> FoldersOf(size_t shard) const;
  // Calls step(shard, its number, done) on every shard's strand, and waits until all are done.
  using ShardStep = std::function<void(Shard&, size_t, Callback<void()>)>;
  host::Task<void> OnAllShards(ShardStep step);
  host::Task<bool> OnShard(size_t shard, ShardStep step);
  host::Task<Result<void>> ReadWords();
  host::Task<Result<Listening>> Listen();
  Result<void> ListenForKafka(Listening* listening);
  Result<void> ListenForConsole();
  host::Task<void> CloseShards(NodeEpoch epoch);
  host::Task<bool> CloseLogsOf(Shard& shard);
  host::Task<void> WriteCleanStop(NodeEpoch epoch);
  void MakeSession();
  void MakeWitness();
  void TellLogEnds(const std::vector<PartitionId>& ids);
  void BeginSession(const Listening& listening);
  void MonitorAddresses();
  void CloseLogs();
  // What is to be done on a shard's strand: at once, where that is this one.
  template <class What>
  void Tell(Shard& shard, What what);
  template <class What>
  void TellAll(What what);
  // What the node itself answers, for a network of another strand.
  host::Methods MethodsFor(const Shard& shard);

  // SessionEvents.
  void OnRegistered(NodeEpoch epoch) override;
  void OnOutdated(const DirectoryId& directory) override;
  void OnImage(const metadata::Image& before, const metadata::Image& after) override;
  void OnIsrRefused(PartitionId partition, PartitionEpoch epoch, const Refusal& refusal) override;
  void OnLogVerdicts(const node::v1::LogVerdicts& verdicts) override;
  void OnClusterTime(const host::ClusterTime& time) override;
  bool Admits(const metadata::Image& snapshot) override { return witness_->Admits(snapshot); }
  void OnCutOff(bool is_cut_off) override;
  void OnStopUnanswered() override;
  void OnMayStop() override;
  void OnRefused(const Refusal& refusal) override;
  std::optional<LogIndex> AppliedIndex(const metadata::Image& image) const override;
  void AddTo(node::v1::Heartbeat& heartbeat) override {
    for (const auto& [id, monitor] : disk_monitors_) disks_.Measured(id, monitor->Read(image()));
    disks_.AddTo(heartbeat);
    peer_monitor_.AddTo(heartbeat);
  }
  // ShardEvents.
  void ImageApplied(size_t shard, LogIndex index) override;
  void AskIsr(uint64_t session, const node::v1::ChangeIsr& ask) override;
  void ReportLogs(uint64_t session, const node::v1::LogReports& reports) override;
  void FailReplica(const PartitionId& partition, LeaderEpoch epoch, bool is_lost) override;
  void RoomChanged(const DirectoryId& id, const broker::RoomLeft& left) override {
    disks_.RoomChanged(id, left);
  }
  void DirectoryFailed(const DirectoryId& id, const Error& error) override;
  void OpeningChanged(size_t shard, bool all_open) override;
  void ThrottlingChanged(size_t shard, bool is_throttling) override;

  void PlanDescriptors();
  void JoinCluster(ClusterId cluster);
  // Serves, once all that lies here is open and marked, and the controller knows what does not
  // work.
  void LetIn();
  void Fail(Error error);

  host::Host host_;
  const StorageNodeConfig config_;
  Callback<void(Error)> failed_;
  std::vector<std::unique_ptr<Shard>> shards_;
  std::vector<NodeFolder> data_;
  NodeDisks disks_;
  std::map<DirectoryId, std::unique_ptr<failover::DiskMonitor>> disk_monitors_;
  NodeEpoch previous_epoch_;
  std::vector<Incarnation> unused_incarnations_;
  identity::FolderMarks marks_;

  broker::ProducerIds producer_ids_;
  broker::ControllerCalls controller_calls_;
  failover::PeerMonitor peer_monitor_;
  host::Methods own_methods_;
  std::optional<DescriptorPlanner> descriptor_planner_;
  DescriptorPlan descriptor_plan_;
  std::unique_ptr<kafka::Door> door_;
  std::vector<KafkaListener> kafka_listeners_;
  std::vector<std::unique_ptr<AddressMonitor>> address_monitors_;
  std::unique_ptr<console::Listener> console_;
  std::unique_ptr<session::Session> session_;
  std::optional<Marking> marking_;
  std::unique_ptr<Witness> witness_;
  const metadata::Image no_image_;

  ShardPulses pulses_;
  // How many sessions there have been.
  uint64_t sessions_ = 0;
  // Whose replicas are not all open; who has throttled ones.
  std::set<size_t> opening_;
  std::set<size_t> throttling_;
  Participation participation_;
  metrics::Tally tally_;
  Callback<void()> stopped_;
  bool is_serving_ = false;
  bool stopping_ = false;
  bool closing_logs_ = false;
  Lifetime lifetime_;
};

}  // namespace weir::storage

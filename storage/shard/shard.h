// SPDX-License-Identifier: Apache-2.0
// One shard of a node: a part of the replicas in each data directory, kept by one strand, whom they
// follow and who follows them, and the clients whose connections came to it.
// Shards share nothing but the image, which is a value: what is for another one is posted there.
//
// All calls on its strand, which nothing blocks. A shard is made before its strand runs, and
// destroyed when it runs no more.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <vector>

#include "common/host/agreed_clock.h"
#include "storage/broker/records.h"
#include "storage/coordinator/internal_topics.h"
#include "storage/kafka/connection/clients.h"
#include "storage/kafka/requests/topics/missing_topics.h"
#include "storage/shard/shard_directories.h"
#include "storage/shard/shard_replicas.h"

// Named alone: few of those who use a shard look into them.
namespace weir::coordinator {
class Coordinators;
class StableOffsetMonitor;
}  // namespace weir::coordinator

namespace weir::access {
class Guard;
struct SecurityServices;
}  // namespace weir::access

namespace weir::storage {

class Feature;
class FeatureList;
class HealthReporter;
struct ShardCore;

class Shard final {
 public:
  using Folder = ShardDirectories::Folder;
  using MakeFeatures = std::function<std::vector<std::unique_ptr<Feature>>(const ShardCore&)>;

  Shard(host::Host host, size_t number, NodeParts node, KeepingConfig config,
        MakeFeatures make_features);
  ~Shard();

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
  // Replaces what Open was given.
  void SetFilesMax(size_t files_max) { directories_.SetFilesMax(files_max); }
  // Gives it up, once.
  void FailDirectory(const DirectoryId& id, const Error& error) { directories_.Fail(id, error); }

  // As in broker::Partitions.
  void AwaitHandovers(Callback<void()> done);
  // `closed` hears whether all logs that lie in folders that work were closed well.
  void CloseLogs(Callback<void(bool clean)> closed);
  // Closes the journals that it owns, after every shard has closed its logs.
  void CloseDirectories(Callback<void()> closed);

  // Null before it is open.
  broker::Partitions* partitions() const { return replicas_ ? &replicas_->partitions() : nullptr; }
  coordinator::Coordinators* coordinators() const { return coordinators_.get(); }
  const broker::Records* records() const { return records_.get(); }
  // Only once it is open.
  ShardReplicas& replicas() const { return *replicas_; }
  const ShardCore& core() const { return *core_; }
  const FeatureList& features() const { return *features_; }
  coordinator::StableOffsetMonitor& stable_offsets() const { return *stable_offsets_; }
  HealthReporter& health_reporter() const { return *health_reporter_; }
  // Null before Meet.
  kafka::Clients* clients() const { return clients_.get(); }
  access::SecurityServices& security() const { return *security_; }
  access::Guard& guard() const { return *guard_; }
  // What the client port serves, without the guard. Empty until it listens.
  const host::Methods& client_methods() const { return client_methods_; }
  const auto& directories() const { return directories_.all(); }

 private:
  void MakeCore(ClusterId cluster);
  void MakeFeatureList();
  host::Methods ClientMethods(host::Methods of_node);
  host::Methods InternalMethods();

  host::AgreedClock clock_;
  // With that clock.
  const host::Host host_;
  const NodeLink node_;
  const KeepingConfig config_;
  const MakeFeatures make_features_;
  ShardDirectories directories_;
  std::vector<Shard*> shards_;

  // Before all that serves a caller.
  const std::unique_ptr<access::SecurityServices> security_;
  const std::unique_ptr<access::Guard> guard_;
  kafka::MissingTopics missing_topics_;
  // Before all that may still answer one of them.
  std::shared_ptr<kafka::Clients> clients_;
  broker::Catalog catalog_;
  coordinator::InternalTopics internal_topics_;
  std::unique_ptr<ShardReplicas> replicas_;
  std::unique_ptr<coordinator::Coordinators> coordinators_;
  std::unique_ptr<ReplicaObserver> coordinator_observer_;
  std::unique_ptr<broker::KeptRecords> kept_records_;
  std::unique_ptr<broker::Records> records_;
  std::unique_ptr<ShardCore> core_;
  std::unique_ptr<FeatureList> features_;
  std::unique_ptr<coordinator::StableOffsetMonitor> stable_offsets_;
  std::unique_ptr<HealthReporter> health_reporter_;
  host::Methods client_methods_;

  bool is_closing_ = false;
  Lifetime lifetime_;
};

}  // namespace weir::storage

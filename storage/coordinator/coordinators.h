// SPDX-License-Identifier: Apache-2.0
// The coordinators of one shard: one for each replica of an internal topic that it keeps, loaded
// and stopped as its partitions say. One strand.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "common/host/agreed_clock.h"
#include "storage/coordinator/coordinator.h"
#include "storage/coordinator/desk.h"
#include "storage/coordinator/group/groups.h"
#include "storage/coordinator/marker_delivery.h"
#include "storage/coordinator/transaction_gate.h"

namespace weir::coordinator {

class Coordinators final : public Desk {
 public:
  // Of the shard that keeps a partition; of any, where none does.
  using KeeperOf = std::function<Coordinators&(const PartitionId&)>;

  // All that is named outlives it.
  Coordinators(host::Host host, const host::AgreedClock& clock, NodeId self,
               const broker::Catalog& catalog, const broker::Partitions& partitions,
               KeeperOf keeper_of);
  ~Coordinators() override;

  // From now on a regular expression matches only topics that its member may describe.
  // `authorizer` belongs to this strand, and outlives this.
  void EnforceAcls(const security::Authorizer& authorizer) { authorizer_ = &authorizer; }

  void ImageChanged() { config_.reset(); }
  // As in PartitionHooks.
  void Opened(const PartitionId& id);
  void HighWatermarkRaised(const PartitionId& id);
  void HighWatermarkFell(const PartitionId& id);
  void LeadershipChanged(const PartitionId& id);
  void Closing(const PartitionId& id);

  // Desk.
  const metadata::Image& image() const override { return peers_.image(); }
  Peers& peers() override { return peers_; }
  void Submit(const PartitionId& home, std::string key, group::Command command,
              Told<group::Outcome> told) override;
  void Submit(const PartitionId& home, std::string key, txn::Command command,
              Told<txn::Outcome> told) override;
  void CommitWithin(broker::TransactionalWrite transaction, std::string group, group::Commit commit,
                    Callback<void(Answer<group::Verdicts>)> done) override;
  void WriteMarker(MarkerWrite wish, Callback<void(Answer<void>)> done) override;

  // The committed state of a partition of __consumer_offsets that this node coordinates.
  void ReadGroups(const PartitionId& id, Callback<void(Answer<group::State>)> done);
  // The same for a reader that needs several calls: for a minute after a call that `is_first`,
  // those with the same `snapshot` get the state that it got.
  void ReadGroupsSnapshot(const PartitionId& id, uint64_t snapshot, bool is_first,
                          Callback<void(Answer<group::State>)> done);
  // As in MarkerDelivery, for a partition of __transaction_state that this node coordinates.
  void PauseCommits(const PartitionId& id, PauseRequest request, PauseCallback done);
  void ResumeCommits(const PartitionId& id, uint64_t pause, Callback<void(Answer<void>)> done);

  TransactionGate& gate() { return gate_; }
  // Null where it keeps no such replica.
  const Coordinator<group::Groups>* FindGroups(const PartitionId& id) const;
  const Coordinator<txn::Transactions>* FindTransactions(const PartitionId& id) const;

 private:
  template <class Core>
  using ByHome = std::map<PartitionId, Coordinator<Core>>;

  // Runs `call(keeper, done)` there: at once, if that is here. `done` comes here, and later.
  template <class Done, class Call>
  void AtKeeper(const PartitionId& id, Done done, Call call);
  template <class Core>
  void SubmitHere(ByHome<Core>& all, const PartitionId& home, const std::string& key,
                  const typename Core::Command& command, Told<typename Core::Outcome> told);
  Told<txn::Outcome> HeldDuringPause(const PartitionId& home, std::string id,
                                     Told<txn::Outcome> told);
  void WriteMarkerHere(partition::Partition& partition, const records::Marker& marker,
                       Callback<void(Answer<void>)> done);
  Answer<group::State> CommittedGroups(const PartitionId& id) const;
  Refusal WhyNotActive(const PartitionId& home) const;
  Surroundings Around();

  host::Host host_;
  const host::AgreedClock& clock_;
  const broker::Partitions& partitions_;
  const KeeperOf keeper_of_;
  Peers peers_;
  TransactionGate gate_;
  const security::Authorizer* authorizer_ = nullptr;
  // Of the image, once it was needed.
  std::optional<metadata::CoordinatorConfig> config_;
  // The image as of its last change other than a commit of remote logs. Those are frequent, and a
  // group compares all its subscriptions with each new image.
  metadata::Image decision_image_;
  ByHome<group::Groups> groups_;
  ByHome<txn::Transactions> transactions_;
  std::map<PartitionId, MarkerDelivery> deliveries_;
  std::map<std::pair<PartitionId, uint64_t>, group::State> snapshots_;
  Lifetime lifetime_;
};

}  // namespace weir::coordinator

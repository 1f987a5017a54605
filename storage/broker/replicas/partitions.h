// SPDX-License-Identifier: Apache-2.0
// The replicas on this node: opened, led, followed and dropped as the image says, each in the data
// directory that its record names. One strand.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/host/agreed_clock.h"
#include "common/host/host.h"
#include "common/host/once_per_turn.h"
#include "common/metadata/image.h"
#include "storage/broker/directories/directory.h"
#include "storage/broker/replicas/compacted_logs.h"
#include "storage/broker/replicas/failed_replicas.h"
#include "storage/broker/replicas/kept_replicas.h"
#include "storage/broker/replicas/replica_folders.h"
#include "storage/partition/follower_streams.h"
#include "storage/partition/partition.h"

namespace weir::broker {

class Partitions {
 public:
  // `clock`, by which records are deleted for their age, `directories`, `hooks` and `streams`
  // outlive this. `settled` hears when a large change has been carried out.
  Partitions(host::Host host, const host::AgreedClock& clock, NodeId self,
             std::vector<Directory*> directories, partition::PartitionHooks* hooks,
             partition::FollowerStreams* streams, Callback<void()> settled,
             FailedReplicas::Tell tell_failed);
  ~Partitions();
  Partitions(const Partitions&) = delete;
  Partitions& operator=(const Partitions&) = delete;

  // Adds to a state what the root of its remote log says, whose format only the tier knows.
  using ReadRoot = void (*)(partition::PartitionState& state);
  // Before the first Publish. `tier` is used until Close, and is null on a node without a bucket.
  void UseTier(partition::RemoteTier* tier, ReadRoot read_root) {
    tier_ = tier;
    read_root_ = read_root;
  }

  // Before the first Publish: the previous process may not have closed its logs. If only that
  // process has crashed, the page cache still has what it wrote.
  void NoteCrash(bool has_page_cache) {
    has_crashed_ = true;
    has_page_cache_ = has_page_cache;
  }

  // Brings what is here in line with the image: a small change at once, a large one bit by bit. The
  // first one also removes folders of partitions that the cluster does not keep here any more.
  void Publish(const metadata::Image& before, const metadata::Image& after);

  // Null where it is not here.
  partition::Partition* Find(const PartitionId& id) const;

  // The first in the directory from `from` on, or behind it; null where there is none.
  enum class Bound { kFrom, kBehind };
  partition::Partition* FirstIn(const Directory& directory, const PartitionId& from,
                                Bound bound) const;

  // visit(const partition::Partition&) for all that lie there.
  template <class Visit>
  void ForEachIn(const Directory& directory, Visit visit) const {
    for (const auto& [id, held] : kept_.here()) {
      if (held.directory == &directory) visit(std::as_const(*held.partition));
    }
  }

  // Every replica that was put here has opened its log, or failed. Asked after each opening, it
  // costs no more than they are in all.
  bool all_open();

  // Of all that lie there; of one that is not open yet, what is known of it.
  OffsetCheckpoint HighWatermarksIn(const Directory& directory) const;

  // Where the replica lies that is held here; null where none is.
  Directory* DirectoryOf(const PartitionId& id) const;
  // The directory does not work any more: neither does what lies in it. The rest goes on.
  void DirectoryFailed(const Directory& directory, const Error& error);
  // A replica's log failed, and the rest of its disk did not: for want of something that comes
  // back, such as room, or because it cannot be believed. It is opened anew by and by, never to
  // lead in the epoch in which it led before; what cannot be opened begins anew, empty, once
  // somebody else has it. Until then it refuses.
  void OpenAgain(const PartitionId& id) { failed_.Add(id); }

  // Takes effect at once. Nothing: the move is over, and its target may be opened.
  void SetMove(const PartitionId& id, std::optional<ReplicaMove> move);
  ReplicaFolders& folders() { return folders_; }
  const KeptReplicas& kept() const { return kept_; }

  // Whether a producer may append so much to it, by whose it is and the room that is left.
  Answer<void> AdmitAppend(const PartitionId& id, uint64_t bytes) const;

  // Whether its records may be deleted from the front: not where they are kept by key alone.
  Answer<void> AdmitDelete(const PartitionId& id) const;

  // Some of them may send or take no more than this node's rate for throttled replicas allows.
  bool has_throttled() const { return !throttled_.empty(); }

  void SessionRenewed();

  // Its log was cut below its high watermark: what compaction knew of it is over.
  void WasCut(const PartitionId& id) { compacted_.WasCut(id); }
  // Something of its log is damaged, and will be mended with what another replica has, which may be
  // compacted less.
  void WasDamaged(const PartitionId& id) { compacted_.WasDamaged(id); }

  // Empty: it stands in none, or is not known.
  std::string RackOf(NodeId node) const;

  // Words for a caller who asked the wrong node, or for what is not there.
  Refusal WhyNotHere(const PartitionId& id) const;
  Refusal WhyNotLed(const PartitionId& id) const;

  std::vector<PartitionId> SlowHandovers() const;
  void NoteSuspectedLoss(const PartitionId& id) { suspecting_.insert(id); }
  std::map<PartitionId, Offset> SuspectedLosses() const;
  // From now on, acks=1 also waits for an in-sync follower that is far behind the others.
  void AwaitAllFollowers();
  // As in SessionEvents::OnCutOff: when the node lost its session, or nothing.
  void SetCutOff(std::optional<Instant> since);
  std::optional<Instant> cut_off_since() const { return cut_off_since_; }
  // Calls `done`, perhaps at once, when no change of leader waits for followers to catch up.
  void AwaitHandovers(Callback<void()> done);
  // Closes every log. `done` hears whether all that lie in directories that work were closed well,
  // which includes that each log that a crash has left was opened.
  void Close(Callback<void(bool clean)> done);

  size_t size() const { return kept_.here().size(); }

 private:
  std::set<PartitionId> TouchedBy(const metadata::Image& before,
                                  const metadata::Image& after) const;
  bool is_reconciled() const { return touched_.empty() && to_open_.empty(); }
  void ReconcileSome();
  // Of a large change, or of what had to wait.
  void ReconcileMore();
  bool IsPaused(const PartitionId& id) const;
  bool CanHandOver(NodeId leader) const;
  // Empty unless the first of `delayed` stops the replica's leader, and that can still hand over.
  partition::Handover::Target HandoverTo(const partition::Partition& replica,
                                         std::span<const metadata::Partition> delayed);
  // Its entry of `delayed_`, which ends with the image's record. Empty if that has no leader.
  std::vector<metadata::Partition> TakeDelayed(const PartitionId& id);
  // Takes the replica through each change of leader in turn. Returns whether the image's must wait.
  bool AwaitsHandover(const KeptReplica& held);
  // What is opened here begins with `known_high_watermark`.
  void Reconcile(const PartitionId& id, Offset known_high_watermark = Offset(0));
  void Apply(partition::Partition& here, const Directory& home, const metadata::Partition& record);
  partition::Partition& Open(const PartitionId& id, Directory& home, Offset known_high_watermark);
  void Drop(const PartitionId& id);
  void OpenAnew(const PartitionId& id);
  // Its next opening goes on with what this one is unsure of.
  partition::Partition& Leave(const PartitionId& id);
  bool HasUnopenedCrashedLog() const;
  void ArmUpkeep();
  void UpkeepSome();
  void TellOpening();

  host::Host host_;
  const host::AgreedClock& clock_;
  partition::PartitionHooks* const hooks_;
  partition::FollowerStreams* const streams_;
  partition::RemoteTier* tier_ = nullptr;
  ReadRoot read_root_ = nullptr;
  Callback<void()> settled_;
  KeptReplicas kept_;
  ReplicaFolders folders_;
  CompactedLogs compacted_;
  FailedReplicas failed_;
  // To be brought in line with the image.
  std::set<PartitionId> touched_;
  // New replicas wait here, so that a leader change of an open one does not wait for them.
  std::set<PartitionId> to_open_;
  host::OncePerTurn reconcile_more_;
  // Invariant: holds each replica here that is not known to have opened.
  std::set<PartitionId> opening_;
  // Their next opening is told of a crash.
  std::set<PartitionId> crashed_;
  // They have suspected a loss at some time.
  std::set<PartitionId> suspecting_;
  std::set<PartitionId> throttled_;
  // During a handover or a switch of directories: the last record of each leader that the replica
  // has yet to go through, in order.
  std::map<PartitionId, std::vector<metadata::Partition>> delayed_;
  bool has_crashed_ = false;
  bool has_page_cache_ = false;
  bool published_ = false;
  bool awaits_all_followers_ = false;
  std::optional<Instant> cut_off_since_;
  // The partition whose log was looked after last.
  std::optional<PartitionId> looked_after_;
  host::Strand::TimerId upkeep_timer_ = 0;
  Instant opening_told_at_;
  Lifetime lifetime_;
};

}  // namespace weir::broker

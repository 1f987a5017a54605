// SPDX-License-Identifier: Apache-2.0
// Records in and out of the partitions that this node leads, in domain words, for every edge: each
// shard of the node has one, for the clients whose connections it has, and passes on what another
// shard keeps. One strand.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "common/edge/refusal_status.h"
#include "common/host/homebound.h"
#include "common/host/host.h"
#include "storage/broker/fetch_pacer.h"
#include "storage/broker/kept_records.h"
#include "storage/broker/memory/memory_room.h"
#include "storage/broker/memory/records_bounds.h"
#include "storage/broker/memory/waiting_room.h"
#include "storage/partition/standing_watch.h"
#include "storage/traffic/traffic.h"

namespace weir::broker {

// Every edge call says who asks; authorization, quotas and audit stand here when they come.
using host::Caller;

// Who keeps a partition: the records there, and their strand.
struct Keeper {
  host::Strand* strand = nullptr;
  KeptRecords* records = nullptr;
};

class Records {
 public:
  using AppendDone = KeptRecords::AppendDone;
  using FetchDone = KeptRecords::FetchDone;
  // Who keeps it; of what is not on this node, somebody who can say so.
  using KeeperOf = std::function<Keeper(const PartitionId&)>;

  // One fetch that may wait, for CancelFetch.
  struct FetchWait;
  using FetchTicket = std::shared_ptr<FetchWait>;

  // Keepers outlive it. `append_bytes` as in RecordsBounds, of which each of `shards` has a part.
  Records(host::Host host, KeeperOf keeper_of, int64_t append_bytes, size_t shards = 1);

  // For callers that nothing holds back: what there is no room for is refused with
  // REQUEST_TIMED_OUT, after which every client tries again.
  void Append(const Caller& caller, AppendCommand command, AppendDone done);
  // For callers whose stream can be held back: what there is no room for waits for its turn. A
  // ticket says so; until `taken` comes, let nothing more in from that caller.
  std::optional<MemoryRoom::Ticket> AppendInTurn(const Caller& caller, AppendCommand command,
                                                 AppendDone done, Callback<void()> taken);
  // The same for one request's appends to several partitions: what another shard keeps goes there
  // in one message, and comes back in one. `done` has their answers, in the order of `commands`.
  // True: some wait for their turn.
  bool AppendTogether(const Caller& caller, std::vector<AppendCommand> commands,
                      Callback<void(std::vector<partition::AppendAnswer>)> done,
                      Callback<void()> taken);
  // Nobody waits for its answer any more: an append whose turn has not come is forgotten.
  void Withdraw(MemoryRoom::Ticket ticket);
  // Refuses the appends that wait behind a partition whose disk has stored nothing for a while. To
  // be called again and again while others need the memory that their requests hold.
  void RefuseStalledAppends();

  // `let_go` is called where the caller has not taken the records of the answer in time, and others
  // wait for their room: it is to drop them.
  FetchTicket Fetch(const Caller& caller, const FetchCommand& command, FetchDone done,
                    Callback<void()> let_go = nullptr);
  // Nobody waits for the answer any more.
  void CancelFetch(const FetchTicket& ticket);
  // As in partition::Watches. It fires at once if this node lacks the partition.
  void Watch(const PartitionId& partition, partition::StandingWatch watch);
  void Offsets(const Caller& caller, const PartitionId& partition,
               Callback<void(Answer<partition::OffsetsOutcome>)> done);
  // As in partition::LeaderOffsets.
  void EndOf(const Caller& caller, const PartitionId& partition, LeaderEpoch epoch,
             Callback<void(Answer<std::optional<log::LeaderEpochs::EpochEnd>>)> done);
  void OffsetForTime(const Caller& caller, const PartitionId& partition, WallTime at,
                     Callback<void(Answer<std::optional<log::TimedOffset>>)> done);
  void SkipByTime(const PartitionId& partition, WallTime at, Offset from,
                  Callback<void(Answer<Offset>)> done);
  // As in CommittedTimeLookup.
  void CommittedOffsetForTime(const PartitionId& partition, WallTime at,
                              Callback<void(CommittedTimeLookup::Found)> done);
  // Nothing: before the high watermark. A timeout of zero is the default.
  void DeleteRecords(const Caller& caller, const PartitionId& partition,
                     std::optional<Offset> before, Duration timeout,
                     Callback<void(Answer<Offset>)> done);
  // The idempotent producers that its log remembers.
  void Producers(const Caller& caller, const PartitionId& partition,
                 Callback<void(Answer<std::vector<partition::ActiveProducer>>)> done);

  Keeper KeeperFor(const PartitionId& partition) const { return keeper_of_(partition); }
  FetchPacer& fetch_pacer() { return fetch_pacer_; }
  int64_t append_bytes() const { return append_room_.taken(); }
  // Appends and fetches of one partition are counted here; whoever asks of several together does
  // it.
  traffic::Traffic& traffic() { return traffic_; }
  const traffic::Traffic& traffic() const { return traffic_; }

 private:
  bool IsHere(const Keeper& keeper) const { return keeper.strand == &host_.strand; }
  // Runs `call` where the partition is kept: at once, if that is here.
  template <class Call>
  void At(const Keeper& keeper, Call call) {
    host::CallOn(*keeper.strand, host_.strand, *keeper.records, std::move(call));
  }
  // What the keeper will call, brought back here.
  template <class... Args>
  Callback<void(Args...)> Back(const Keeper& keeper, Callback<void(Args...)> done) {
    return IsHere(keeper) ? std::move(done) : host::Homebound(host_.strand, std::move(done));
  }

  // Appends that go to one shard, and where their answers belong.
  struct Bundle;

  // What can be known here: another shard says it when the append comes there.
  Answer<void> MayAppend(const AppendCommand& command) const;
  AppendDone Counted(const Caller& caller, const AppendCommand& command, AppendDone done);
  FetchDone Counted(const Caller& caller, const FetchCommand& command, FetchDone done);
  std::optional<MemoryRoom::Ticket> WaitInTurn(AppendCommand command, AppendDone done,
                                               Callback<void()> taken);
  // Their room is taken.
  void Admit(Bundle bundle);
  void Admit(AppendCommand command, AppendDone done);

  host::Host host_;
  const KeeperOf keeper_of_;
  WaitingRoom append_room_;
  FetchPacer fetch_pacer_{host_.strand};
  traffic::Traffic traffic_;
  Lifetime lifetime_;
};

}  // namespace weir::broker

// SPDX-License-Identifier: Apache-2.0
// Records in and out of the partitions that one shard keeps, on its strand. Whether there is memory
// for an append is asked before it comes here; a fetch asks here.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/callback.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/host/host.h"
#include "storage/broker/append_gate.h"
#include "storage/broker/committed_time_lookup.h"
#include "storage/broker/early_batches.h"
#include "storage/broker/memory/read_room.h"
#include "storage/broker/transactional_write.h"
#include "storage/broker/validation_queue.h"
#include "storage/partition/partition.h"

namespace weir::broker {

class Partitions;

struct AppendCommand {
  PartitionId partition;
  // -1: all in-sync replicas. 1: the leader. 0: nobody.
  int acks = -1;
  // Zero: the default.
  Duration timeout{};
  std::optional<LeaderEpoch> leader_epoch;
  Bytes batch;
  log::Origin origin = log::Origin::kClient;
  // Of a Kafka client's batch that is transactional.
  std::optional<TransactionalWrite> transaction = {};
};

struct FetchCommand {
  PartitionId partition;
  Offset offset;
  // Zero: the default.
  size_t max_bytes = 0;
  Duration max_wait{};
  // Where the client stands. Who says it may be sent to a nearer replica, and served by one.
  std::string rack;
  // Nothing, rather than a wait for memory or a batch that is larger than max_bytes. It has no
  // max_wait.
  bool only_what_fits = false;
  partition::Isolation isolation = partition::Isolation::kUncommitted;
  // Takes the place of a shorter max_wait if the records at `offset` are only in the bucket.
  Duration download_wait{};
};

// A client's fetch that has nothing else to return waits this long for the bucket, even if its own
// max wait is shorter. It is the default of Kafka's remote.fetch.max.wait.ms.
inline constexpr Duration kDownloadWait = std::chrono::milliseconds(500);

// As it holds for what a client asks for.
Duration TimeoutWithinBounds(Duration timeout);

class KeptRecords {
 public:
  using AppendDone = Callback<void(partition::AppendAnswer)>;
  using FetchDone = Callback<void(Answer<partition::FetchOutcome>)>;
  using WaitId = partition::Partition::WaitId;

  // `partitions` outlives it. `read_bytes` as in RecordsBounds.
  KeptRecords(host::Host host, Partitions* partitions, int64_t read_bytes,
              AdmitTransactional admit_transactional);

  // It may be null. Otherwise it outlives the last append.
  void UseGate(AppendGate* gate) { gate_ = gate; }
  // What the gate would say to the batch, which is not appended. Any shard of any node can tell.
  // `done` is not called within this call.
  void AskGate(const PartitionId& partition, Bytes batch, AppendGate::Done done);

  // Whether an append may come in, as things stand. It remembers the sequence of a refused one.
  Answer<void> MayAppend(const AppendCommand& command);
  // `hold` is let go when the records are written.
  void Append(AppendCommand command, AppendDone done, std::shared_ptr<const void> hold);

  // The id is for CancelFetch, when nobody waits for the answer any more. `let_go` is called where
  // the caller has not taken the records of the answer in time, and others wait for their room: it
  // is to drop them.
  WaitId Fetch(const FetchCommand& command, FetchDone done, Callback<void()> let_go);
  void CancelFetch(const PartitionId& partition, WaitId id);

  // False: a leader serves whoever asks it, from whatever rack.
  void SendReadersToTheirRack(bool sends) { sends_to_racks_ = sends; }

  // For whoever judges by itself what it reads: where it is sent instead, if so, and the read.
  std::optional<partition::FetchOutcome> SentElsewhere(const FetchCommand& command,
                                                       const partition::Partition& partition) const;
  WaitId Read(partition::Partition& partition, const FetchCommand& command, FetchDone done,
              Callback<void()> let_go);
  Partitions& partitions() const { return *partitions_; }
  const host::Host& host() const { return host_; }

  Answer<partition::OffsetsOutcome> Offsets(const PartitionId& partition);
  // As in partition::LeaderOffsets.
  void EndOf(const PartitionId& partition, LeaderEpoch epoch,
             Callback<void(partition::LeaderOffsets::EpochEndAnswer)> done);
  void OffsetForTime(const PartitionId& partition, WallTime at,
                     Callback<void(Answer<std::optional<log::TimedOffset>>)> done);
  void SkipByTime(const PartitionId& partition, WallTime at, Offset from,
                  Callback<void(Answer<Offset>)> done);
  // As in CommittedTimeLookup.
  void CommittedOffsetForTime(const PartitionId& partition, WallTime at,
                              Callback<void(CommittedTimeLookup::Found)> done);
  // Nothing: before the high watermark.
  void DeleteRecords(const PartitionId& partition, std::optional<Offset> before, Duration timeout,
                     Callback<void(Answer<Offset>)> done);
  // Who writes to it.
  Answer<std::vector<partition::ActiveProducer>> Producers(const PartitionId& partition) const;

  int64_t read_bytes() const { return read_room_->taken(); }

 private:
  Answer<partition::Partition*> Led(const PartitionId& id) const;
  Answer<partition::Partition*> LedForAppend(const AppendCommand& command) const;
  partition::AppendRefusal Rejected(const PartitionId& id, log::BatchRejection rejection) const;
  std::optional<records::BatchHeader> ObserveSequence(const AppendCommand& command, log::Log* log);
  AppendDone ObservingRejection(PartitionId id, records::BatchHeader header, AppendDone done);
  // It has passed the validation queue, or need not. Its time is over at `deadline`.
  void AppendThroughGate(AppendCommand&& command, const records::ContentsObserver* observer,
                         Instant deadline, AppendDone done, std::shared_ptr<const void> hold);
  // It has passed the gate too.
  void AppendValidated(AppendCommand command, Instant deadline, AppendDone done,
                       std::shared_ptr<const void> hold);
  void AppendWhenAdmitted(AppendCommand command, Instant deadline, AppendDone done,
                          std::shared_ptr<const void> hold);

  host::Host host_;
  Partitions* const partitions_;
  const AdmitTransactional admit_transactional_;
  ValidationQueue validation_;
  AppendGate* gate_ = nullptr;
  EarlyBatches early_batches_;
  // Shared with what was fetched, which may outlive this.
  std::shared_ptr<ReadRoom> read_room_;
  bool sends_to_racks_ = true;
  CommittedTimeLookup time_lookup_{*this};
  Lifetime lifetime_;
};

}  // namespace weir::broker

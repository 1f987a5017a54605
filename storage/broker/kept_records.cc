// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/kept_records.h"

#include <algorithm>
#include <utility>

#include "storage/broker/epoch_check.h"
#include "storage/broker/nearest_replica.h"
#include "storage/broker/replicas/partitions.h"
#include "storage/log/format/identifier.h"

namespace weir::broker {
namespace {

constexpr Duration kTimeoutDefault = std::chrono::seconds(30);
constexpr Duration kTimeoutMost = std::chrono::minutes(15);

}  // namespace

Duration TimeoutWithinBounds(Duration timeout) {
  if (timeout <= Duration::zero()) return kTimeoutDefault;
  return std::min(timeout, kTimeoutMost);
}

KeptRecords::KeptRecords(host::Host host, Partitions* partitions, int64_t read_bytes,
                         AdmitTransactional admit_transactional)
    : host_(host),
      partitions_(partitions),
      admit_transactional_(std::move(admit_transactional)),
      validation_(host),
      read_room_(std::make_shared<ReadRoom>(host, read_bytes)) {}

Answer<partition::Partition*> KeptRecords::Led(const PartitionId& id) const {
  partition::Partition* partition = partitions_->Find(id);
  if (partition == nullptr) return std::unexpected(partitions_->WhyNotHere(id));
  if (!partition->leads()) return std::unexpected(partitions_->WhyNotLed(id));
  return partition;
}

Answer<partition::Partition*> KeptRecords::LedForAppend(const AppendCommand& command) const {
  if (command.acks < -1 || command.acks > 1) {
    return Refuse(
        ErrorCode::kInvalidRequiredAcks,
        "acks must be -1 (all), 1 (the leader) or 0 (nobody), not " + std::to_string(command.acks));
  }
  auto partition = Led(command.partition);
  if (!partition) return partition;
  auto fits = CheckEpoch((*partition)->state().assignment.leader_epoch, command.leader_epoch);
  if (!fits) return std::unexpected(fits.error());
  return partition;
}

Answer<void> KeptRecords::MayAppend(const AppendCommand& command) {
  auto led = LedForAppend(command);
  if (led) return {};
  ObserveSequence(command, nullptr);
  return std::unexpected(led.error());
}

void KeptRecords::Append(AppendCommand command, AppendDone done, std::shared_ptr<const void> hold) {
  auto partition = LedForAppend(command);
  if (auto first = ObserveSequence(command, partition ? (*partition)->settled_log() : nullptr)) {
    done = ObservingRejection(command.partition, *first, std::move(done));
  }
  if (!partition) return done(std::unexpected(partition.error()));
  if (command.origin != log::Origin::kCoordinator) {
    auto admitted =
        partitions_->AdmitAppend(command.partition, log::StoredSizeOf(command.batch.view()));
    if (!admitted) return done(std::unexpected(admitted.error()));
  }
  const Instant deadline = host_.clock.Now() + TimeoutWithinBounds(command.timeout);
  const log::LogOptions& options = (*partition)->state().log;
  if (!validation_.Concerns(command.partition, command.batch, options.admission)) {
    return AppendThroughGate(std::move(command), nullptr, deadline, std::move(done),
                             std::move(hold));
  }
  const PartitionId id = command.partition;
  ValidationQueue::Request request{std::exchange(command.batch, {}), command.origin,
                                   options.admission, options.max_batch_bytes, deadline};
  if (gate_ != nullptr) request.observer = gate_->ObserverFor(id.topic);
  auto append = [this, command = std::move(command), observer = request.observer, deadline,
                 done = std::move(done),
                 hold = std::move(hold)](ValidationQueue::Outcome validated) mutable {
    if (!validated) {
      return done(std::unexpected(Rejected(command.partition, std::move(validated.error()))));
    }
    command.batch = std::move(validated->batch);
    if (validated->growth) {
      using Holds = std::pair<std::shared_ptr<const void>, std::shared_ptr<const void>>;
      hold = std::make_shared<Holds>(std::move(hold), std::move(validated->growth));
    }
    AppendThroughGate(std::move(command), observer.get(), deadline, std::move(done),
                      std::move(hold));
  };
  validation_.Submit(id, std::move(request), lifetime_.Bind(std::move(append)));
}

void KeptRecords::AppendThroughGate(AppendCommand&& command,
                                    const records::ContentsObserver* observer, Instant deadline,
                                    AppendDone done, std::shared_ptr<const void> hold) {
  if (gate_ == nullptr || gate_->TryPass(command.partition, command.batch, observer)) {
    return AppendValidated(std::move(command), deadline, std::move(done), std::move(hold));
  }
  AppendGate::Request request{command.partition, command.batch, deadline};
  auto append = [this, command = std::move(command), deadline, done = std::move(done),
                 hold = std::move(hold)](AppendGate::Verdict verdict) mutable {
    if (!verdict) {
      return done(std::unexpected(Rejected(command.partition, std::move(verdict.error()))));
    }
    AppendValidated(std::move(command), deadline, std::move(done), std::move(hold));
  };
  gate_->Submit(std::move(request), lifetime_.Bind(std::move(append)));
}

void KeptRecords::AskGate(const PartitionId& partition, Bytes batch, AppendGate::Done done) {
  if (gate_ == nullptr) {
    return host_.strand.Post([done = std::move(done)]() mutable { done({}); });
  }
  gate_->Submit({partition, std::move(batch), host_.clock.Now() + kTimeoutDefault,
                 /*is_dry_run=*/true},
                std::move(done));
}

// `log` is null unless this node leads the partition.
std::optional<records::BatchHeader> KeptRecords::ObserveSequence(const AppendCommand& command,
                                                                 log::Log* log) {
  using enum weir::log::TransactionProtocol;
  if (!command.transaction && command.origin != weir::log::Origin::kKafkaClient)
    return std::nullopt;
  const Instant now = host_.clock.Now();
  if (log == nullptr) {
    early_batches_.Add(command.partition, command.batch, now);
    return std::nullopt;
  }
  for (const Bytes& early : early_batches_.Take(command.partition, now))
    log->ObserveSequence(early, kV1);
  return log->ObserveSequence(command.batch,
                              command.transaction && command.transaction->enlists ? kV2 : kV1);
}

KeptRecords::AppendDone KeptRecords::ObservingRejection(PartitionId id, records::BatchHeader header,
                                                        AppendDone done) {
  return lifetime_.Bind(
      [this, id, header, done = std::move(done)](partition::AppendAnswer answer) mutable {
        const partition::Partition* rejecting = answer ? nullptr : partitions_->Find(id);
        if (log::Log* log = rejecting ? rejecting->settled_log() : nullptr) {
          log->ObserveRejection(header, answer.error().code);
        }
        done(std::move(answer));
      });
}

partition::AppendRefusal KeptRecords::Rejected(const PartitionId& id,
                                               log::BatchRejection rejection) const {
  partition::AppendRefusal refusal({rejection.code, std::move(rejection.message)});
  refusal.record_errors = std::move(rejection.record_errors);
  const auto led = Led(id);
  if (led && refusal.code != ErrorCode::kRequestTimedOut) refusal.log_start = (*led)->log_start();
  return refusal;
}

void KeptRecords::AppendValidated(AppendCommand command, Instant deadline, AppendDone done,
                                  std::shared_ptr<const void> hold) {
  auto partition = LedForAppend(command);
  if (!partition) return done(std::unexpected(partition.error()));
  if (command.transaction) {
    return AppendWhenAdmitted(std::move(command), deadline, std::move(done), std::move(hold));
  }
  const Duration left = deadline - host_.clock.Now();
  if (left <= Duration::zero()) {
    return done(Refuse(ErrorCode::kRequestTimedOut,
                       "it was not appended in time: this node has too many batches to decompress "
                       "or recompress, or its transaction's coordinator was slow"));
  }
  (*partition)
      ->Append(std::move(command.batch), command.acks, left, std::move(done), command.origin,
               std::move(hold));
}

void KeptRecords::AppendWhenAdmitted(AppendCommand command, Instant deadline, AppendDone done,
                                     std::shared_ptr<const void> hold) {
  const PartitionId id = command.partition;
  TransactionalWrite wish = *std::exchange(command.transaction, std::nullopt);
  auto write = [this, command = std::move(command), deadline, done = std::move(done),
                hold = std::move(hold)](Answer<void> may) mutable {
    if (may) return AppendValidated(std::move(command), deadline, std::move(done), std::move(hold));
    // With this one every producer tries again, and knows that nothing was written.
    ErrorCode& code = may.error().code;
    if (code == ErrorCode::kCoordinatorNotAvailable) code = ErrorCode::kNotEnoughReplicas;
    done(std::unexpected(std::move(may.error())));
  };
  admit_transactional_(id, std::move(wish), lifetime_.Bind(std::move(write)));
}

KeptRecords::WaitId KeptRecords::Fetch(const FetchCommand& command, FetchDone done,
                                       Callback<void()> let_go) {
  const bool any = !command.rack.empty();
  partition::Partition* here = partitions_->Find(command.partition);
  auto partition = any && here ? Answer<partition::Partition*>(here) : Led(command.partition);
  if (!partition) {
    done(std::unexpected(partition.error()));
    return 0;
  }
  if (auto elsewhere = SentElsewhere(command, **partition)) {
    done(std::move(*elsewhere));
    return 0;
  }
  return Read(**partition, command, std::move(done), std::move(let_go));
}

KeptRecords::WaitId KeptRecords::Read(partition::Partition& partition, const FetchCommand& command,
                                      FetchDone done, Callback<void()> let_go) {
  auto part = read_room_->Enter(command.partition, command.max_bytes, std::move(let_go),
                                command.only_what_fits);
  auto answer = [room = std::weak_ptr(read_room_), part,
                 done = std::move(done)](Answer<partition::FetchOutcome> fetched) mutable {
    auto held = room.lock();
    if (held && fetched)
      fetched->records = held->Keep(std::move(part), std::move(fetched->records));
    done(std::move(fetched));
  };
  const bool any = !command.rack.empty();
  const bool is_remote = partition.is_open() && partition.readable().IsRemote(command.offset);
  const Duration max_wait =
      is_remote ? std::max(command.max_wait, command.download_wait) : command.max_wait;
  return partition.Fetch(
      command.offset, command.max_bytes, max_wait, std::move(answer), std::move(part),
      any ? partition::ReadFrom::kAnyInSync : partition::ReadFrom::kLeader, command.isolation);
}

std::optional<partition::FetchOutcome> KeptRecords::SentElsewhere(
    const FetchCommand& command, const partition::Partition& partition) const {
  if (!sends_to_racks_ || command.rack.empty() || !partition.leads()) return std::nullopt;
  auto nearest = NearestReplica(command.rack, partition.state().assignment.leader,
                                partition.InSyncWith(command.offset),
                                [this](NodeId node) { return partitions_->RackOf(node); });
  if (!nearest) return std::nullopt;
  return partition::FetchOutcome{
      .records = {},
      .next = command.offset,
      .high_watermark = partition.high_watermark(),
      .log_start = partition.log_start(),
      .nearest = nearest,
      .stable_end = partition.readable().end(partition::Isolation::kCommitted)};
}

void KeptRecords::CancelFetch(const PartitionId& partition, WaitId id) {
  if (auto* held = partitions_->Find(partition)) held->CancelFetch(id);
}

Answer<partition::OffsetsOutcome> KeptRecords::Offsets(const PartitionId& id) {
  auto partition = Led(id);
  if (!partition) return std::unexpected(partition.error());
  auto offsets = (*partition)->offsets().All();
  const auto why = partitions_->DirectoryOf(id)->cleaner().WhyNotClean(id);
  if (offsets && why) offsets->uncompacted = why->message;
  return offsets;
}

void KeptRecords::EndOf(const PartitionId& id, LeaderEpoch epoch,
                        Callback<void(partition::LeaderOffsets::EpochEndAnswer)> done) {
  auto partition = Led(id);
  if (!partition) return done(std::unexpected(partition.error()));
  (*partition)->offsets().FindEndOf(epoch, std::move(done));
}

void KeptRecords::OffsetForTime(const PartitionId& id, WallTime at,
                                Callback<void(Answer<std::optional<log::TimedOffset>>)> done) {
  auto partition = Led(id);
  if (!partition) return done(std::unexpected(partition.error()));
  (*partition)->offsets().ForTime(at, std::move(done));
}

void KeptRecords::SkipByTime(const PartitionId& id, WallTime at, Offset from,
                             Callback<void(Answer<Offset>)> done) {
  auto partition = Led(id);
  if (!partition) return done(std::unexpected(partition.error()));
  (*partition)->offsets().SkipByTime(at, from, std::move(done));
}

void KeptRecords::CommittedOffsetForTime(const PartitionId& id, WallTime at,
                                         Callback<void(CommittedTimeLookup::Found)> done) {
  host::Spawn(time_lookup_.Find(id, at), std::move(done));
}

void KeptRecords::DeleteRecords(const PartitionId& id, std::optional<Offset> before,
                                Duration timeout, Callback<void(Answer<Offset>)> done) {
  auto partition = Led(id);
  if (!partition) return done(std::unexpected(partition.error()));
  if (auto may = partitions_->AdmitDelete(id); !may) return done(std::unexpected(may.error()));
  (*partition)->DeleteRecords(before, TimeoutWithinBounds(timeout), std::move(done));
}

Answer<std::vector<partition::ActiveProducer>> KeptRecords::Producers(const PartitionId& id) const {
  auto partition = Led(id);
  if (!partition) return std::unexpected(partition.error());
  std::vector<partition::ActiveProducer> active;
  const log::Log& log = *(*partition)->log();
  for (const auto& [producer, known] : log.producers().by_id()) {
    const int32_t last = known.batches.empty() ? -1 : known.batches.back().last_sequence;
    const auto* open = log.transactions().OpenOf(producer);
    active.push_back(
        {producer, known.epoch, last, known.timestamp, open ? open->first : Offset(-1)});
  }
  // Whose transaction hangs has not written for long.
  for (const auto& [producer, open] : log.transactions().facts().open) {
    if (log.producers().by_id().contains(producer)) continue;
    active.push_back({.id = producer, .epoch = open.epoch, .transaction_first = open.first});
  }
  return active;
}

}  // namespace weir::broker

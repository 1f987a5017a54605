// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/store.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/host/sleep.h"
#include "storage/log/admission.h"
#include "storage/log/store/aborted_search.h"
#include "storage/log/store/journal_replay.h"
#include "storage/log/store/substitutes.h"

namespace weir::log {

using records::BatchHeader;

std::shared_ptr<Store> Store::Make(host::Host host, std::string folder, LogOptions options,
                                   LogEvents* events, Recovered recovered) {
  std::shared_ptr<Store> store(
      new Store(host, std::move(folder), std::move(options), events, std::move(recovered)));
  store->log_.owner = store;
  return store;
}

Store::Store(host::Host host, std::string folder, LogOptions options, LogEvents* events,
             Recovered recovered)
    : log_(host, std::move(folder), std::move(options), events, recovered),
      files_(log_),
      syncer_(log_, files_),
      recovery_point_(log_, files_, syncer_, recovered),
      appender_(log_, files_, syncer_, recovery_point_, recovered.scanned_bytes),
      retired_(log_),
      deleter_(log_, files_, recovery_point_, retired_),
      upkeep_(log_, files_, recovery_point_, appender_, deleter_, retired_),
      reader_(log_, files_),
      read_ahead_(log_, reader_),
      times_(log_, files_),
      scrub_(&log_, &files_, &recovery_point_),
      replacer_(log_, files_, recovery_point_, retired_),
      repair_({&log_, &files_, &recovery_point_, &appender_, &replacer_, &scrub_}),
      cutter_(log_, files_, syncer_, recovery_point_, appender_),
      prepender_({log_, files_, recovery_point_, appender_, deleter_, reader_, retired_}) {
  log_.give_up = [this] {
    appender_.GiveUp();
    syncer_.GiveUpUnwritten();
  };
}

host::Task<Result<void>> Store::Join(InDirectory journal, JournalCopies copies) {
  repair_.UseJournal(journal);
  return ReplayJournal({log_, syncer_, recovery_point_, appender_, std::move(copies)}, journal);
}

Answer<Appended> Store::AppendAsLeader(Bytes batch, LeaderEpoch epoch, Origin origin,
                                       WallTime now) {
  if (auto may = MayAppend(epoch); !may) return std::unexpected(may.error());
  const AdmissionRules& rules = log_.options.admission;
  auto admitted =
      AdmitFromProducer(std::move(batch), origin, rules, log_.options.max_batch_bytes, now);
  if (!admitted) return std::unexpected(admitted.error());
  BatchHeader& header = admitted->header;
  if (origin == Origin::kRoute && !PLANTED_BUG("route: a target accepts every batch")) {
    const auto latest = producers().LatestRouted(header.producer_id, header.base_offset);
    if (latest && latest->source_end > header.base_offset) {
      return Appended{.first = latest->first,
                      .last = latest->last,
                      .duplicate = true,
                      .source_end = latest->source_end};
    }
  }
  const uint64_t most = log_.options.roll.bytes;
  if (header.size() > most) {
    return Refuse(ErrorCode::kRecordListTooLarge,
                  "the batch has " + std::to_string(header.size()) +
                      " bytes; one of the topic's segments holds at most " + std::to_string(most) +
                      " (segment.bytes)");
  }
  ExpireProducers();
  auto judged = Judge(header, origin);
  if (!judged) return std::unexpected(judged.error());
  auto append_time = [&](WallTime timestamp) {
    return rules.stamps_append_time ? timestamp : WallTime{-1};
  };
  if (*judged) {
    const Producers::Batch& original = **judged;
    return Appended{original.first, original.last, true, append_time(original.timestamp)};
  }
  header.base_offset = log_.ends.end;
  header.leader_epoch = epoch;
  Pieces pieces = admitted->Stamped(header.base_offset, epoch);
  appender_.set_is_follower(false);
  appender_.Add(header, pieces, now);
  first_sequences_.Erase(header.producer_id);
  log_.recent.Add(header.base_offset, header.end_offset(), pieces);
  appender_.Start();
  return Appended{header.base_offset, header.last_offset(), false,
                  append_time(header.max_timestamp), std::move(pieces)};
}

Answer<std::optional<Producers::Batch>> Store::Judge(const BatchHeader& header,
                                                     Origin origin) const {
  // This may be the retry of a batch that the producer state lacks, and that a repair brings back.
  if (origin != Origin::kCoordinator && header.producer_id >= ProducerId(0) &&
      awaits_producer_state()) {
    return Refuse(ErrorCode::kNotLeaderOrFollower,
                  "the log has yet to rebuild its producer state after a corruption; try again");
  }
  // A coordinator never writes anything twice, and so has no sequences. A route's have gaps.
  if (origin == Origin::kCoordinator || origin == Origin::kRoute) return std::nullopt;
  if (!header.is_transactional() && log_.folds.transactions.OpenOf(header.producer_id)) {
    return Refuse(
        ErrorCode::kInvalidTxnState,
        "producer " + std::to_string(header.producer_id.value()) +
            " has an open transaction here; until that ends, its batches are transactional");
  }
  if (origin == Origin::kResumable) {
    RETURN_IF_ERROR(producers().CheckNoOverlap(header));
  }
  if (auto first = first_sequences_.Check(header); !first) return std::unexpected(first.error());
  return log_.folds.producers.Judge(header, origin == Origin::kKafkaClient
                                                ? Producers::Strangers::kBeginAnywhere
                                                : Producers::Strangers::kBeginWithZero);
}

std::optional<BatchHeader> Store::ObserveSequence(const Bytes& batch,
                                                  TransactionProtocol protocol) {
  const auto header = records::ParseHeader(batch.view());
  if (!header || header->base_sequence < 0) return std::nullopt;
  ExpireProducers();
  const ProducerId producer = header->producer_id;
  if (producers().by_id().contains(producer) || transactions().OpenOf(producer))
    return std::nullopt;
  first_sequences_.Observe(*header, protocol, log_.host.clock.Now());
  return *header;
}

void Store::ExpireProducers() {
  log_.folds.producers.Forget(
      log_.host.clock.Now(), log_.options.admission.forgets_producers_after,
      [this](ProducerId producer) { return transactions().OpenOf(producer) != nullptr; });
}

Answer<void> Store::AppendAsFollower(Bytes batches, LeaderEpoch epoch) {
  if (auto may = MayAppend(epoch); !may) return may;
  auto& [epochs, producers, transactions] = log_.folds;
  LeaderEpoch least = epochs.latest().value_or(LeaderEpoch(0));
  const Offset next = NextFromLeader(batches);

  auto admitted = AdmitFromLeader(std::move(batches), next, least, epoch);
  if (!admitted) return std::unexpected(admitted.error());
  const Producers before =
      PLANTED_BUG("log: a follower forgets producers") ? producers : Producers();
  const WallTime now = log_.host.clock.WallNow();
  ExpireProducers();
  appender_.set_is_follower(true);
  log_.unconfirmed_from = Offset::Max();
  if (next < log_.ends.end) appender_.BeginBelowStart(next);
  for (auto& [header, bytes] : *admitted) {
    appender_.Add(header, {bytes}, now);
    first_sequences_.Erase(header.producer_id);
    log_.recent.Add(header.base_offset, header.end_offset(), {bytes});
  }
  if (PLANTED_BUG("log: a follower forgets producers")) producers = before;
  if (next < log_.ends.start) epochs.DropBefore(log_.ends.start);
  appender_.Start();
  return {};
}

// The leader's log may begin within a batch, which it sends whole; and so may this one.
Offset Store::NextFromLeader(const Bytes& batches) const {
  const Offset end = log_.ends.end;
  auto first = records::ParseHeader(batches.view());
  const bool is_empty = log_.ends.start == end && appender_.is_empty();
  if (!first || !is_empty || first->base_offset >= end || first->end_offset() <= end) return end;
  // A truncation to the log start offset leaves the deleted batches before that one in their file.
  const bool follows = log_.segments.empty() || log_.segments.back()->end() <= first->base_offset;
  return follows ? first->base_offset : end;
}

Answer<void> Store::MayAppend(LeaderEpoch epoch) const {
  const Turns& turns = log_.turns;
  if (turns.failed()) {
    return Refuse(ErrorCode::kKafkaStorageError,
                  "the log takes nothing more since its disk failed: " + turns.failed()->message);
  }
  if (turns.is_closed()) return Refuse(ErrorCode::kKafkaStorageError, "the log is closed");
  if (turns.HasChanges()) {
    return Refuse(ErrorCode::kKafkaStorageError, "the log is being cut; try again when it is");
  }
  LeaderEpoch latest = log_.folds.epochs.latest().value_or(LeaderEpoch(0));
  if (epoch < latest) {
    return Refuse(ErrorCode::kFencedLeaderEpoch,
                  "leader epoch " + std::to_string(epoch.value()) + " is over; the log has " +
                      "batches of epoch " + std::to_string(latest.value()));
  }
  return {};
}

void Store::SetOptions(const LogOptions& options) {
  CHECK_EQ(options.flush, log_.options.flush) << "what is durable is not changed under way";
  CHECK_EQ(options.compacted, log_.options.compacted) << "compaction begins with a log opened anew";
  log_.options = options;
}

void Store::Truncate(Offset end, Callback<void(Result<void>)> done) {
  log_.turns.AskChange();
  log_.segments.AboutToBeCut();
  log_.Spawn(Change(cutter_.Cut(end), Then::kGoOn), std::move(done));
}

void Store::Restart(Offset start, Producers inherited, Callback<void(Result<void>)> done) {
  CHECK_GE(start, Offset(0));
  log_.turns.AskChange();
  log_.segments.AboutToBeCut();
  log_.Spawn(Change(cutter_.Empty(start, std::move(inherited)), Then::kGoOn), std::move(done));
}

void Store::Close(Callback<void(Result<void>)> done) {
  log_.turns.AskChange();
  log_.Spawn(Change(cutter_.CloseCleanly(), Then::kLeaveJournal), std::move(done));
}

host::Task<Result<void>> Store::Change(host::Task<Result<void>> change, Then then) {
  Turns& turns = log_.turns;
  co_await host::Yield(log_.host.strand);
  co_await turns.BeforeChange();
  Turns::Busy busy(turns, Work::kChange);
  Result<void> changed;
  if (turns.IsOver()) {
    changed = log_.Over();
  } else {
    changed = co_await std::move(change);
  }
  if (!changed && !turns.is_closed()) log_.Fail(changed.error());
  if (then == Then::kLeaveJournal) syncer_.Leave();
  turns.ChangeDone();
  busy.End();
  syncer_.Start();
  co_return changed;
}

void Store::DeleteBefore(Offset start, Callback<void(Result<void>)> done) {
  log_.Spawn(deleter_.DeleteBefore(start), std::move(done));
}

void Store::Keep(Offset limit, std::optional<WallTime> now) {
  read_ahead_.DropUnused();
  upkeep_.Start(limit, now);
}

void Store::Read(Offset from, Offset limit, ReadSize size, Callback<void(Result<Bytes>)> done) {
  log_.Spawn(read_ahead_.Read(from, limit, size), std::move(done));
}

std::optional<Batches> Store::ReadRecent(Offset from, Offset limit, size_t max_bytes) const {
  if (!log_.turns.MayRead() || from < log_.ends.start) return std::nullopt;
  return log_.recent.Read(from, std::min(limit, log_.ends.written), max_bytes);
}

void Store::OffsetForTime(WallTime at, Offset limit,
                          Callback<void(Result<std::optional<TimedOffset>>)> done) {
  log_.Spawn(times_.Find(at, limit), std::move(done));
}

void Store::SkipByTime(WallTime at, Offset from, Offset limit, Callback<void(Offset)> done) {
  log_.Spawn(times_.Skip(at, from, limit), std::move(done));
}

void Store::FindAborted(Offset from, Offset to,
                        Callback<void(Result<std::vector<AbortedTransaction>>)> done) {
  log_.Spawn(log::FindAborted(log_, from, to), std::move(done));
}

std::map<ProducerId, std::vector<Offset>> Store::ProducerBatches() const {
  std::map<ProducerId, std::vector<Offset>> batches;
  for (const auto& [id, producer] : log_.folds.producers.by_id()) {
    for (const Producers::Batch& batch : producer.batches) batches[id].push_back(batch.last);
    const bool ends_with_marker =
        producer.batches.empty() || producer.batches.back().last != producer.last;
    if (ends_with_marker) batches[id].push_back(producer.last);
  }
  return batches;
}

void Store::Replace(std::vector<Offset> bases, Callback<void(Result<void>)> done) {
  CHECK(!bases.empty());
  Replacement cleaned{.path = CleanedPath(bases.front())};
  log_.Spawn(replacer_.Replace(std::move(bases), std::move(cleaned)), std::move(done));
}

void Store::Prepend(Prefix prefix, Callback<void(Result<void>)> done) {
  log_.Spawn(prepender_.Prepend(std::move(prefix), PrefixPath()), std::move(done));
}

void Store::Scrub(Offset from, size_t max_bytes, Callback<void(Result<Scrubbed>)> done) {
  log_.Spawn(scrub_.Run(from, max_bytes), std::move(done));
}

void Store::Repair(BatchSource source, Callback<void(Result<void>)> done) {
  log_.Spawn(repair_.Run(std::move(source)), std::move(done));
}

void Store::Substitutes(Offset from, Offset to, Callback<void(Result<Bytes>)> done) {
  log_.Spawn(log::Substitutes(&log_, &files_, from, to), std::move(done));
}

void Store::ConfirmEnd() {
  log_.unconfirmed_from = Offset::Max();
  // Otherwise the next crash would report the same loss again.
  if (std::exchange(log_.end_doubt, EndDoubt::kNone) != EndDoubt::kMayLack) return;
  log_.Spawn(recovery_point_.Refresh());
}

void Store::Abandon() {
  log_.events = nullptr;
  appender_.GiveUp();
  syncer_.Leave();
  log_.recent.Leave();
  log_.turns.Abandon();
}

}  // namespace weir::log

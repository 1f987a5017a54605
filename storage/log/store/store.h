// SPDX-License-Identifier: Apache-2.0
// The working parts of a Log, put together. What is under way holds them, so that the Log itself
// may go at any time.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "storage/log/recovery.h"
#include "storage/log/store/appender.h"
#include "storage/log/store/cutter.h"
#include "storage/log/store/deleter.h"
#include "storage/log/store/log_reader.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/prepender.h"
#include "storage/log/store/read_ahead.h"
#include "storage/log/store/recovery_point.h"
#include "storage/log/store/repair.h"
#include "storage/log/store/replacer.h"
#include "storage/log/store/retired_files.h"
#include "storage/log/store/scrub.h"
#include "storage/log/store/segment_files.h"
#include "storage/log/store/syncer.h"
#include "storage/log/store/time_search.h"
#include "storage/log/store/upkeep.h"

namespace weir::log {

class Store {
 public:
  static std::shared_ptr<Store> Make(host::Host host, std::string folder, LogOptions options,
                                     LogEvents* events, Recovered recovered);

  const Ends& ends() const { return log_.ends; }
  const LeaderEpochs& epochs() const { return log_.folds.epochs; }
  const Transactions& transactions() const { return log_.folds.transactions; }
  const Producers& producers() const { return log_.folds.producers; }
  bool awaits_producer_state() const {
    const bool awaits_repair = log_.options.has_other_replicas && !repair_.was_refused();
    return transactions().has_missed() && (log_.damages.empty() || awaits_repair);
  }
  const std::vector<Damage>& damages() const { return log_.damages.all(); }
  const std::string& folder() const { return log_.folder; }
  uint64_t bytes() const { return log_.segments.bytes(); }
  Suffix SuffixFrom(Offset from) const { return log_.segments.SuffixFrom(from); }
  Offset StartUnder(const RetentionRules& rules, Offset limit, WallTime now) const {
    return deleter_.PlanOf(rules, log_.ends.start, limit, now).start;
  }
  bool may_have_gaps() const { return log_.may_have_gaps; }
  EndDoubt end_doubt() const { return log_.end_doubt; }
  Offset unconfirmed_from() const { return log_.unconfirmed_from; }
  void ConfirmEnd();
  bool has_lost_start() const { return log_.has_lost_start; }
  std::vector<ClosedSegment> ClosedSegments() const { return log_.segments.Closed(); }

  // Once, before anything is appended: puts what the journal has back into the files, and tells it
  // from now on what is appended.
  host::Task<Result<void>> Join(InDirectory journal, JournalCopies copies);
  // Once, after that: see RecoveryPoint.
  host::Task<Result<void>> CheckpointClosedSegments() { return recovery_point_.CatchUp(); }

  // Once, before anything else: what is appended stays in that room for a while.
  void Share(RecentRoom* recent) { log_.recent.Enter(recent); }
  void ShareTurns(RecoveryTurns* turns) { upkeep_.Share(turns); }
  void ShareIndexBudget(std::shared_ptr<IndexBudget> budget) { files_.Share(std::move(budget)); }

  // As in Log.
  Answer<Appended> AppendAsLeader(Bytes batch, LeaderEpoch epoch, Origin origin, WallTime now);
  std::optional<records::BatchHeader> ObserveSequence(const Bytes& batch,
                                                      TransactionProtocol protocol);
  void ObserveRejection(const records::BatchHeader& header, ErrorCode code) {
    first_sequences_.ObserveRejection(header, code);
  }
  Answer<void> AppendAsFollower(Bytes batches, LeaderEpoch epoch);
  void Truncate(Offset end, Callback<void(Result<void>)> done);
  void Restart(Offset start, Producers inherited, Callback<void(Result<void>)> done);
  void ForgetRoutes(const std::function<bool(LogIndex)>& is_deleted) {
    log_.folds.producers.ForgetRoutes(is_deleted);
  }
  void DeleteBefore(Offset start, Callback<void(Result<void>)> done);
  void Keep(Offset limit, std::optional<WallTime> now);
  void SetOptions(const LogOptions& options);
  void Read(Offset from, Offset limit, ReadSize size, Callback<void(Result<Bytes>)> done);
  std::optional<Batches> ReadRecent(Offset from, Offset limit, size_t max_bytes) const;
  void OffsetForTime(WallTime at, Offset limit,
                     Callback<void(Result<std::optional<TimedOffset>>)> done);
  void SkipByTime(WallTime at, Offset from, Offset limit, Callback<void(Offset)> done);
  void FindAborted(Offset from, Offset to,
                   Callback<void(Result<std::vector<AbortedTransaction>>)> done);
  std::map<ProducerId, std::vector<Offset>> ProducerBatches() const;
  std::string CleanedPath(Offset base) const { return log_.Path(CleanedName(base)); }
  void Replace(std::vector<Offset> bases, Callback<void(Result<void>)> done);
  void Prepend(Prefix prefix, Callback<void(Result<void>)> done);
  // No segment has this base, and recovery removes the file.
  std::string PrefixPath() const { return CleanedPath(Offset::Max()); }
  void Scrub(Offset from, size_t max_bytes, Callback<void(Result<Scrubbed>)> done);
  void Repair(BatchSource source, Callback<void(Result<void>)> done);
  void Substitutes(Offset from, Offset to, Callback<void(Result<Bytes>)> done);
  void Close(Callback<void(Result<void>)> done);

  // The Log is gone: nobody listens, and nothing new begins.
  void Abandon();

 private:
  Store(host::Host host, std::string folder, LogOptions options, LogEvents* events,
        Recovered recovered);

  // As in Producers.
  Answer<std::optional<Producers::Batch>> Judge(const records::BatchHeader& header,
                                                Origin origin) const;
  void ExpireProducers();
  Answer<void> MayAppend(LeaderEpoch epoch) const;
  Offset NextFromLeader(const Bytes& batches) const;
  enum class Then { kGoOn, kLeaveJournal };
  // When all else has come to rest.
  host::Task<Result<void>> Change(host::Task<Result<void>> change, Then then);

  LogState log_;
  SegmentFiles files_;
  Syncer syncer_;
  RecoveryPoint recovery_point_;
  Appender appender_;
  RetiredFiles retired_;
  Deleter deleter_;
  Upkeep upkeep_;
  LogReader reader_;
  ReadAhead read_ahead_;
  TimeSearch times_;
  log::Scrub scrub_;
  Replacer replacer_;
  log::Repair repair_;
  Cutter cutter_;
  Prepender prepender_;
  FirstSequences first_sequences_;
};

}  // namespace weir::log

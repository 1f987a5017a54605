// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/journal_replay.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "common/host/sleep.h"
#include "storage/log/format/recovery_table.h"

namespace weir::log {

using records::BatchHeader;

host::Task<Result<void>> JournalReplay::Run(InDirectory journal) {
  const bool is_known = journal.journal->Knows(journal.partition);
  if (!log_.options.flush && !is_known) co_return Result<void>();
  // Nobody has the log yet who could be told anything of it.
  LogEvents* events = std::exchange(log_.events, nullptr);
  // Until all is put back, no sync of the files is one that the journal may rely on.
  auto journaled = syncer_.Attach(journal);
  Result<void> joined;
  if (is_known) joined = co_await PutBack(*journaled);
  syncer_.Rely(std::move(journaled));
  if (joined && is_known) {
    // Offsets are given anew from here on: a start must not find what they were given to before.
    joined = co_await syncer_.Committed();
    co_await host::Yield(log_.host.strand);
  }
  // What happens in `cache` is not told to the journal.
  if (joined && !log_.options.flush) syncer_.RelyOnFiles();
  if (joined && log_.turns.failed()) joined = std::unexpected(*log_.turns.failed());
  log_.events = events;
  co_return joined;
}

host::Task<Result<void>> JournalReplay::PutBack(Journaled& journaled) {
  const journal::Tail& tail = copies_.tail;
  const Offset before = log_.ends.end;
  Result<void> done = co_await DropBehindUnknownEpochs();
  for (size_t i = 0; done && i < tail.size(); ++i) done = co_await PutBackExtent(tail[i]);
  if (done && !tail.empty()) done = co_await SkipTo(tail.back().end);
  if (done) done = co_await appender_.WritePending();
  if (done) done = co_await syncer_.SyncWritten();
  if (!done) co_return done;
  if (before < log_.ends.end) {
    LOG(INFO) << log_.folder << " had lost what was appended from offset " << before << " to "
              << log_.ends.end << ": the journal had it";
  }
  // All that it was told of this log is over.
  journaled.Forget();
  journaled.EndsAt(log_.ends.end);
  co_return Result<void>();
}

host::Task<Result<void>> JournalReplay::DropBehindUnknownEpochs() {
  journal::Tail& tail = copies_.tail;
  Offset end = log_.ends.end;
  LeaderEpoch epoch = log_.folds.epochs.latest().value_or(kNoLeaderEpoch);
  auto next = std::ranges::upper_bound(tail, end, {}, &journal::Extent::end);
  for (; next != tail.end(); ++next) {
    if (next->base > end && HidesEpochs(log_.options.has_other_replicas, epoch, next->epoch)) break;
    end = next->end;
    epoch = next->epoch;
  }
  if (next == tail.end()) co_return Result<void>();
  LOG(WARNING) << log_.folder << " is cut at offset " << end << ": the records up to offset "
               << next->base << " are gone with their leader epochs";
  tail.erase(next, tail.end());
  // The journal will forget those records, so the checkpoint must remember the doubt.
  log_.end_doubt = EndDoubt::kMayLack;
  co_return co_await recovery_point_.Seal(log_.folds, true);
}

host::Task<Result<void>> JournalReplay::PutBackExtent(journal::Extent extent) {
  constexpr size_t kWrittenAtOnce = 256;
  if (extent.end <= log_.ends.end) co_return Result<void>();
  CO_ASSIGN_OR_RETURN(Bytes batch, co_await copies_.IntactCopyAt(extent.base));
  const auto header = records::ParseHeader(batch.view());
  if (!header) {
    lost_epochs_.push_back({extent.epoch, std::max(extent.base, log_.ends.end)});
    co_return Result<void>();
  }
  CO_RETURN_IF_ERROR(co_await SkipTo(extent.base));
  const std::string wrong = PutBackBatch(*header, std::move(batch), log_.host.clock.WallNow());
  if (!wrong.empty()) {
    co_return weir::Fail(Error::Kind::kCorrupt, "what the journal has of " + log_.folder +
                                                    " at offset " +
                                                    std::to_string(extent.base.value()) +
                                                    " does not belong there: " + wrong);
  }
  if (appender_.pending() < kWrittenAtOnce) co_return Result<void>();
  co_return co_await appender_.WritePending();
}

// Says what is wrong with the batch there; empty where nothing is.
std::string JournalReplay::PutBackBatch(const BatchHeader& header, Bytes batch, WallTime now) {
  const Ends& ends = log_.ends;
  if (header.end_offset() <= ends.end) return "";
  const bool is_empty = ends.start == ends.end && log_.segments.empty() && appender_.is_empty();
  if (header.base_offset < ends.end && !is_empty) {
    return "a batch begins at offset " + std::to_string(header.base_offset.value()) +
           ", and the log ends at " + std::to_string(ends.end.value());
  }
  LeaderEpochs& epochs = log_.folds.epochs;
  if (header.leader_epoch < epochs.latest().value_or(LeaderEpoch(0))) {
    return "its leader epoch " + std::to_string(header.leader_epoch.value()) + " is over";
  }
  if (header.base_offset < ends.end) appender_.BeginBelowStart(header.base_offset);
  appender_.Add(header, {std::move(batch)}, now);
  if (header.base_offset < ends.start) epochs.DropBefore(ends.start);
  return "";
}

// What lies between was synced, and is not there any more.
host::Task<Result<void>> JournalReplay::SkipTo(Offset next) {
  if (next <= log_.ends.end) co_return Result<void>();
  if (auto wrote = co_await appender_.WritePending(); !wrote) co_return wrote;
  const Segments& segments = log_.segments;
  const Offset lost = log_.ends.end;
  if (!segments.empty()) {
    auto sealed = co_await recovery_point_.Seal(log_.folds, false);
    if (!sealed) co_return sealed;
  }
  const std::string path = log_.RecordsPath(segments.empty() ? next : segments.back()->base());
  const uint64_t position = segments.empty() ? 0 : segments.back()->bytes();
  log_.Report({path, position, lost, next, "the journal says that it was durable, and it is gone"});
  log_.folds.transactions.Miss(lost);
  log_.ends.EndAt(next);
  appender_.PlanFromFiles();
  if (auto made = co_await recovery_point_.EnsureFolder(); !made) co_return made;
  for (const auto& [epoch, start] : std::exchange(lost_epochs_, {})) {
    if (epoch > log_.folds.epochs.latest()) log_.folds.epochs.Assign(epoch, start);
  }
  co_return co_await recovery_point_.Write(recovery_point_.CheckpointOf(next),
                                           RecoveryPoint::Names::kSynced);
}

}  // namespace weir::log

// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/journal_replay.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "common/host/sleep.h"

namespace weir::log {

using records::BatchHeader;
using records::BatchRun;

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
  const journal::Tail tail = journaled.tail();
  const Offset before = log_.ends.end;
  Result<void> done;
  for (size_t i = 0; done && i < tail.size(); ++i) {
    done = co_await PutBackExtent(tail[i], journaled);
  }
  if (done) done = co_await appender_.WritePending();
  if (done) done = co_await syncer_.SyncWritten();
  // Without the journal, the next recovery could take that corruption for a torn tail.
  if (done && HasUnsavedDamageBefore(tail)) done = co_await recovery_point_.Seal(log_.folds, false);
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

bool JournalReplay::HasUnsavedDamageBefore(const journal::Tail& tail) const {
  const std::optional<Checkpoint>& saved = recovery_point_.checkpoint();
  return !tail.empty() && std::ranges::any_of(log_.damages.all(), [&](const Damage& damage) {
    return damage.from < tail.front().base && (!saved || damage.to > saved->end);
  });
}

host::Task<Result<void>> JournalReplay::PutBackExtent(journal::Extent extent,
                                                      Journaled& journaled) {
  constexpr size_t kWrittenAtOnce = 256;
  if (extent.end <= log_.ends.end) co_return Result<void>();
  if (extent.base > log_.ends.end) {
    CO_RETURN_IF_ERROR(co_await SkipTo(extent.base, extent.epoch));
  }
  auto bytes = co_await journaled.Read(extent);
  if (!bytes) co_return std::unexpected(bytes.error().While("reading the journal"));
  BatchRun run(std::move(*bytes));
  const WallTime now = log_.host.clock.WallNow();
  while (true) {
    auto batch = run.Next();
    if (batch && !*batch) break;
    std::string wrong = batch ? PutBackBatch((*batch)->header, std::move((*batch)->bytes), now)
                              : batch.error().message;
    if (wrong.empty()) continue;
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
host::Task<Result<void>> JournalReplay::SkipTo(Offset next, LeaderEpoch next_epoch) {
  if (auto wrote = co_await appender_.WritePending(); !wrote) co_return wrote;
  const Segments& segments = log_.segments;
  const Offset lost = log_.ends.end;
  if (!segments.empty()) {
    auto sealed = co_await recovery_point_.Seal(log_.folds, false);
    if (!sealed) co_return sealed;
  }
  const std::string path = log_.RecordsPath(segments.empty() ? next : segments.back()->base());
  const uint64_t position = segments.empty() ? 0 : segments.back()->bytes();
  log_.Report(DamageAt(path, position, lost, next,
                       "what the journal goes on behind had been synced there, and is gone"));
  log_.folds.transactions.Miss(lost);
  log_.ends.EndAt(next);
  appender_.PlanFromFiles();
  if (auto made = co_await recovery_point_.EnsureFolder(); !made) co_return made;
  LeaderEpochs epochs = log_.folds.epochs;
  tail_index_.CopyEpochs(lost, next, epochs);
  if (epochs != log_.folds.epochs && epochs.latest() <= next_epoch) {
    log_.folds.epochs = epochs;
    CO_RETURN_IF_ERROR(co_await recovery_point_.WriteEpochs(std::move(epochs)));
  }
  co_return co_await recovery_point_.Write(recovery_point_.CheckpointOf(next),
                                           RecoveryPoint::Names::kSynced);
}

}  // namespace weir::log

// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/aborted_search.h"

#include "common/host/sleep.h"
#include "storage/log/files.h"

namespace weir::log {

host::Task<Result<std::vector<AbortedTransaction>>> FindAborted(LogState& log, Offset from,
                                                                Offset to) {
  const uint64_t generation = log.transaction_indexes.generation();
  // Taken in the same turn as the blocks are chosen: entries move from memory into the index.
  const auto recent = log.folds.transactions.AbortedIn(from, to);
  auto found = co_await log.transaction_indexes.Find(from, to);
  // Whoever replaces or deletes the file may not have finished.
  if (!found) co_await log.turns.BeforeArranging();
  const bool has_changed =
      !log.turns.MayRead() || log.transaction_indexes.generation() != generation;
  co_await host::Yield(log.host.strand);
  if (log.turns.is_abandoned() || has_changed) {
    co_return Fail(Error::Kind::kUnavailable, "the segments of " + log.folder + " have changed");
  }
  if (!found && IsIndexLost(found.error())) ReopenToRebuildIndex(log, found.error());
  // Callers try again after kUnavailable, which does not help against a disk's error.
  if (!found) co_return Fail(Error::Kind::kIo, found.error().message);
  found->insert(found->end(), recent.begin(), recent.end());
  co_return found;
}

bool IsIndexLost(const Error& error) { return error.is_missing_or_corrupt(); }

void ReopenToRebuildIndex(LogState& log, const Error& error) {
  log.Fail(Error{Error::Kind::kUnavailable,
                 error.message + "; the log is opened again to rebuild that index"});
}

}  // namespace weir::log

// SPDX-License-Identifier: Apache-2.0
// What the parts of one log share: what the log is, as values, and whose turn it is. A part holds
// what only it needs; all live on one strand.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "common/host/host.h"
#include "common/host/task.h"
#include "storage/log/damages.h"
#include "storage/log/format/names.h"
#include "storage/log/log.h"
#include "storage/log/producers.h"
#include "storage/log/recovery.h"
#include "storage/log/store/segments.h"
#include "storage/log/store/turns.h"

namespace weir::log {

// Invariant: start <= durable <= written <= end.
struct Ends {
  Offset start;
  Offset end;
  Offset written;
  Offset durable;
  // The segments' files are synced up to here. With a journal, `durable` may be above.
  Offset synced;

  // Nothing is under way, and the log ends there.
  void EndAt(Offset offset) { end = written = durable = synced = offset; }
};

// What is folded from a log's batches, between two of them.
struct Folds {
  LeaderEpochs epochs;
  Producers producers;
  Transactions transactions;
};
using FoldsPointer = std::shared_ptr<const Folds>;

struct LogState {
  // As recovery found it.
  LogState(host::Host its_host, std::string its_folder, LogOptions its_options,
           LogEvents* its_events, const Recovered& recovered);

  host::Host host;
  const std::string folder;
  LogOptions options;
  // Null where nobody listens.
  LogEvents* events;

  Turns turns;
  Segments segments;
  Damages damages;
  Ends ends;
  // Of all that has offsets.
  Folds folds;
  TransactionIndexes transaction_indexes;
  // As in Log.
  bool may_have_gaps;
  const bool has_lost_start;
  EndDoubt end_doubt;
  Offset unconfirmed_from;
  RecentBatches recent;

  // What is spawned holds its parts.
  std::weak_ptr<void> owner;
  // The log takes nothing more: what waits to be written goes.
  std::function<void()> give_up = [] {};

  std::string Path(std::string_view name) const { return folder + "/" + std::string(name); }
  std::string RecordsPath(Offset base) const { return Path(RecordsName(base)); }

  void Fail(const Error& error);
  // Why nothing begins any more.
  std::unexpected<Error> Over() const;
  std::unexpected<Error> Changed() const;
  // Returns whether it is news.
  bool Report(Damage damage);
  // A file that is being replaced or cut looks corrupt, so this waits until that shows.
  host::Task<bool> IsUnchangedSince(Segments::Seen before);

  // Starts what the log does by itself.
  void Spawn(host::Task<void> task) { host::Spawn(Held(owner.lock(), std::move(task))); }
  template <class T>
  void Spawn(host::Task<T> task, Callback<void(T)> done) {
    host::Spawn(Held(owner.lock(), std::move(task)), std::move(done));
  }

 private:
  template <class T>
  static host::Task<T> Held([[maybe_unused]] std::shared_ptr<void> parts, host::Task<T> task) {
    co_return co_await std::move(task);
  }
};

}  // namespace weir::log

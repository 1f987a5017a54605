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
#include "storage/log/format/names.h"
#include "storage/log/log.h"
#include "storage/log/producers.h"
#include "storage/log/recovery.h"
#include "storage/log/store/damages.h"
#include "storage/log/store/segments.h"
#include "storage/log/store/turns.h"
#include "storage/log/tail_index.h"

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

// The first intact batch after a corrupt range that lies below the log's start. That range needs no
// repair, but the index may still lead into it.
struct IntactStart {
  std::weak_ptr<const Segment> segment;
  uint64_t position = 0;
  Offset offset;
};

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
  IntactStart intact_start;
  Ends ends;
  // Of all that has offsets.
  Folds folds;
  TransactionIndexes transaction_indexes;
  TailIndexFile tail_index;
  OffsetGaps gaps;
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
  void Report(const Damage& damage);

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

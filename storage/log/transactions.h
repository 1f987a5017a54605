// SPDX-License-Identifier: Apache-2.0
// The transactions of a log: which are open, and which were aborted. A pure fold over its batches,
// beside that of the producers, which forgets whom it has not seen for long. A value.
#pragma once

#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/records/batch.h"
#include "storage/log/format/transaction_index.h"

namespace weir::log {

class Transactions {
 public:
  struct Open {
    Offset first;
    ProducerEpoch epoch;
    bool operator==(const Open&) const = default;
  };
  using Aborted = AbortedTransaction;
  // What outlives a process.
  struct Facts {
    std::map<ProducerId, Open> open;
    // Those that are in no transaction index yet. Invariant: in the order of their markers.
    std::vector<Aborted> aborted;
    // One past the last batch of a transaction; 0: the log has never had one.
    Offset changed_end;
    // Batches could not be read when they were folded: from here on, anything may be aborted.
    Offset unsure_from = Offset::Max();
    bool operator==(const Facts&) const = default;
  };

  Transactions() = default;
  explicit Transactions(Facts facts) : facts_(std::move(facts)) {}

  // The batch was written, with its offsets. `records` follow its header; a marker's are read.
  void Apply(const records::BatchHeader& header, std::string_view records);
  // Batches from `from` on are passed over.
  void Miss(Offset from);
  // Batches below the log start are passed over. They may have ended any open transaction, and one
  // that goes on is opened again by its next batch.
  void MissDeleted() { facts_.open.clear(); }
  // What was passed over is no longer in the log.
  void EndDoubt() { facts_.unsure_from = Offset::Max(); }
  // The log may have transactions in batches that were never folded.
  void AssumeAny() {
    if (!has_any()) facts_.changed_end = Offset(1);
  }
  // Nothing is asked any more of what is below `start`, nor with a lower high watermark.
  void Forget(Offset start, Offset high_watermark);
  // Aborted transactions with markers below `end` are indexed, or deleted.
  void DropAbortedBefore(Offset end);

  // The last stable offset: each transaction below it has a marker below the high watermark.
  Offset StableEnd(Offset high_watermark) const;
  // Those that are not indexed, with anything in [from, to).
  std::vector<Aborted> AbortedIn(Offset from, Offset to) const;
  // Null where it has none.
  const Open* OpenOf(ProducerId producer) const;

  bool has_any() const { return facts_.changed_end > Offset(0); }
  // The producer state lacks the same batches.
  bool has_missed() const { return facts_.unsure_from != Offset::Max(); }
  const Facts& facts() const { return facts_; }
  bool operator==(const Transactions& other) const { return facts_ == other.facts_; }

 private:
  struct Ended {
    Offset first;
    Offset marker;
  };

  Offset FirstOpenOr(Offset end) const;

  Facts facts_;
  // Whose markers may not be committed yet, in their order. A restart loses them, and nothing by
  // it: a leader tells no end until all that it has found in its log is committed.
  std::vector<Ended> ended_;
};

}  // namespace weir::log

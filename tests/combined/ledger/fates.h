// SPDX-License-Identifier: Apache-2.0
// What has become of each record: whether it is committed, and whether retention or a command has
// announced its loss. Pure. The history outlives this, and names only records that were sent.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tests/combined/ledger/history.h"

namespace weir::combined {

class Fates {
 public:
  explicit Fates(const History& history);

  // A consumer that reads at `at` must see it, unless it is lost, expired or compacted.
  bool IsCommitted(const Record& record, WallTime at) const;
  // A consumer may see it.
  bool MayBeCommitted(const Record& record) const;
  // By a trim, an unclean election, a restore or a cutover that began before `at`.
  bool IsLost(const Record& record, WallTime at) const;
  // By a restore alone.
  bool IsLeftOut(const Record& record, WallTime at) const;
  // A read that begins at `at` must not have it, because a trim has deleted it.
  bool IsDeleted(const Record& record, WallTime at) const;
  // Whether the source has it after the end of a copy that clients use at `at`.
  bool IsBeyondCopy(const Record& record, WallTime at) const;
  bool IsExpired(const Record& record, WallTime at) const;

  // The elections and restores that have announced that the route may copy it again.
  int64_t RoutedRepeatsMax(const Record& record) const;
  // The elections, restores and cutovers that may have moved a queue back to before it.
  int64_t QueueRewindsOf(const Record& record) const;
  // Whether an election or a restore has undone its acceptance by `at`.
  bool MayBeDeliveredAgain(const Record& record, const Delivery& accepted, WallTime at) const;
  bool HasElection(const Record& record, Period period) const;
  bool HasRestore(Period period) const;
  // Whether a restore has warned that it cuts transactions off at the record's partition.
  bool MayBeSplit(const Record& record) const;

  // As in "record 7 (key k2, offset 5 of partition 0, transaction 3)".
  std::string Describe(RecordId id) const;

 private:
  struct Evidence {
    std::vector<RecordId> records;
    // The last time at which a consumer saw one of them.
    WallTime seen_at{INT64_MIN};
  };

  void NoteSighting(RecordId id, WallTime at);
  // An unclean election may have lost its marker, so the partition can decide either way.
  bool MayLackMarker(const Record& record, WallTime at) const;
  // Null unless it was written to the source, and clients have left that by `at`.
  const Cutover::Partition* CopyOf(const Record& record, WallTime at) const;
  bool IsLeftBehind(const Record& record, WallTime at) const;
  bool IsPromised(TransactionId transaction, const Restore& restore) const;

  const History& history_;
  // By transaction.
  std::vector<Evidence> evidence_;
};

}  // namespace weir::combined

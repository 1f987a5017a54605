// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/ledger/fates.h"

#include <algorithm>
#include <sstream>

namespace weir::combined {
namespace {

bool Overlaps(Period one, Period other) {
  return one.from <= other.until && other.from <= one.until;
}

bool Covers(const Trim& trim, const Record& record) {
  return trim.partition == record.partition && record.sent_at <= trim.period.until &&
         record.offset.value_or(Offset(0)) < trim.end;
}

bool Covers(const UncleanElection& election, const Record& record) {
  return election.partition == record.partition &&
         Overlaps(election.period, {record.sent_at, record.acknowledged_at}) &&
         record.offset.value_or(Offset::Max()) >= election.remote_end;
}

WallTime PromisedUntil(const Restore::Partition& partition) {
  return std::max(partition.complete_until, partition.due_until);
}

// A transaction is restored wholly or not at all, so an offset alone does not cover its records.
bool Covers(const Restore& restore, const Record& record) {
  if (record.sent_at > restore.at) return false;
  const auto partition = restore.tiered.find(record.partition);
  if (partition == restore.tiered.end()) return true;
  if (record.transaction && !partition->second.splits_transactions) return false;
  return record.offset.value_or(Offset::Max()) >= partition->second.end &&
         record.acknowledged_at >= PromisedUntil(partition->second);
}

// A backup from before an unclean election has other records at the offsets that were used again.
bool Undoes(const Restore& restore, const UncleanElection& election, const Record& record) {
  const WallTime elected_at = election.period.until;
  return election.partition == record.partition && restore.backed_up_at <= elected_at &&
         elected_at <= record.sent_at && record.sent_at <= restore.at;
}

}  // namespace

Fates::Fates(const History& history) : history_(history), evidence_(history.transactions.size()) {
  for (RecordId id = 0; id < history.records.size(); ++id) {
    const auto transaction = history.records[id].transaction;
    if (transaction) evidence_.at(*transaction).records.push_back(id);
  }
  for (const Read& read : history.reads) {
    for (const auto& [offset, seen] : read.records) NoteSighting(seen.id, read.ended_at);
  }
  for (const Delivery& delivery : history.deliveries) {
    NoteSighting(delivery.record.id, delivery.received_at);
  }
}

void Fates::NoteSighting(RecordId id, WallTime at) {
  const Record& record = history_.records.at(id);
  if (!record.transaction || MayLackMarker(record, at)) return;
  WallTime& seen_at = evidence_[*record.transaction].seen_at;
  seen_at = std::max(seen_at, at);
}

bool Fates::MayLackMarker(const Record& record, WallTime at) const {
  const Period open{record.sent_at, history_.transactions[*record.transaction].settled_at};
  return std::ranges::any_of(history_.elections, [&](const UncleanElection& election) {
    return election.partition == record.partition && election.period.from <= at &&
           Overlaps(election.period, open);
  });
}

bool Fates::IsPromised(TransactionId transaction, const Restore& restore) const {
  return std::ranges::any_of(evidence_[transaction].records, [&](RecordId id) {
    const Record& record = history_.records[id];
    const auto partition = restore.tiered.find(record.partition);
    return partition != restore.tiered.end() && !MayLackMarker(record, restore.at) &&
           history_.transactions[transaction].committed_at < PromisedUntil(partition->second);
  });
}

bool Fates::IsCommitted(const Record& record, WallTime at) const {
  if (!record.offset) return false;
  if (!record.transaction) return true;
  const Transaction& transaction = history_.transactions[*record.transaction];
  if (!transaction.is_commit_requested || MayLackMarker(record, at)) return false;
  const WallTime seen_at = evidence_[*record.transaction].seen_at;
  if (transaction.committed_at == kNever && seen_at < record.sent_at) return false;
  return std::ranges::all_of(history_.restores, [&](const Restore& restore) {
    const bool is_between = record.sent_at <= restore.at && restore.at <= at;
    return !is_between || seen_at > restore.at || IsPromised(*record.transaction, restore);
  });
}

bool Fates::MayBeCommitted(const Record& record) const {
  return !record.transaction || history_.transactions[*record.transaction].is_commit_requested ||
         MayLackMarker(record, kNever);
}

const Cutover::Partition* Fates::CopyOf(const Record& record, WallTime at) const {
  const Cutover& cutover = history_.cutover;
  const auto found = cutover.partitions.find(record.partition);
  const bool applies = record.sent_at < cutover.switched_at && cutover.switched_at <= at;
  return applies && found != cutover.partitions.end() ? &found->second : nullptr;
}

bool Fates::IsBeyondCopy(const Record& record, WallTime at) const {
  const Cutover::Partition* copy = CopyOf(record, at);
  return copy != nullptr && record.offset >= copy->copied_end;
}

// A copy that has a transaction's record may still lack its marker.
bool Fates::IsLeftBehind(const Record& record, WallTime at) const {
  const Cutover::Partition* copy = CopyOf(record, at);
  if (copy == nullptr) return false;
  if (IsBeyondCopy(record, at)) return record.acknowledged_at >= copy->complete_until;
  return record.transaction && copy->has_aborted_transactions &&
         history_.transactions[*record.transaction].settled_at >= copy->complete_until;
}

bool Fates::IsLost(const Record& record, WallTime at) const {
  if (IsLeftBehind(record, at)) return true;
  const auto covers = [&](const auto& command) {
    return command.period.from <= at && Covers(command, record);
  };
  return std::ranges::any_of(history_.trims, covers) ||
         std::ranges::any_of(history_.elections, covers) || IsLeftOut(record, at);
}

bool Fates::IsLeftOut(const Record& record, WallTime at) const {
  return std::ranges::any_of(history_.restores, [&](const Restore& restore) {
    const auto is_undone = [&](const auto& each) { return Undoes(restore, each, record); };
    return restore.at <= at &&
           (Covers(restore, record) || std::ranges::any_of(history_.elections, is_undone));
  });
}

// The log start offset is part of what an unclean election, a backup or a mirror can lack.
bool Fates::IsDeleted(const Record& record, WallTime at) const {
  return record.offset && std::ranges::any_of(history_.trims, [&](const Trim& trim) {
           const auto undoes = [&](const Restore& restore) {
             return restore.at <= at && restore.backed_up_at <= trim.period.until &&
                    trim.period.from <= restore.at;
           };
           return trim.is_confirmed && trim.period.until < at && Covers(trim, record) &&
                  record.acknowledged_at < trim.period.from && at < history_.cutover.switched_at &&
                  !HasElection(record, {trim.period.from, at}) &&
                  std::ranges::none_of(history_.restores, undoes);
         });
}

bool Fates::IsExpired(const Record& record, WallTime at) const {
  return std::ranges::any_of(history_.retentions, [&](const Retention& retention) {
    return retention.topic == record.partition.topic && retention.period.from <= at &&
           record.sent_at.ms + retention.ms <= std::min(retention.period.until, at).ms;
  });
}

bool Fates::HasElection(const Record& record, Period period) const {
  return std::ranges::any_of(history_.elections, [&](const UncleanElection& election) {
    return election.partition == record.partition && Overlaps(election.period, period);
  });
}

int64_t Fates::RoutedRepeatsMax(const Record& record) const {
  return std::ranges::count_if(history_.elections,
                               [&](const UncleanElection& election) {
                                 return election.partition == record.partition &&
                                        record.sent_at <= election.period.until;
                               }) +
         std::ranges::count_if(history_.restores, [&](const Restore& restore) {
           return record.sent_at <= restore.at && !restore.keeps_routes_exact;
         });
}

int64_t Fates::QueueRewindsOf(const Record& record) const {
  const auto is_later_election = [&](const UncleanElection& election) {
    return election.partition == record.partition && record.sent_at <= election.period.until;
  };
  const auto is_later_restore = [&](const Restore& restore) {
    return record.sent_at <= restore.at;
  };
  const WallTime cutover = history_.cutover.switched_at;
  return std::ranges::count_if(history_.elections, is_later_election) +
         std::ranges::count_if(history_.restores, is_later_restore) +
         (cutover != kNever && record.sent_at <= cutover ? 1 : 0);
}

bool Fates::MayBeDeliveredAgain(const Record& record, const Delivery& accepted, WallTime at) const {
  const Period period{accepted.requested_at, at};
  const auto undoes = [&](const Restore& restore) {
    if (!Overlaps(period, {restore.at, restore.at})) return false;
    const auto partition = restore.tiered.find(record.partition);
    return partition == restore.tiered.end() || !partition->second.reaches_restore_point ||
           !restore.has_current_groups || restore.rewinds_queue ||
           accepted.confirmed_at >= restore.backed_up_at;
  };
  return HasElection(record, period) || std::ranges::any_of(history_.restores, undoes);
}

bool Fates::HasRestore(Period period) const {
  return std::ranges::any_of(history_.restores, [&](const Restore& restore) {
    return Overlaps(period, {restore.at, restore.at});
  });
}

bool Fates::MayBeSplit(const Record& record) const {
  return std::ranges::any_of(history_.restores, [&](const Restore& restore) {
    const auto partition = restore.tiered.find(record.partition);
    return partition != restore.tiered.end() && partition->second.splits_transactions &&
           Covers(restore, record);
  });
}

std::string Fates::Describe(RecordId id) const {
  const Record& record = history_.records[id];
  std::ostringstream words;
  words << (record.value ? "record " : "tombstone ") << id << " (key " << record.key << ", ";
  if (record.offset) words << "offset " << *record.offset << " of ";
  words << "partition " << record.partition.index;
  if (record.transaction) words << ", transaction " << *record.transaction;
  words << ')';
  return words.str();
}

}  // namespace weir::combined

// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/ledger/ledger.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "tests/combined/ledger/fates.h"
#include "tests/combined/ledger/schema_ledger.h"

namespace weir::combined {
namespace {

std::vector<std::string> Forgeries(const History& history) {
  std::vector<std::string> found;
  const auto check = [&](const Sighting& seen) {
    const Record* sent = seen.id < history.records.size() ? &history.records[seen.id] : nullptr;
    if (sent != nullptr && sent->key == seen.key && sent->value == seen.value) return;
    found.push_back("changed: nobody sent record " + std::to_string(seen.id) + " with key " +
                    seen.key + " and value " + seen.value.value_or("null"));
  };
  for (const auto* reads :
       {&history.reads, &history.route_target_reads, &history.dead_letter_reads}) {
    for (const Read& read : *reads) {
      for (const auto& [offset, seen] : read.records) check(seen);
    }
  }
  for (const Delivery& delivery : history.deliveries) check(delivery.record);
  return found;
}

// How often each record is in the final reads. Of several of one partition, the first counts.
std::map<RecordId, int> FinalCounts(const std::vector<Read>& reads, WallTime since = {}) {
  std::map<RecordId, int> counts;
  std::set<PartitionId> counted;
  for (const Read& read : reads) {
    if (!read.is_final || read.began_at < since || !counted.insert(read.partition).second) continue;
    for (const auto& [offset, seen] : read.records) ++counts[seen.id];
  }
  return counts;
}

class Ledger {
 public:
  explicit Ledger(const History& history)
      : history_(history), fates_(history), kept_(FinalCounts(history.reads)) {
    for (RecordId id = 0; id < history.records.size(); ++id) {
      const Record& record = history.records[id];
      if (!record.value) tombstones_[{record.partition, record.key}].push_back(id);
    }
  }

  std::vector<std::string> Judge() && {
    for (const Read& read : history_.reads) {
      CheckSeen(read);
      CheckMissing(read);
    }
    CheckDeliveries();
    CheckOrderByKey();
    CheckQueueIsDrained();
    CheckDeadLetters();
    CheckRedrives();
    CheckRoute();
    CheckForwarder();
    for (const Restore& restore : history_.restores) CheckLossWindow(restore);
    CheckCopier(kept_);
    const Cutover& cutover = history_.cutover;
    CheckReports(cutover);
    if (!cutover.is_failover) CheckCopier(FinalCounts(history_.reads, cutover.switched_at));
    for (const GroupPosition& position : history_.group_positions) CheckGroup(position);
    return std::move(violations_);
  }

 private:
  using Entry = std::pair<const Offset, Sighting>;

  void Report(std::string_view kind, RecordId id, const std::string& what) {
    if (!reported_.emplace(kind, id).second) return;
    violations_.push_back(std::string(kind) + ": " + fates_.Describe(id) + " " + what);
  }

  void CheckReports(const Cutover& cutover) {
    for (const auto& [topic, counts] : cutover.partition_counts) {
      if (counts.first != counts.second)
        violations_.push_back("left behind: partitions of " + topic + ", by a promotion");
    }
    for (const auto& [topic, log] : cutover.failed_back) {
      if (!log.after || std::includes(log.after->begin(), log.after->end(), log.before.begin(),
                                      log.before.lower_bound(log.listed_from)))
        continue;
      violations_.push_back("lost: committed records of " + topic +
                            " that the failback did not list");
    }
  }

  void CheckSeen(const Read& read) {
    std::set<RecordId> ids;
    for (const auto& [offset, seen] : read.records) {
      const Record& record = history_.records[seen.id];
      if (!ids.insert(seen.id).second) Report("duplicated", seen.id, "is in its partition twice");
      if (record.partition != read.partition || record.offset.value_or(offset) != offset) {
        Report("moved", seen.id, "is read at offset " + std::to_string(offset.value()));
      }
      if (!fates_.MayBeCommitted(record)) Report("uncommitted", seen.id, "is read");
      if (fates_.IsDeleted(record, read.began_at)) {
        Report("resurrected", seen.id, "is read after a trim has deleted it");
      }
      if (fates_.IsBeyondCopy(record, read.began_at)) {
        Report("not removed", seen.id, "is read after a cutover that left it behind");
      }
    }
  }

  void CheckMissing(const Read& read) {
    std::set<RecordId> ids;
    std::map<std::string, const Entry*> state;
    for (const Entry& entry : read.records) {
      ids.insert(entry.second.id);
      state[entry.second.key] = &entry;
    }
    for (RecordId id = 0; id < history_.records.size(); ++id) {
      const Record& record = history_.records[id];
      if (record.partition != read.partition || ids.contains(id) || !IsDue(record, read)) continue;
      const auto last = state.find(record.key);
      CheckCompactedAway(id, read, last == state.end() ? nullptr : last->second);
    }
  }

  bool IsDue(const Record& record, const Read& read) const {
    const WallTime at = read.ended_at;
    return record.sent_at < at && fates_.IsCommitted(record, at) &&
           (read.is_final || *record.offset < read.end) && !fates_.IsLost(record, at) &&
           !fates_.IsExpired(record, at);
  }

  // `last` is the last record of its key that the read has.
  void CheckCompactedAway(RecordId id, const Read& read, const Entry* last) {
    const Record& record = history_.records[id];
    const Compaction* compaction = CompactionOf(record, read.ended_at);
    if (compaction != nullptr && last != nullptr && last->first > *record.offset) return;
    if (compaction != nullptr && IsReplacedByLeftOut(record, read.ended_at)) return;
    if (compaction == nullptr || !HasOldTombstone(record, *compaction, read.ended_at)) {
      const bool is_restored =
          record.transaction && fates_.HasRestore({record.sent_at, read.ended_at});
      Report(is_restored ? "half restored" : "lost", id, "is missing, and nothing announced that");
      return;
    }
    const int64_t took_ms = read.ended_at.ms - read.began_at.ms;
    if (last == nullptr || !last->second.value || took_ms > compaction->tombstone_ms) return;
    Report("stale", last->second.id,
           "is the end of a replay of " + std::to_string(took_ms) + " ms, which missed " +
               fates_.Describe(id));
  }

  // A log is compacted on disk while it is not uploaded. If its uploads have not caught up since,
  // the bucket can lack both a record and the one that has replaced it.
  bool IsReplacedByLeftOut(const Record& record, WallTime at) const {
    const auto is_behind = [&](const Restore& restore) {
      const auto partition = restore.tiered.find(record.partition);
      return restore.at <= at && partition != restore.tiered.end() &&
             !partition->second.reaches_restore_point &&
             partition->second.complete_until <= record.sent_at;
    };
    const auto replaces = [&](const Record& later) {
      return later.partition == record.partition && later.key == record.key &&
             later.offset.value_or(Offset::Max()) > record.offset && fates_.IsLeftOut(later, at);
    };
    return history_.superseded && history_.superseded->contains({*record.offset, record.sent_at}) &&
           std::ranges::any_of(history_.restores, is_behind) &&
           std::ranges::any_of(history_.records, replaces);
  }

  const Compaction* CompactionOf(const Record& record, WallTime at) const {
    const auto found = std::ranges::find_if(history_.compactions, [&](const Compaction& each) {
      return each.topic == record.partition.topic && each.period.from <= at &&
             record.sent_at <= each.period.until;
    });
    return found == history_.compactions.end() ? nullptr : &*found;
  }

  // Whether it is a tombstone that may be gone by now, or such a one may follow it.
  bool HasOldTombstone(const Record& record, const Compaction& compaction, WallTime at) const {
    const auto found = tombstones_.find({record.partition, record.key});
    return found != tombstones_.end() && std::ranges::any_of(found->second, [&](RecordId id) {
             const Record& tombstone = history_.records[id];
             return tombstone.offset.value_or(Offset::Max()) >= *record.offset &&
                    tombstone.sent_at.ms + compaction.tombstone_ms <= at.ms &&
                    fates_.MayBeCommitted(tombstone);
           });
  }

  // The bucket and each disk are compacted at their own pace, so a final read can have a record
  // that was gone where the queue or the route read.
  bool IsSuperseded(const Record& record) const {
    const auto& removed = history_.superseded;
    // The record that replaced it may have been lost since, in an unclean election.
    if (removed) return removed->contains({*record.offset, record.sent_at});
    return CompactionOf(record, kNever) != nullptr &&
           std::ranges::any_of(kept_, [&](const auto& kept) {
             const Record& later = history_.records[kept.first];
             return later.partition == record.partition && later.key == record.key &&
                    later.offset > record.offset;
           });
  }

  void CheckDeliveries() {
    std::map<RecordId, const Delivery*> accepted;
    for (const Delivery& delivery : history_.deliveries) {
      const RecordId id = delivery.record.id;
      const Record& record = history_.records[id];
      if (!fates_.MayBeCommitted(record)) Report("uncommitted", id, "is delivered");
      if (delivery.received_at.ms < record.sent_at.ms + record.delay_ms) {
        Report("early", id, "is delivered before its delay is over");
      }
      const Delivery*& earlier = accepted[id];
      if (earlier != nullptr && earlier->confirmed_at < delivery.requested_at &&
          !fates_.MayBeDeliveredAgain(record, *earlier, delivery.received_at)) {
        Report("redelivered", id, "is delivered after its acceptance was confirmed");
      }
      const bool is_accepted = delivery.verdict == Delivery::Verdict::kAccepted;
      if (is_accepted && delivery.confirmed_at != kNever) earlier = &delivery;
    }
  }

  // The order applies to the records that the queue reaches while it is set.
  void CheckOrderByKey() {
    for (const Period& order : history_.key_orders) {
      std::map<std::pair<PartitionId, std::string>, const Delivery*> furthest;
      for (const Delivery& delivery : history_.deliveries) {
        const Record& record = history_.records[delivery.record.id];
        if (!record.offset || record.sent_at <= order.from || delivery.received_at >= order.until) {
          continue;
        }
        const Delivery*& later = furthest[{record.partition, record.key}];
        if (later == nullptr || history_.records[later->record.id].offset <= record.offset) {
          later = &delivery;
        } else if (!fates_.HasElection(record, {record.sent_at, delivery.received_at}) &&
                   !fates_.HasElection(record, {later->requested_at, delivery.received_at})) {
          Report("out of order", delivery.record.id,
                 "is delivered after " + fates_.Describe(later->record.id));
        }
      }
    }
  }

  void CheckDeadLetters() {
    std::map<RecordId, WallTime> first_requested;
    for (const Delivery& each : history_.deliveries) {
      first_requested.emplace(each.record.id, each.requested_at);
    }
    for (const auto& [id, count] : FinalCounts(history_.dead_letter_reads)) {
      const Record& record = history_.records[id];
      if (record.sent_at < history_.upgraded_at) continue;
      const auto requested = first_requested.find(id);
      const WallTime since =
          requested != first_requested.end() ? requested->second : record.sent_at;
      const int64_t redrives =
          std::ranges::count_if(history_.redrives, [&](WallTime at) { return at >= since; });
      if (count <= (1 + redrives) * (1 + fates_.QueueRewindsOf(record))) continue;
      Report("duplicated", id, "has " + std::to_string(count) + " dead letters");
    }
  }

  void CheckRedrives() {
    std::map<RecordId, int> copies;
    std::set<PartitionId> counted;
    for (const Read& read : history_.reads) {
      if (!read.is_final || !counted.insert(read.partition).second) continue;
      for (const auto& [offset, id] : read.redriven) ++copies[id];
    }
    std::map<RecordId, int> dead_letters = FinalCounts(history_.dead_letter_reads);
    for (const auto& [id, count] : dead_letters) {
      // Whatever removes a copy removes the record, which is older, or is a failure of its own.
      const Record& record = history_.records[id];
      const Period since{record.sent_at, kNever};
      if (history_.is_redriven_completely && kept_.contains(id) && !copies.contains(id) &&
          !fates_.HasElection(record, since) && !MayBeLeftOut(id, record.partition, true)) {
        Report("not redriven", id, "has a dead letter that no redrive has sent back");
      }
    }
    for (const auto& [id, count] : copies) {
      // A restore can keep the copy, and leave out the dead letter that it was made from.
      const bool may_lack_one = MayBeLeftOut(id, history_.dead_letter_reads, true);
      const int sources = std::max(dead_letters[id], may_lack_one ? 1 : 0);
      if (count <= sources * (1 + fates_.QueueRewindsOf(history_.records[id]))) continue;
      Report("duplicated", id, "is redriven " + std::to_string(count) + " times");
    }
  }

  // It trims its input, so the records that it owes are not in a final read.
  void CheckForwarder() {
    std::set<RecordId> forwarded;
    std::optional<PartitionId> output;
    for (RecordId id = 0; id < history_.records.size(); ++id) {
      const Record& copy = history_.records[id];
      if (!copy.copy_of || !history_.records[*copy.copy_of].is_forwarded) continue;
      output = copy.partition;
      if (kept_.contains(id)) forwarded.insert(*copy.copy_of);
    }
    const auto is_output = [&](const Read& read) {
      return read.is_final && read.partition == output;
    };
    if (!output || std::ranges::none_of(history_.reads, is_output)) return;
    for (RecordId id = 0; id < history_.records.size(); ++id) {
      const Record& record = history_.records[id];
      if (!record.is_forwarded || !record.offset || forwarded.contains(id)) continue;
      if (fates_.IsLeftOut(record, kNever) || MayBeLeftOut(id, *output, true)) continue;
      Report("skipped", id, "has no copy, although its consumer commits only what it has copied");
    }
  }

  void CheckLossWindow(const Restore& restore) {
    if (restore.backed_up_at >= restore.due_until) return;
    violations_.push_back("loss window: the backup is " +
                          std::to_string(restore.at.ms - restore.backed_up_at.ms) + " ms old");
  }

  // A dead letter can be among what a restore announces to leave out of its topic.
  void CheckQueueIsDrained() {
    std::map<RecordId, int> finished = FinalCounts(history_.dead_letter_reads);
    const bool may_be_short = !std::ranges::all_of(history_.restores, &Restore::rewinds_queue);
    for (const Delivery& delivery : history_.deliveries) {
      const bool is_rejected = delivery.verdict == Delivery::Verdict::kRejected;
      if (delivery.verdict == Delivery::Verdict::kAccepted ||
          (is_rejected &&
           MayBeLeftOut(delivery.record.id, history_.dead_letter_reads, may_be_short))) {
        ++finished[delivery.record.id];
      }
    }
    for (const auto& [id, count] : kept_) {
      const Record& record = history_.records[id];
      const auto is_purged = [&](const Period& purge) { return record.sent_at <= purge.until; };
      if (!record.is_queued || finished.contains(id) || !fates_.IsCommitted(record, kNever))
        continue;
      if (std::ranges::any_of(history_.purges, is_purged) || IsSuperseded(record)) continue;
      Report("undelivered", id, "was neither accepted, purged nor made a dead letter");
    }
  }

  // Whether a restore has announced that it cuts off the record's copy in `output`. With
  // `may_be_short`, the copy's writer does not go back when that partition comes back short.
  bool MayBeLeftOut(RecordId id, const PartitionId& output, bool may_be_short) const {
    return std::ranges::any_of(history_.restores, [&](const Restore& restore) {
      const auto partition = restore.tiered.find(output);
      return history_.records[id].sent_at <= restore.at &&
             (partition == restore.tiered.end() ||
              (may_be_short && !partition->second.reaches_restore_point));
    });
  }
  bool MayBeLeftOut(RecordId id, const std::vector<Read>& reads, bool may_be_short) const {
    return !reads.empty() && MayBeLeftOut(id, reads.back().partition, may_be_short);
  }

  void CheckRoute() {
    const std::map<RecordId, int> copies = FinalCounts(history_.route_target_reads);
    for (const auto& [id, count] : copies) {
      const Record& record = history_.records[id];
      if (!record.is_routed) Report("misrouted", id, "is routed, but matches no rule");
      if (!fates_.MayBeCommitted(record)) Report("uncommitted", id, "is routed");
      if (count > 1 + fates_.RoutedRepeatsMax(record)) {
        Report("duplicated", id, "is routed " + std::to_string(count) + " times");
      }
    }
    for (const auto& [id, count] : kept_) {
      const Record& record = history_.records[id];
      if (!record.is_routed || copies.contains(id) || !fates_.IsCommitted(record, kNever)) continue;
      if (MayBeLeftOut(id, history_.route_target_reads, false) || IsSuperseded(record)) continue;
      Report("unrouted", id, "has no copy in the route's target");
    }
  }

  // Whether a restore has announced that the copier's transactions can be incomplete.
  bool MaySplitCopier() const {
    return std::ranges::any_of(history_.records, [this](const Record& record) {
      return (record.is_copied || record.copy_of) && fates_.MayBeSplit(record);
    });
  }

  void CheckCopier(const std::map<RecordId, int>& kept) {
    if (MaySplitCopier()) return;
    std::map<RecordId, int> copies;
    for (const auto& [id, count] : kept) {
      if (const auto original = history_.records[id].copy_of) copies[*original] += count;
    }
    for (const auto& [id, count] : kept) {
      if (!history_.records[id].is_copied || copies[id] == 1) continue;
      Report("inexact", id, "has " + std::to_string(copies[id]) + " committed copies");
    }
  }

  void CheckGroup(const GroupPosition& position) {
    const auto report = [&](const std::string& kind, const std::string& relation, Offset other) {
      violations_.push_back(kind + ": group " + position.group + " is at offset " +
                            std::to_string(position.offset.value()) + relation +
                            std::to_string(other.value()));
    };
    if (position.offset > position.high_watermark) {
      report("beyond the end", ", and the copy ends at ", position.high_watermark);
    }
    if (position.offset < position.acknowledged) {
      report("rewound", ", and its member has committed ", position.acknowledged);
    }
  }

  const History& history_;
  const Fates fates_;
  const std::map<RecordId, int> kept_;
  std::map<std::pair<PartitionId, std::string>, std::vector<RecordId>> tombstones_;
  std::set<std::pair<std::string_view, RecordId>> reported_;
  std::vector<std::string> violations_;
};

}  // namespace

std::vector<std::string> Violations(const History& history) {
  std::vector<std::string> forgeries = Forgeries(history);
  if (!forgeries.empty()) return forgeries;
  std::vector<std::string> violations = Ledger(history).Judge();
  for (std::string& line : SchemaViolations(history)) violations.push_back(std::move(line));
  return violations;
}

}  // namespace weir::combined

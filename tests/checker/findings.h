// SPDX-License-Identifier: Apache-2.0
// What checkers found wrong, by whom and in words, in the order in which it was found. The first
// few: what follows from a broken cluster explains nothing.
#pragma once

#include <array>
#include <ostream>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

namespace weir::checker {

// Who finds something. Each has to find one of the planted bugs at least (tests/planted).
enum class Checker {
  kTerms,         // One leader in a term of the quorum.
  kPromises,      // Terms and votes hold for ever.
  kLogs,          // Voters' logs match, and are what was written.
  kCommitted,     // What is committed is on a majority, and stays.
  kImages,        // Images of one index are equal, and none goes back.
  kChanges,       // What commits follows lawfully upon what was.
  kRules,         // metadata::Violations.
  kEpochs,        // One leader in an epoch of a partition.
  kOffsets,       // What lies below a high watermark is kept.
  kRecords,       // What producers and consumers were told of records.
  kReplicas,      // Replicas are equal in the end.
  kAdmins,        // What admins were told is linearizable.
  kTopics,        // What was acknowledged as created is there.
  kMoves,         // Replicas lie where they were to lie.
  kOwners,        // A partition has one owner in a group.
  kCommits,       // Committed offsets are not lost, and do not go back.
  kTransactions,  // A transaction is read whole or not at all, as its producer was told.
  kCopies,        // What is read, processed and written is so exactly once.
  kFolds,         // A coordinator's state is what its log says.
  kDeliveries,    // A share group gets each record until it is finished, and never after that.
  kLocks,         // One member of a share group holds a record at a time.
  kDelays,        // No record is delivered before its due time, or during its backoff.
  kKeyOrder,      // With order by key, a record waits until the earlier ones are finished.
  kDeadLetters,   // Rejected and exhausted records have faithful dead letters, and no others do.
  kAccess,        // Users get what their ACLs allow, and nothing else.
  kObjects,       // A key is written once, and no referenced object is missing.
  kContents,      // The bucket, the replicas and fetches agree with the committed log.
  kLogStart,      // A tiered log starts where retention and DeleteRecords allow, and no earlier.
  kTombstones,    // No copy of a log has a value whose tombstone another copy has dropped.
  kOrphans,       // In the end, every object in the bucket is referenced.
  kHarm,          // Without a fault, no load makes the cluster act or blame hardware.
  kHealth,        // A stuck request has a finding, and what a finding says is true.
  kProgress,      // What should go on goes on, and in time.
  kProcesses,     // No process ends by itself, or by a CHECK.
};

inline constexpr std::array<std::string_view, 34> kCheckerNames = {
    "terms",      "promises",  "logs",         "committed", "images",   "changes",    "rules",
    "epochs",     "offsets",   "records",      "replicas",  "admins",   "topics",     "moves",
    "owners",     "commits",   "transactions", "copies",    "folds",    "deliveries", "locks",
    "delays",     "key order", "dead letters", "access",    "objects",  "contents",   "log start",
    "tombstones", "orphans",   "harm",         "health",    "progress", "processes",
};

static_assert(kCheckerNames.size() == static_cast<size_t>(Checker::kProcesses) + 1);

constexpr std::string_view NameOf(Checker checker) {
  return kCheckerNames[static_cast<size_t>(checker)];
}

struct Finding {
  Checker by;
  std::string words;
  bool operator==(const Finding&) const = default;
  friend std::ostream& operator<<(std::ostream& out, const Finding& finding) {
    return out << '[' << NameOf(finding.by) << "] " << finding.words;
  }
};

class Findings {
 public:
  template <class... Parts>
  void Add(Checker by, const Parts&... parts) {
    if (all_.size() == kMost) return;
    std::ostringstream words;
    (words << ... << parts);
    all_.push_back({by, words.str()});
  }

  bool empty() const { return all_.empty(); }
  const std::vector<Finding>& all() const { return all_; }

 private:
  static constexpr size_t kMost = 20;

  std::vector<Finding> all_;
};

}  // namespace weir::checker

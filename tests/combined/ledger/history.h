// SPDX-License-Identifier: Apache-2.0
// What the clients and the operator of one run did, and what they were told. Values. All times are
// those of the clients' clock, which runs on across a restore.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/base/time.h"
#include "tests/combined/ledger/schema_history.h"

namespace weir::combined {

// Positions in History::records and History::transactions.
using RecordId = size_t;
using TransactionId = size_t;

struct Record {
  PartitionId partition;
  std::string key;
  // Nothing: a tombstone.
  std::optional<std::string> value = {};
  std::optional<TransactionId> transaction = {};
  // Also its timestamp.
  WallTime sent_at = {};
  // Nothing: it was not acknowledged.
  std::optional<Offset> offset = {};
  WallTime acknowledged_at = kNever;

  // Who has to pass it on: the queue, the route, and the exactly-once copier.
  bool is_queued = false;
  bool is_routed = false;
  bool is_copied = false;
  // The copier wrote it for that record.
  std::optional<RecordId> copy_of = {};
  // Its producer had been told that this schema is registered.
  std::optional<OfferId> schema = {};
  // A consumer without transactions must copy it at least once.
  bool is_forwarded = false;
  // The queue delivers it no sooner after `sent_at`.
  int64_t delay_ms = 0;
};

struct Transaction {
  bool is_commit_requested = false;
  // When its producer was told that it had committed.
  WallTime committed_at = kNever;
  // When a later request of its transactional id succeeded, which proves that it has all markers.
  WallTime settled_at = kNever;
};

// A record as a consumer got it. A header has the id.
struct Sighting {
  RecordId id = 0;
  std::string key;
  std::optional<std::string> value = {};
};

// One partition, with read_committed, from its log start offset to its last stable offset.
struct Read {
  PartitionId partition;
  WallTime began_at = {};
  WallTime ended_at = {};
  Offset end = {};
  // The cluster is healthy and nobody writes any more, so nothing may lie beyond `end`.
  bool is_final = false;
  std::map<Offset, Sighting> records = {};
  // The copies that a redrive has sent. They are not among `records`.
  std::map<Offset, RecordId> redriven = {};
};

struct Delivery {
  enum class Verdict : uint8_t { kAccepted, kReleased, kRejected };

  Sighting record;
  WallTime requested_at = {};
  WallTime received_at = {};
  // The delivery limit turns a release into a rejection.
  Verdict verdict = Verdict::kAccepted;
  WallTime confirmed_at = kNever;
};

// From the first request of a command to its last response, or the life of a setting.
struct Period {
  WallTime from = {};
  WallTime until = kNever;
};

// A command that said that it deletes the records below `end`.
struct Trim {
  PartitionId partition;
  Offset end;
  Period period;
  // It has succeeded, so those records must not come back.
  bool is_confirmed = false;
};

// The elected replica has all that was acknowledged before the period, and the bucket has all below
// `remote_end`.
struct UncleanElection {
  PartitionId partition;
  Offset remote_end;
  Period period;
};

// As its preview described it.
struct Restore {
  struct Partition {
    Offset end;
    WallTime complete_until = {};
    // It has all that it had when the positions of groups and routes were taken.
    bool reaches_restore_point = false;
    // A warning says that its transactions can come back incomplete.
    bool splits_transactions = false;
    // Nothing had failed, so the loss window promises all before this time.
    WallTime due_until = {};
  };
  WallTime at;
  // The others come back empty, or not at all.
  std::map<PartitionId, Partition> tiered = {};
  // What the operator did later is undone.
  WallTime backed_up_at = kNever;
  // No warning says that a route can repeat copies, or that groups are as in an earlier backup.
  bool keeps_routes_exact = false;
  bool has_current_groups = false;
  // As in Partition.
  WallTime due_until = {};
  // The queue goes back to where the partitions that come back short had all of its output.
  bool rewinds_queue = false;
};

// A promotion or a failover, as it reported itself. Until `switched_at` all clients use the source.
// From then on they use the copy, or the source after a failback.
struct Cutover {
  struct Partition {
    Offset copied_end;
    // The copy has all that the source had at this time.
    WallTime complete_until = {};
    bool has_aborted_transactions = false;
  };
  std::map<PartitionId, Partition> partitions;
  bool is_failover = false;
  WallTime switched_at = kNever;
  // By topic, its partitions at the source and in the copy, after a promotion has reported success.
  std::map<std::string, std::pair<int32_t, int32_t>> partition_counts;

  // The committed values of a partition of the old source, which no retention or compaction
  // changes.
  struct FailedBack {
    std::map<Offset, std::string> before;
    // The first offset that the failback has listed.
    Offset listed_from = Offset::Max();
    std::optional<std::map<Offset, std::string>> after;
  };
  std::map<std::string, FailedBack> failed_back;
};

// A group's committed offset at the destination of a mirror.
struct GroupPosition {
  std::string group;
  Offset offset;
  // A moment later.
  Offset high_watermark;
  // Committed earlier, by a member that was in the group all the time.
  Offset acknowledged{-1};
};

struct Retention {
  TopicId topic;
  int64_t ms = 0;
  Period period;
};

struct Compaction {
  TopicId topic;
  // Its delete.retention.ms.
  int64_t tombstone_ms = 0;
  Period period;
};

struct History {
  std::deque<Record> records;
  std::deque<Transaction> transactions;
  // Of the topics to which clients write.
  std::vector<Read> reads;
  std::vector<Read> route_target_reads;
  std::vector<Read> dead_letter_reads;
  std::deque<Delivery> deliveries;
  SchemaHistory schemas;
  std::vector<GroupPosition> group_positions;

  std::vector<Retention> retentions;
  std::vector<Compaction> compactions;
  std::deque<Trim> trims;
  std::vector<UncleanElection> elections;
  std::vector<Period> purges;
  // When the queue was ordered by key.
  std::vector<Period> key_orders;
  std::vector<WallTime> redrives;
  // The last of them followed the last dead letter.
  bool is_redriven_completely = false;
  // Until then, nodes of release 1d440b50 ran, which repeat dead letters when leaders change.
  WallTime upgraded_at = {};
  // What a simulation sees inside the cluster. Nothing: unknown.
  // The offset and the timestamp of each record that a cleaner has removed for a later one.
  std::optional<std::set<std::pair<Offset, WallTime>>> superseded;
  // In order.
  std::vector<Restore> restores;
  Cutover cutover;
};

}  // namespace weir::combined

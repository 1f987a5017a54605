// SPDX-License-Identifier: Apache-2.0
// What a partition answers. Values.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "storage/log/damage.h"
#include "storage/log/format/epoch_checkpoint.h"
#include "storage/log/transactions.h"

namespace weir::partition {

// When records came to each point of their way. Invariant: in this order.
struct Passage {
  // They were there to be appended, or to be read.
  Instant ready;
  // The log was asked; this node's disk had done its part; so had the followers.
  Instant begun;
  Instant stored;
  Instant done;

  static Passage At(Instant now) { return {now, now, now, now}; }
};

struct AppendOutcome {
  Offset first;
  Offset last;
  Offset log_start;
  // It had been written before, at these offsets.
  bool duplicate = false;
  // When the leader appended it, where the topic's records are stamped with that; -1 elsewhere.
  WallTime append_time{-1};
  Passage passage = {};
  // A duplicate of a batch that this leader has acknowledged itself.
  bool was_acknowledged = false;
  // As in log::Appended.
  Offset source_end{-1};
};

struct AppendRefusal : Refusal {
  AppendRefusal(Refusal refusal, Offset start = Offset(-1))
      : Refusal(std::move(refusal)), log_start(start) {}

  // Where the log begins: a producer that it does not know learns from it whether its records were
  // deleted. -1: no log was asked, and so nothing was written.
  Offset log_start;
  // The records that the batch was rejected for, by their index in it, and what is wrong with each.
  std::map<int32_t, std::string> record_errors;
};

using AppendAnswer = std::expected<AppendOutcome, AppendRefusal>;

struct FetchOutcome {
  // Whole batches, from the one that holds the offset asked for; empty if none came in time.
  Pieces records;
  // One past the last record of `records`: where to fetch next.
  Offset next;
  Offset high_watermark;
  Offset log_start;
  // Another replica is nearer to whoever asks: nothing was read here.
  std::optional<NodeId> nearest;
  // What the caller has read before was cut since, from there on: nothing was read here.
  std::optional<log::LeaderEpochs::EpochEnd> parted = {};
  // The last stable offset.
  Offset stable_end = {};
  // For a reader of what is committed: the transactions among `records` that it is to pass over.
  std::vector<log::Transactions::Aborted> aborted = {};
  // Where there are records.
  Passage passage = {};
  // It has no records, because those at `next` are still being downloaded from the bucket.
  bool is_downloading = false;
  // It has no records, because compaction has left none from `next` up to here.
  std::optional<Offset> gap_end = {};
};

struct OffsetsOutcome {
  Offset log_start;
  Offset high_watermark;
  Offset log_end;
  LeaderEpoch leader_epoch = kNoLeaderEpoch;
  std::vector<log::Damage> damages;
  // The last stable offset.
  Offset stable_end = {};
  // Why the log could not be compacted when that was tried last; empty where it could.
  std::string uncompacted = {};
  // Records below it are only in the bucket. Invariant: log_start <= local_start.
  Offset local_start = {};
  // Each offset of the local log is a record.
  bool is_dense = false;
  bool may_be_compacted_beyond_bucket = false;
  bool may_have_gaps = false;
};

// One of the idempotent producers that a log remembers.
struct ActiveProducer {
  ProducerId id;
  ProducerEpoch epoch;
  // Of its last batch; -1: none is remembered.
  int32_t last_sequence = -1;
  WallTime last_timestamp{-1};
  // Where its open transaction begins; -1: it has none.
  Offset transaction_first{-1};
};

// How far a reader is shown a log: to the high watermark, or to the last stable offset.
enum class Isolation { kUncommitted, kCommitted };

// Whom a fetch may be answered by.
enum class ReadFrom {
  kLeader,
  // Also a follower that is in sync, which shows what is below its own high watermark, a moment
  // later than the leader does.
  kAnyInSync,
};

}  // namespace weir::partition

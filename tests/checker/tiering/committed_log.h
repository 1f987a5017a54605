// SPDX-License-Identifier: Apache-2.0
// Every committed record of one partition, and the rules for its copies in the bucket, on replicas
// and in fetch responses. A copy has the same records, except what compaction may remove. Once one
// copy has dropped a tombstone, no copy may still have a value that it deleted, so that any mix of
// copies gives the same final state. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "tests/checker/findings.h"

namespace weir::checker {

struct LoggedRecord {
  enum class Kind : uint8_t { kData, kCommitMarker, kAbortMarker };

  Kind kind = Kind::kData;
  LeaderEpoch epoch;
  WallTime timestamp;
  std::optional<std::string> key;
  std::optional<std::string> value;
  // kNoProducer outside a transaction.
  ProducerId transaction = kNoProducer;

  bool operator==(const LoggedRecord&) const = default;
};

// All that one source has of [from, to).
struct LogCopy {
  // Adds the records of whole batches, and advances `to` past them.
  void Add(const Bytes& batches);

  std::string source;
  Offset from;
  Offset to;
  std::map<Offset, LoggedRecord> records = {};
  // The size of each batch, by its last offset.
  std::map<Offset, int64_t> batch_bytes = {};
  // It was read between these. A source that may be stale leaves `read_from` at zero.
  Instant read_from = {};
  Instant read_until = {};
};

class CommittedLog {
 public:
  // `findings` outlives this.
  CommittedLog(std::string name, bool is_compacted, Findings& findings);

  void SawHighWatermark(Offset offset) { high_watermark_ = std::max(high_watermark_, offset); }
  void SawLogEnd(Offset offset) { log_end_ = std::max(log_end_, offset); }
  // Takes the records above end() on trust. If the copy starts above it, the log restarts there.
  void Extend(const LogCopy& copy);

  void CheckCopy(const LogCopy& copy);
  // `delivered`: the offsets of a fetched copy that a read_committed consumer does not filter out.
  void CheckReadCommitted(const LogCopy& copy, const std::set<Offset>& delivered);
  // The bucket ends at `end`, so all records below are committed and their transactions have ended.
  void CheckStable(Offset end);
  // The result of a lookup by time, in a log that starts at or below `start`.
  void CheckLookup(WallTime at, std::optional<Offset> found, Offset start);

  // The records of a copy that a later committed record in it makes obsolete.
  size_t CountObsolete(const LogCopy& copy) const;
  // Nothing if it does not know all records from there on.
  std::optional<int64_t> BytesFrom(Offset offset) const;
  // Of the data records in [from, to) that compaction cannot remove.
  std::optional<WallTime> LargestTimestamp(Offset from, Offset to) const;

  const std::string& name() const { return name_; }
  Offset end() const { return end_; }
  // The highest that any replica has had.
  Offset log_end() const { return log_end_; }
  bool is_compacted() const { return is_compacted_; }

 private:
  enum class Outcome : uint8_t { kOpen, kCommitted, kAborted };
  struct Entry {
    LoggedRecord record;
    Outcome outcome = Outcome::kOpen;
  };
  struct DroppedTombstone {
    Offset offset;
    std::string source;
    Instant seen;
  };

  bool is_complete() const { return end_ >= high_watermark_; }
  void Append(Offset offset, const LoggedRecord& record);
  void Decide(Offset offset, Outcome outcome);
  void CheckMissing(const LogCopy& copy, Offset offset, const Entry& entry);
  void CheckNotDeleted(const LogCopy& copy, Offset offset, const LoggedRecord& record);
  bool IsCommittedData(Offset offset) const;
  bool IsLatestValue(Offset offset, const LoggedRecord& record) const;

  const std::string name_;
  const bool is_compacted_;
  Findings& findings_;
  Offset start_;
  Offset end_;
  Offset high_watermark_;
  Offset log_end_;
  std::map<Offset, Entry> entries_;
  std::map<Offset, int64_t> batch_bytes_;
  std::map<ProducerId, std::vector<Offset>> open_transactions_;
  // By key: the last committed record, and the last tombstone that a copy has dropped.
  std::map<std::string, Offset> latest_;
  std::map<std::string, DroppedTombstone> dropped_;
};

}  // namespace weir::checker

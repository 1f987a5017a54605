// SPDX-License-Identifier: Apache-2.0
// The second half of a run: every batch of the log once, in order, and what is to stay of it. Pure.
//
// What stays keeps its offsets, its timestamps and its batch: base offset, last offset, epoch,
// producer, sequences, codec. A tombstone stays for delete.retention.ms after the first run that
// finds what it deletes gone from every copy of the log; that run writes the time into the batch,
// where its base timestamp was (KIP-534). In Kafka the time starts at once, so a replica that was
// away for longer keeps the old value for good, and may come to lead with it.
//
// What was aborted goes at once. A marker goes like a tombstone, once nothing is left of its
// transaction: by then no replica has a record that a reader could need it for.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/records/batch.h"
#include "storage/compaction/core/aborted_ranges.h"
#include "storage/compaction/core/offset_map.h"
#include "storage/compaction/core/record_runs.h"

namespace weir::compaction {

// The batches, by their last offsets, that a log remembers of each of its producers.
using ProducerBatches = std::map<ProducerId, std::vector<Offset>>;

struct FilterScope {
  // The last offset of each key from the first dirty record to `mapped_end`.
  const OffsetMap* map = nullptr;
  Offset mapped_end;
  // Nothing where no time is agreed on: then no tombstone goes, nor begins to wait for that.
  std::optional<WallTime> now;
  int64_t delete_retention_ms = 0;
  // The logs of all replicas are clean up to there: what tombstones below it deleted is gone.
  Offset clean_everywhere = Offset::Max();
  // Up to here, this log was clean before the run.
  Offset first_dirty = {};
  // The bucket has earlier records than this log, so a transaction may have begun before it.
  bool has_earlier_records = false;
  ProducerBatches producers;
  // Of what is dirty: see DirtyScan.
  std::map<ProducerId, Offset> last_of_producers;
  AbortedRanges aborted;
};

// Hears of each record that a later one of its key removes. Only a simulation sets it.
inline std::function<void(const records::BatchHeader&, Offset)> on_superseded;

class BatchFilter {
 public:
  enum class Fate {
    kKept,     // As it was.
    kChanged,  // With fewer records, or with a delete horizon.
    kEmptied,  // Its header alone.
    kDropped,
  };
  struct Verdict {
    Fate fate = Fate::kKept;
    // What stays: the batch that was judged, or another; empty where it is dropped.
    Bytes batch;
    // It gets its delete horizon from a later run, once all other copies of the log are clean.
    bool awaits_horizon = false;
  };
  struct Tally {
    int64_t batches = 0;
    int64_t records = 0;
    int64_t records_kept = 0;
    // Kept as they are, for nobody can read their records: see DirtyScan.
    int64_t unreadable = 0;
  };

  explicit BatchFilter(FilterScope scope) : scope_(std::move(scope)) {}

  // `batch` is whole, with a checksum that is right, and the next one of the log. `closes_segment`:
  // nothing comes after it in what is written. It may grow by `room` bytes.
  Verdict Judge(const records::BatchHeader& header, const Bytes& batch, bool closes_segment,
                uint64_t room);

  const Tally& tally() const { return tally_; }

 private:
  // Of what is mapped. `is_needed`: its header stays in any case.
  Verdict JudgeRecords(const records::BatchHeader& header, const Bytes& batch, bool is_needed,
                       uint64_t room);
  Verdict JudgeMarker(const records::BatchHeader& header, const Bytes& batch, bool is_needed,
                      uint64_t room);
  Verdict Keep(const records::BatchHeader& header, const Bytes& batch);
  // There are tombstones among runs_, and all of them have done their work: what they delete goes
  // with this run at the latest.
  bool HasTombstonesThatAreMapped() const;
  // Whether a delete horizon may begin that relies on every copy being clean below `end`.
  bool IsCleanEverywhere(Offset end) const;
  bool Stays(const records::BatchHeader& header, const RecordRun& record) const;
  bool StaysEmpty(const records::BatchHeader& header, bool closes_segment, bool begins_epoch) const;
  bool IsOfActiveProducer(const records::BatchHeader& header) const;

  const FilterScope scope_;
  // Of the batch before.
  LeaderEpoch epoch_ = kNoLeaderEpoch;
  // Whose present transaction has records that stay.
  std::set<ProducerId> unspent_;
  // Whose present transaction had records before this run.
  std::set<ProducerId> with_records_;
  // Who has had a marker.
  std::set<ProducerId> marked_;
  Tally tally_;
  std::string room_;
  // The records of the batch that stay.
  std::vector<RecordRun> runs_;
};

}  // namespace weir::compaction

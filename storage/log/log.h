// SPDX-License-Identifier: Apache-2.0
// One partition's records on one disk: segments in Kafka's format, whatever the partition's role.
//
// One strand only. Nothing blocks: an append takes its offsets at once and is in the page cache
// later (OnWritten) and on stable storage later still (OnDurable). A failure of the disk is told
// once (OnFailed); from then on the log refuses appends, and reads go on where they can.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/base/time.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "storage/journal/journal.h"
#include "storage/log/admission_rules.h"
#include "storage/log/damage.h"
#include "storage/log/first_sequences.h"
#include "storage/log/format/epoch_checkpoint.h"
#include "storage/log/producers.h"
#include "storage/log/recent_batches.h"
#include "storage/log/recovery_turns.h"
#include "storage/log/retention.h"
#include "storage/log/transactions.h"

namespace weir::log {

class IndexBudget;

struct LogOptions {
  // When a segment is followed by a new one.
  RollRules roll;
  // What is deleted, and when.
  RetentionRules retention;
  // A batch that begins more than so many bytes after the last that has an index entry gets one.
  uint64_t index_interval_bytes = 4096;
  // What was deleted keeps its file so long, for those who still read it.
  Duration file_delete_delay = std::chrono::minutes(1);
  // The largest batch that AppendAsLeader takes.
  int32_t max_batch_bytes = 1'048'588;
  // What else it asks of a batch.
  AdmissionRules admission;
  // Whether what is written is also synced, group by group, and told by OnDurable.
  bool flush = true;
  // No producer waits for it, as for a replica that is catching up. Its large writes then yield.
  bool is_background = false;
  // They can supply a batch that is corrupt here, or that recovery cannot verify.
  bool has_other_replicas = false;
  // The topic is compacted now. Whether offsets are missing is a property of the log.
  bool compacted = false;
  // So much is written above the recovery point, or it stays so long, until it moves: no more need
  // be scanned after a crash.
  uint64_t recovery_bytes = 32ull << 20;
  Duration recovery_age = std::chrono::minutes(1);
  // The checkpoint lists all segments. With more than this many, a roll alone does not rewrite it.
  size_t eager_checkpoint_segments = 100;
  // Whose records these are: written beside them, and asked for when they are opened.
  std::optional<TopicId> topic;
  bool operator==(const LogOptions&) const = default;
};

// Who brings a batch.
enum class Origin {
  // Weir's own client: where the log does not know its producer, that begins with sequence 0.
  kClient,
  // One that speaks Kafka's protocol. It goes on with whatever sequence it is at, for Kafka's logs
  // forget producers; some of its kind give up for good where that is refused. Its
  // transactional batches were admitted by their coordinator.
  kKafkaClient,
  // May write what a client may not.
  kCoordinator,
  // A route (common/records/routed_batch.h). The batch's base offset is the source offset of its
  // first record. It counts as a duplicate if an earlier batch has a source end above that.
  kRoute,
  // Like kClient, but the base offset is the position of the batch's first record, and the producer
  // epoch the position at which it ends (storage/internal_client/resumable_append.h).
  kResumable,
};

struct Appended {
  Offset first;
  Offset last;
  // The batch had been written before (same producer, epoch and sequences): nothing was appended,
  // and these are its offsets.
  bool duplicate = false;
  // When the leader appended it, where the topic's batches are stamped with that; -1 elsewhere.
  WallTime append_time{-1};
  // The batch as it lies in the log from now on; empty for a duplicate.
  Pieces stamped = {};
  // For a route's duplicate: the source end of the batch at these offsets, which is its latest.
  Offset source_end{-1};
};

class LogEvents {
 public:
  virtual ~LogEvents() = default;
  // All below `end` is in the page cache, and readable. Never within a call to the log.
  virtual void OnWritten(Offset end) = 0;
  // All below `end` is on stable storage. Only with `flush`.
  virtual void OnDurable(Offset end) = 0;
  virtual void OnFailed(const Error& error) = 0;
  // The log begins later than before.
  virtual void OnStartMoved(Offset) {}
  // Something is damaged that was whole; also in damages() from now on.
  virtual void OnDamaged(const Damage&) {}
};

// A closed segment: nothing is appended to it any more.
struct ClosedSegment {
  Offset base;
  // One past its last offset. Offsets may be missing up to the next segment's base.
  Offset end;
  uint64_t bytes = 0;
  WallTime first_timestamp{-1};
  WallTime largest_timestamp{-1};
  bool operator==(const ClosedSegment&) const = default;
};

// The part of a log from some offset to its end.
struct Suffix {
  // Close to its size, and a size that it certainly has.
  uint64_t bytes = 0;
  uint64_t bytes_min = 0;
  // The end of its last closed segment, if it has one.
  std::optional<Offset> closed_end;
  // Of its first segment, which may begin earlier. It has no bytes if there is none.
  SegmentAge first;
};

// What may be asked for instead of a time, in Kafka's numbers: where the log begins, and the first
// record with the largest timestamp.
inline constexpr WallTime kEarliest{-2};
inline constexpr WallTime kLargestTime{-3};

struct TimedOffset {
  Offset offset;
  WallTime timestamp;
  LeaderEpoch epoch;
  bool operator==(const TimedOffset&) const = default;
};

struct Scrubbed {
  // Where to go on; the end of the closed segments when all is done.
  Offset next;
  // So much was read for it.
  uint64_t bytes = 0;
};

// Records that precede a log's start.
struct Prefix {
  // They are all that exist in [start, end). The first batch may begin below `start`.
  Offset start;
  Offset end;
  // Each aborted transaction with anything in that range.
  std::vector<AbortedTransaction> aborted = {};
};

// Gets the first batches in [from, to) from another replica, or none if compaction has left none.
// kUnavailable means that no replica could be asked.
using BatchSource = std::function<host::Task<Result<Bytes>>(Offset from, Offset to)>;

class Log {
 public:
  virtual ~Log() = default;

  // Invariant: start <= durable <= written <= end.
  virtual Offset start() const = 0;
  virtual Offset end() const = 0;      // Appended: offsets are given.
  virtual Offset written() const = 0;  // Readable.
  virtual Offset durable() const = 0;  // Synced, or deleted.
  virtual const LeaderEpochs& epochs() const = 0;

  // Judges one batch (CRC, magic, lengths, counts, sequences, and what the options ask for), stamps
  // offsets and `epoch` into it, and appends it. Refusals are Kafka's: CORRUPT_MESSAGE,
  // MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE (it would not fit into a segment), INVALID_RECORD,
  // INVALID_TIMESTAMP, UNSUPPORTED_FOR_MESSAGE_FORMAT, UNKNOWN_PRODUCER_ID,
  // OUT_OF_ORDER_SEQUENCE_NUMBER, INVALID_PRODUCER_EPOCH, ...
  virtual Answer<Appended> AppendAsLeader(Bytes batch, LeaderEpoch epoch, Origin origin,
                                          WallTime now) = 0;

  // To be called for each batch of a producer as it arrives at the leader, before anything can
  // reject it. AppendAsLeader then does not let a later batch of a new producer overtake it.
  // Returns the header if the producer is new, and ObserveRejection must then hear of a rejection.
  virtual std::optional<records::BatchHeader> ObserveSequence(const Bytes& batch,
                                                              TransactionProtocol protocol) = 0;
  virtual void ObserveRejection(const records::BatchHeader& header, ErrorCode code) = 0;

  // Appends whole batches as the leader stamped them; none may begin below end(). Batches of an
  // epoch above `epoch` are refused (KAFKA-18723), as are bad checksums.
  virtual Answer<void> AppendAsFollower(Bytes batches, LeaderEpoch epoch) = 0;

  // Cuts the log to end at `end` (at a batch's boundary at or below it: see end() after). No append
  // until `done`; positions, epochs and producers are as if what was cut had never been. To cut at
  // a damage's `from` removes the damage, and all above it.
  virtual void Truncate(Offset end, Callback<void(Result<void>)> done) = 0;

  // Empties the log, which then begins and ends at `start`: for a follower whose leader has no
  // longer what it lacks. `inherited` is the leader's Producers::RoutesBefore(start).
  virtual void Restart(Offset start, Producers inherited, Callback<void(Result<void>)> done) = 0;
  void Restart(Offset start, Callback<void(Result<void>)> done) {
    Restart(start, Producers(), std::move(done));
  }

  // The log begins at `start` (<= written()) from `done` on, whatever happens; a log that begins
  // there or later stays. Whole segments below it are deleted.
  virtual void DeleteBefore(Offset start, Callback<void(Result<void>)> done) = 0;

  // Lowers the start from `prefix.end` to `prefix.start`, all or nothing, also across a crash. The
  // batches are in the synced file PrefixPath(). Appends and reads go on meanwhile. kUnavailable:
  // try again soon, with the same file. kInvalid or kCorrupt: the prefix does not fit.
  virtual void Prepend(Prefix prefix, Callback<void(Result<void>)> done) = 0;
  virtual std::string PrefixPath() const = 0;

  // Does what time asks for: deletes by retention, nothing that reaches above `limit`; removes
  // files that were deleted long enough ago; moves the recovery point. To be called now and then;
  // costs next to nothing where nothing is due. Without a time that is agreed on, `now`, nothing
  // goes for its age.
  virtual void Upkeep(Offset limit, std::optional<WallTime> now) = 0;

  // All but `flush` and `compacted`, which need a log opened anew.
  virtual void SetOptions(const LogOptions& options) = 0;

  // Whole batches from the one that holds `from`, or the first above it, none that begins at or
  // after `limit` (<= written()), up to `max_bytes` but at least one. Empty where from == limit, or
  // nothing is left below it. Reads below a cut that happens meanwhile may fail; they never return
  // what was cut and replaced, nor what a checksum denies (kCorrupt). kInvalid: not in the log.
  virtual void Read(Offset from, Offset limit, size_t max_bytes,
                    Callback<void(Result<Bytes>)> done) = 0;
  // The same for whoever has no more memory than that: a first batch that is larger than
  // `max_bytes` is not read. Its header comes alone, and says how large it is.
  virtual void ReadWithin(Offset from, Offset limit, size_t max_bytes,
                          Callback<void(Result<Bytes>)> done) = 0;

  // What Read would find, if it is all in memory still: at once. Nothing where it is not.
  virtual std::optional<Batches> ReadRecent(Offset from, Offset limit, size_t max_bytes) const = 0;

  // The first record below `limit`, in the order of offsets, with a timestamp of `at` or later; or
  // what kEarliest and kLargestTime say.
  virtual void OffsetForTime(WallTime at, Offset limit,
                             Callback<void(Result<std::optional<TimedOffset>>)> done) = 0;
  // An offset from `from` up to `limit` such that no record from `from` to just below it has a
  // timestamp of `at` or later. It reads only indexes, so older records may still follow.
  virtual void SkipByTime(WallTime at, Offset from, Offset limit, Callback<void(Offset)> done) = 0;

  // What its records take on the disk.
  virtual uint64_t bytes() const = 0;

  // Reads no file. Its cost grows only with the number of segments from `from` on.
  virtual Suffix SuffixFrom(Offset from) const = 0;

  // Where the log would begin if Upkeep applied `rules`. It changes nothing.
  virtual Offset StartUnder(const RetentionRules& rules, Offset limit, WallTime now) const = 0;
  // Offsets may be missing, because this replica or its leader was compacted at some time.
  virtual bool may_have_gaps() const = 0;

  // Oldest first.
  virtual std::vector<ClosedSegment> ClosedSegments() const = 0;

  // What it remembers of those who write to it.
  virtual const Producers& producers() const = 0;
  virtual const Transactions& transactions() const = 0;
  // Both were built without some corrupt batches, which a repair can still bring back or just has.
  virtual bool awaits_producer_state() const = 0;
  // As in Producers.
  virtual void ForgetRoutes(const std::function<bool(LogIndex)>& is_deleted) = 0;
  // The aborted transactions with anything in [from, to), which is below the last stable offset,
  // in the order of their markers. It may include some that compaction has removed. kUnavailable:
  // segments were replaced or deleted meanwhile, so records that were read before may be stale.
  virtual void FindAborted(Offset from, Offset to,
                           Callback<void(Result<std::vector<AbortedTransaction>>)> done) = 0;
  // The last offsets of the batches that it remembers of its producers.
  virtual std::map<ProducerId, std::vector<Offset>> ProducerBatches() const = 0;

  // Where the segment is to be written that Replace takes.
  virtual std::string CleanedPath(Offset base) const = 0;

  // Puts the file CleanedPath(bases.front()), which is synced, in the place of these closed
  // segments, which stand one behind the other: all of it or nothing, also across a crash. The
  // file holds some of their batches, in their order; it is checked, and gone when this fails.
  virtual void Replace(std::vector<Offset> bases, Callback<void(Result<void>)> done) = 0;

  // Compares about so many bytes from `from` on, below the recovery point, with their identifiers.
  // It reads the disk, and not the page cache.
  virtual void Scrub(Offset from, size_t max_bytes, Callback<void(Result<Scrubbed>)> done) = 0;

  // Repairs as much as the journal and `source` can supply, while the log goes on. It fails unless
  // all is intact.
  virtual void Repair(BatchSource source, Callback<void(Result<void>)> done) = 0;

  // Batches that can repair the corrupt offsets [from, to) of one segment if nobody has them: an
  // empty one at the last offset and wherever a leader epoch begins, and the markers. Each has one
  // offset, so that it fits the log of a replica that returns with some of the original batches.
  virtual void Substitutes(Offset from, Offset to, Callback<void(Result<Bytes>)> done) = 0;

  // What is known to be corrupt, in the order of offsets. Truncation, deletion and repair end it.
  virtual const std::vector<Damage>& damages() const = 0;

  // Its last batches may have vanished without a trace, in a crash or with a corrupt file. That
  // outlasts a clean stop, until ConfirmEnd says that other replicas have no more.
  virtual bool is_end_unverified() const = 0;
  // Beyond that, the journal was corrupt or bytes were set aside, so a loss has to be reported.
  virtual bool may_lack_end() const = 0;
  // Recovery found the batches from this offset on without an identifier, so one may be another
  // partition's. It is at or above end() if there are none, and after ConfirmEnd or an append from
  // a leader.
  virtual Offset unconfirmed_from() const = 0;
  virtual void ConfirmEnd() = 0;
  // It was opened without its checkpoint, so records that were deleted may be back.
  virtual bool has_lost_start() const = 0;

  // Syncs everything and writes the mark of a clean stop, so that the next Open need not scan.
  virtual void Close(Callback<void(Result<void>)> done) = 0;
};

// What the log shares with the others of its data directory, and whose log it is there.
struct InDirectory {
  journal::Journal* journal = nullptr;
  PartitionId partition;
  // Without them, it is opened at once, whatever else is.
  RecoveryTurns* recoveries = nullptr;
  // Without it, nothing stays in memory.
  RecentRoom* recent = nullptr;
  // Without it, the memory for indexes has no limit.
  std::shared_ptr<IndexBudget> index_budget = nullptr;
  // The last process that had the log open may not have closed it.
  bool has_crashed = false;
  // The files have all that was written to them, synced or not: the machine has kept its power.
  bool has_page_cache = false;
};

// Opens the log in `folder` of the host's disk, made with its first record; after a crash what lies
// above the recovery point is scanned and a torn tail is cut. What is damaged below that is in
// damages(): the log opens, and the rest of it is served. A folder that Kafka wrote is scanned
// whole. All of `host`, and `events`, outlive the log.
//
// With a journal, what is appended with `flush` is durable when the journal has it, and the files
// are synced later; what they lack of it is put back first. All of `in` outlives the log.
void OpenLog(host::Host host, std::string folder, LogOptions options, LogEvents* events,
             InDirectory in, Callback<void(Result<std::unique_ptr<Log>>)> done);
void OpenLog(host::Host host, std::string folder, LogOptions options, LogEvents* events,
             Callback<void(Result<std::unique_ptr<Log>>)> done);

}  // namespace weir::log

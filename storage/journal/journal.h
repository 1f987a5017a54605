// SPDX-License-Identifier: Apache-2.0
// One journal for all `flush` partitions of a data directory: what their logs append, in one file,
// with one synced write for all that arrived while the last was under way. The segments are written
// beside it without a sync, and synced later; a start puts back what they lack.
//
// The file has a fixed size, once it has grown to it, and is written round and round; a record may
// be written over when its partition says that the segments have it (Synced). Where too little may,
// the journal asks (OnSyncWanted); where none may, commits wait.
//
// One strand only. A failed write is told to every stream once (OnFailed), and is the end: nothing
// is committed any more.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/callback.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/host.h"
#include "common/telemetry/histogram.h"
#include "storage/journal/ring.h"
#include "storage/journal/tail.h"

namespace weir::journal {

struct JournalOptions {
  // The file's size; at least 64 KiB. One that is there already never shrinks.
  uint64_t bytes = 256ull << 20;
  // It grows by so much at a time, filled with zeros before it is used: a write into blocks that
  // exist costs the file system nothing but the write.
  uint64_t step_bytes = 8ull << 20;
  // Asked before each piece that the file grows by, whether so much may be taken from the disk;
  // empty: it may. Where it may not, the journal does with what it has, and asks again by and by.
  std::function<bool(uint64_t bytes)> may_grow;
  // What one synced write takes.
  size_t frame_bytes_max = 4 << 20;
  // So many partitions sync their segments at once to make room: not so many that writes of others
  // wait for a thread.
  size_t syncs_max = 4;
  // A partition with this much that is not yet durable syncs its own segment instead, so that large
  // and busy appends are written once.
  size_t backlog_bytes_max = 128 << 10;
  // This file is created when records are lost, and has_lost_records holds for as long as it
  // exists.
  const char* loss_marker = nullptr;
  // This folder is created only after the journal, so it reveals one that is gone with its head.
  const char* later_folder = nullptr;
};

struct Usage {
  // Of its synced writes.
  telemetry::Histogram writes;
  uint64_t written_bytes = 0;
  // What may not be written over yet, and what that may come to.
  uint64_t held_bytes = 0;
  uint64_t bytes_max = 0;
};

struct Progress {
  // The newest ticket that any stream was given.
  Ticket newest;
  // The records up to this one may be overwritten.
  Ticket released;
  // Append accepts up to this many bytes. The limit never falls.
  size_t append_bytes_max = 0;
  // As in JournalOptions.
  size_t backlog_bytes_max = 0;
};

class StreamEvents {
 public:
  virtual ~StreamEvents() = default;
  // All that this stream was told up to `last` is on stable storage.
  virtual void OnCommitted(Ticket last) = 0;
  // The journal needs room: sync the segments, and say Synced.
  virtual void OnSyncWanted() = 0;
  virtual void OnFailed(const Error& error) = 0;
  // The journal is gone, as in a crash: whoever waits for it waits for ever.
  virtual void OnAbandoned() {}
};

// One partition's part in the journal. Events come until it is destroyed, never within a call.
class Stream {
 public:
  virtual ~Stream() = default;

  // One batch, of `epoch`. The log ended at `base` before it, and at `end` after it.
  // Nothing where it is too much for the journal: then the segments have to be synced.
  virtual std::optional<Ticket> Append(Offset base, Offset end, LeaderEpoch epoch,
                                       Pieces batches) = 0;
  // Records a batch that bypassed the journal and is synced in its segment. The record takes a
  // ticket, but starts no write at once: it goes with the next frame, within 50 ms. This and Append
  // are called in the order of offsets.
  virtual void AppendIdentifier(const Extent& batch) = 0;
  // The segments hold all that was told, synced, or it no longer matters: when this is committed,
  // no start finds any of it, and offsets may be given anew.
  virtual Ticket Forget() = 0;

  // As in JournalOptions.
  virtual size_t backlog_bytes_max() const = 0;

  // The newest ticket that anybody was given.
  virtual Ticket newest() const = 0;
  // The segments hold all that this stream was told up to `mark`, synced.
  virtual void Synced(Ticket mark) = 0;
};

// The file itself (OpenJournal), or the way to it from another shard (remote/).
class Journal {
 public:
  virtual ~Journal() = default;

  // One at a time for a partition. `events` outlives the stream.
  virtual std::unique_ptr<Stream> Attach(const PartitionId& partition, StreamEvents* events) = 0;
  // Whether it holds anything of the partition, needed or not.
  virtual bool Knows(const PartitionId& partition) const = 0;
  // What the segments may lack, until Synced says that they do not; empty for a partition that it
  // does not know.
  virtual Tail TailOf(const PartitionId& partition) const = 0;
  // The same of the records that it holds now. It reads every frame that is needed.
  virtual void Search(const PartitionId& partition, Callback<void(Result<Tail>)> done) = 0;
  // Reads an extent of a tail that has a copy. The bytes may be corrupt or short.
  virtual void Read(const Extent& extent, Callback<void(Result<Bytes>)> done) = 0;
  // Whether corruption may have cost this opening records that it cannot name, of any partition.
  virtual bool has_lost_records() const = 0;
  // The directory is new, or was last used by a version whose batches have no identifiers.
  virtual bool is_first_start() const = 0;
  // After a start, until somebody says that the segments have it: where what it can put back of the
  // partition begins.
  std::optional<Offset> PutsBackFrom(const PartitionId& partition) const;
  // Partitions of which it holds what is needed, and that nobody has attached.
  virtual std::vector<PartitionId> Unclaimed() const = 0;
  // Forgets the partition, which nobody has attached: `done` when a start would not find it either.
  virtual void Forget(const PartitionId& partition, Callback<void(Result<void>)> done) = 0;

  // Commits what it was told, and writes down what is still needed of it.
  virtual void Close(Callback<void(Result<void>)> done) = 0;

  virtual const std::optional<Error>& failure() const = 0;
  virtual Progress progress() const = 0;
  // Frames that were written since it was opened.
  virtual uint64_t frames() const = 0;
  virtual Usage usage() const = 0;
};

// Names the file beside a journal that has the second copy of its head.
inline constexpr char kHeadCopySuffix[] = ".head";
// A node's JournalOptions::loss_marker. The node removes it once every log has saved its own doubt.
inline constexpr char kLossMarkerFile[] = "journal.lost";

// Opens the journal in the file `path`, or makes it. Only an I/O error or a newer format fails
// this; corruption does not. `host` outlives the journal.
void OpenJournal(host::Host host, std::string path, JournalOptions options,
                 Callback<void(Result<std::unique_ptr<Journal>>)> done);

}  // namespace weir::journal

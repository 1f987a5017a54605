// SPDX-License-Identifier: Apache-2.0
// One segment as a log holds it: what is known of it, and its indexes while they are in memory.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "common/host/disk.h"
#include "common/host/task.h"
#include "storage/log/checkpoint.h"
#include "storage/log/damages.h"
#include "storage/log/identifier_writer.h"
#include "storage/log/log.h"
#include "storage/log/producer_snapshot.h"
#include "storage/log/segment_scan.h"

namespace weir::log {

struct Segment {
  explicit Segment(Offset base) : indexes(std::make_shared<Indexes>(base)) {
    file.fold = SegmentFold(base);
  }
  // Its indexes are in their files.
  explicit Segment(const Checkpoint::File& listed) : file(listed) {}

  Offset base() const { return file.fold.base; }
  Offset end() const { return file.fold.end; }
  uint64_t bytes() const { return file.fold.bytes; }
  SegmentAge age() const {
    return {base(), end(), bytes(), file.fold.largest.ms >= 0 ? file.fold.largest : file.written_at,
            file.written_at};
  }

  Checkpoint::File file;
  // Of all its batches; without them, their files hold what `file.fold` says.
  std::shared_ptr<Indexes> indexes;
  // Only of the active segment, once that has been written to.
  std::shared_ptr<IdentifierWriter> identifiers;
  // When its first batch was written, as far as is known.
  WallTime created;
};

using SegmentPointer = std::shared_ptr<Segment>;

// Stands for lost offsets that no file covers. It counts as cut short, and is repaired like that.
SegmentPointer Placeholder(Offset from, Offset to, WallTime now);

// Writes the first entries of the indexes, as many as `file.fold` says, and puts their checksums
// into `file`. Unsynced: the checkpoint tells whether they came through. `saved` is what an earlier
// call has written. As far as the indexes still begin with that, it is not written again.
host::Task<Result<void>> SaveIndexes(host::Disk& disk, std::string folder,
                                     std::shared_ptr<Indexes> indexes, Checkpoint::File* file,
                                     std::optional<Checkpoint::File> saved = std::nullopt);

// Puts the checksums of the first entries, as many as `file->fold` says, into `file`.
void SetChecksums(const Indexes& indexes, Checkpoint::File* file);

// Brings the indexes into memory: from their files, or else, batch by batch, from the records.
// Returns the corruption that it came across.
host::Task<Result<Damages>> LoadIndexes(host::Disk& disk, std::string folder,
                                        SegmentPointer segment, uint64_t interval);

// Returns null if the file is missing.
host::Task<Result<FilePointer>> OpenIdentifiers(host::Disk* disk, std::string folder, Offset base);

// Of the segment as far as it is written now. Either file may be null.
SegmentScan ScanOf(const std::string& folder, const Segment& segment, FilePointer records,
                   FilePointer identifiers, ScanOptions options);
// The same with files of its own.
host::Task<Result<SegmentScan>> OpenScan(host::Disk* disk, std::string folder,
                                         SegmentPointer segment, ScanOptions options);
// Of a file that is no segment yet. Its base is its first offset, or `base_max` if that is lower.
host::Task<Result<SegmentScan>> ScanFile(host::Disk* disk, std::string path, Offset base_max);

std::shared_ptr<IdentifierWriter> NewIdentifierWriter(host::Disk& disk, const std::string& folder,
                                                      Offset base, uint64_t slot);
// Lets `writer` continue the segment's own file behind the batch.
void Follow(const ScannedBatch& batch, IdentifierWriter& writer, bool is_essential);

// Writes a new, synced file with the identifiers of all that is scanned. `each` can refuse a batch.
host::Task<Result<void>> WriteIdentifiers(
    host::Disk* disk, SegmentScan* scan, std::string path, IdentifierCodec codec,
    std::function<Result<void>(const ScannedBatch&)> each = nullptr);

// Adds the batch or the corrupt range. The latter counts as written at `latest`.
void AddToFold(const ScannedBatch& batch, uint64_t interval, WallTime latest, SegmentFold& fold,
               Indexes& indexes);
// Applies the batch to the producer state of a log that begins at `start`, or notes that it lacks.
void AddToProducers(const ScannedBatch& batch, Offset start, ProducerSnapshot& producers);

}  // namespace weir::log

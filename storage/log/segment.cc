// SPDX-License-Identifier: Apache-2.0
#include "storage/log/segment.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/codec/crc32c.h"
#include "storage/log/files.h"
#include "storage/log/format/names.h"

namespace weir::log {
namespace {

// What is there is a shorter or an older version of it: nothing is lost in between.
host::Task<Result<void>> Overwrite(host::Disk& disk, std::string path, std::string bytes,
                                   size_t from) {
  auto file = co_await OpenFile(disk, path, host::OpenMode::kCreate);
  if (!file) co_return std::unexpected(file.error());
  const uint64_t size = bytes.size();
  Result<void> wrote;
  Pieces pieces = {Bytes::FromString(std::move(bytes)).Slice(from)};
  if (size > from) wrote = co_await WriteFile(*file, from, std::move(pieces));
  if (wrote) wrote = co_await TruncateFile(*file, size);
  if (!wrote) co_return std::unexpected(wrote.error().While("writing " + path));
  co_return Result<void>();
}

// `size` if that many bytes at the front of `bytes` have this checksum, and otherwise 0.
size_t MatchingPrefix(std::string_view bytes, size_t size, uint32_t checksum) {
  return size <= bytes.size() && codec::Crc32c(bytes.substr(0, size)) == checksum ? size : 0;
}

// The first `bytes` of a file; nothing where there are fewer, or no file.
host::Task<Result<std::optional<Bytes>>> ReadFront(host::Disk& disk, std::string path,
                                                   size_t bytes) {
  std::optional<Bytes> front;
  if (bytes == 0) {
    front.emplace();
    co_return std::move(front);
  }
  auto file = co_await OpenFile(disk, path, host::OpenMode::kRead);
  if (!file && file.error().kind == Error::Kind::kNotFound) co_return std::move(front);
  if (!file) co_return std::unexpected(file.error());
  auto read = co_await ReadFile(*file, 0, bytes);
  if (!read) co_return std::unexpected(read.error().While("reading " + path));
  if (read->size() == bytes) front = std::move(*read);
  co_return std::move(front);
}

host::Task<Result<bool>> ReadIndexes(host::Disk& disk, std::string folder, SegmentPointer segment) {
  const Checkpoint::File file = segment->file;
  const SegmentFold& fold = file.fold;
  auto offsets = co_await ReadFront(disk, folder + "/" + IndexName(fold.base),
                                    fold.offset_entries * OffsetIndex::kEntryBytes);
  if (!offsets) co_return std::unexpected(offsets.error());
  auto times = co_await ReadFront(disk, folder + "/" + TimeIndexName(fold.base),
                                  fold.time_entries * TimeIndex::kEntryBytes);
  if (!times) co_return std::unexpected(times.error());
  if (!*offsets || codec::Crc32c((*offsets)->view()) != file.offsets_checksum) co_return false;
  if (!*times || codec::Crc32c((*times)->view()) != file.times_checksum) co_return false;
  auto by_offset = OffsetIndex::Decode(fold.base, (*offsets)->view(), fold.bytes);
  auto by_time = TimeIndex::Decode(fold.base, (*times)->view(), fold.end);
  if (!by_offset || !by_time) co_return false;
  // The checkpoint's word on how they go on must fit them.
  const bool fits_offsets = by_offset->size() == 0 || by_offset->last_offset() < fold.end;
  const bool fits_times = by_time->largest() == fold.last_time_entry &&
                          fold.largest >= fold.last_time_entry &&
                          (fold.largest == fold.last_time_entry || by_time->size() == 0 ||
                           fold.largest_at > by_time->largest_at());
  if (!fits_offsets || !fits_times) co_return false;
  auto indexes = std::make_shared<Indexes>(fold.base);
  indexes->offsets = std::move(*by_offset);
  indexes->times = std::move(*by_time);
  // Somebody else may have been faster, and gone on with it.
  if (!segment->indexes) segment->indexes = std::move(indexes);
  co_return true;
}

}  // namespace

host::Task<Result<FilePointer>> OpenIdentifiers(host::Disk* disk, std::string folder, Offset base) {
  return OpenIfPresent(*disk, folder + "/" + IdentifiersName(base));
}

SegmentScan ScanOf(const std::string& folder, const Segment& segment, FilePointer records,
                   FilePointer identifiers, ScanOptions options) {
  const Offset base = segment.base();
  IdentifierReader reader({std::move(identifiers), options.cache, records}, {folder, base});
  if (const auto& writer = segment.identifiers) {
    reader.AddBuffer(writer->buffer_slot(), Bytes::FromString(writer->buffer()));
  }
  return SegmentScan(folder + "/" + RecordsName(base), std::move(records), std::move(reader), base,
                     {segment.bytes(), segment.end()}, std::move(options));
}

host::Task<Result<SegmentScan>> OpenScan(host::Disk* disk, std::string folder,
                                         SegmentPointer segment, ScanOptions options) {
  const Offset base = segment->base();
  CO_ASSIGN_OR_RETURN(auto records,
                      co_await OpenIfPresent(*disk, folder + "/" + RecordsName(base)));
  CO_ASSIGN_OR_RETURN(auto identifiers, co_await OpenIdentifiers(disk, folder, base));
  co_return ScanOf(folder, *segment, records, identifiers, std::move(options));
}

host::Task<Result<SegmentScan>> ScanFile(host::Disk* disk, std::string path, Offset base_max) {
  CO_ASSIGN_OR_RETURN(FilePointer file, co_await OpenFile(*disk, path, host::OpenMode::kRead));
  CO_ASSIGN_OR_RETURN(const uint64_t size, co_await SizeOfFile(file));
  CO_ASSIGN_OR_RETURN(const Bytes front, co_await ReadFile(file, 0, records::kHeaderBytes));
  const auto first = records::ParseHeader(front.view());
  const Offset base = std::min(first ? first->base_offset : Offset(0), base_max);
  co_return SegmentScan(path, std::move(file), IdentifierReader({path, base}), base,
                        {size, Offset::Max()}, {});
}

std::shared_ptr<IdentifierWriter> NewIdentifierWriter(host::Disk& disk, const std::string& folder,
                                                      Offset base, uint64_t slot) {
  return std::make_shared<IdentifierWriter>(disk, folder + "/" + IdentifiersName(base),
                                            IdentifierCodec(folder, base), slot);
}

void Follow(const ScannedBatch& batch, IdentifierWriter& writer, bool is_essential) {
  if (batch.slot) return writer.ContinueFrom({*batch.slot, batch.identifier});
  if (batch.is_intact() || batch.is_identified) writer.Add(batch.identifier, is_essential);
}

host::Task<Result<void>> WriteIdentifiers(host::Disk* disk, SegmentScan* scan, std::string path,
                                          IdentifierCodec codec,
                                          std::function<Result<void>(const ScannedBatch&)> each) {
  IdentifierWriter writer(*disk, std::move(path), codec, 0);
  while (!scan->is_done()) {
    CO_ASSIGN_OR_RETURN(const ScannedBatch batch, co_await scan->ReadNext());
    if (each) CO_RETURN_IF_ERROR(each(batch));
    // An unidentified corrupt range may hide intact batches, so nothing is claimed about it.
    if (batch.is_intact() || batch.is_identified) writer.Add(batch.identifier, true);
    if (writer.is_full()) CO_RETURN_IF_ERROR(co_await writer.Write());
  }
  co_return co_await writer.SyncAndTrim();
}

void AddToFold(const ScannedBatch& batch, uint64_t interval, WallTime latest, SegmentFold& fold,
               Indexes& indexes) {
  if (batch.is_intact()) return fold.Add(batch.header, interval, &indexes);
  fold.end = std::max(fold.end, batch.identifier.base);
  // A timestamp that is too low would outlast the repair: retention would delete the batches early,
  // and a search miss them.
  if (latest > fold.largest && fold.end < batch.identifier.end &&
      fold.end - fold.base <= INT32_MAX) {
    fold.largest = latest;
    fold.largest_at = fold.end;
  }
  fold.end = batch.identifier.end;
  fold.bytes += batch.identifier.size;
  fold.bytes_since_entry += batch.identifier.size;
}

void AddToProducers(const ScannedBatch& batch, Offset start, ProducerSnapshot& producers) {
  const Identifier& range = batch.identifier;
  if (batch.is_intact()) return producers.Apply(batch.header, batch.bytes);
  if (range.end <= start) return producers.transactions.MissDeleted();
  if (range.base < range.end) producers.transactions.Miss(range.base);
}

SegmentPointer Placeholder(Offset from, Offset to, WallTime now) {
  auto placeholder = std::make_shared<Segment>(from);
  placeholder->created = placeholder->file.written_at = now;
  // The true size is unknown, but the file lacks at least one header.
  const Identifier lost{.base = from, .end = to, .size = records::kHeaderBytes};
  AddToFold({.identifier = lost, .fault = "missing"}, 0, now, placeholder->file.fold,
            *placeholder->indexes);
  return placeholder;
}

void SetChecksums(const Indexes& indexes, Checkpoint::File* file) {
  file->offsets_checksum = codec::Crc32c(indexes.offsets.Encode(file->fold.offset_entries));
  file->times_checksum = codec::Crc32c(indexes.times.Encode(file->fold.time_entries));
}

host::Task<Result<void>> SaveIndexes(host::Disk& disk, std::string folder,
                                     std::shared_ptr<Indexes> indexes, Checkpoint::File* file,
                                     std::optional<Checkpoint::File> saved) {
  const Offset base = file->fold.base;
  std::string offsets = indexes->offsets.Encode(file->fold.offset_entries);
  std::string times = indexes->times.Encode(file->fold.time_entries);
  file->offsets_checksum = codec::Crc32c(offsets);
  file->times_checksum = codec::Crc32c(times);
  size_t saved_offsets = 0;
  size_t saved_times = 0;
  if (saved && saved->fold.base == base) {
    saved_offsets = MatchingPrefix(offsets, saved->fold.offset_entries * OffsetIndex::kEntryBytes,
                                   saved->offsets_checksum);
    saved_times = MatchingPrefix(times, saved->fold.time_entries * TimeIndex::kEntryBytes,
                                 saved->times_checksum);
  }
  auto wrote =
      co_await Overwrite(disk, folder + "/" + IndexName(base), std::move(offsets), saved_offsets);
  if (wrote) {
    wrote =
        co_await Overwrite(disk, folder + "/" + TimeIndexName(base), std::move(times), saved_times);
  }
  co_return wrote;
}

host::Task<Result<Damages>> LoadIndexes(host::Disk& disk, std::string folder,
                                        SegmentPointer segment, uint64_t interval) {
  Damages damages;
  if (segment->indexes) co_return damages;
  CO_ASSIGN_OR_RETURN(const bool has_read, co_await ReadIndexes(disk, folder, segment));
  if (has_read) co_return damages;
  const SegmentFold listed = segment->file.fold;
  CO_ASSIGN_OR_RETURN(SegmentScan scan, co_await OpenScan(&disk, folder, segment, {}));
  LOG(WARNING) << "making the indexes of " << scan.path() << " anew";
  SegmentFold fold(listed.base);
  auto indexes = std::make_shared<Indexes>(listed.base);
  CO_RETURN_IF_ERROR(co_await scan.ForEach([&](const ScannedBatch& batch) {
    if (!batch.is_intact()) damages.Add(scan.DamageOf(batch));
    AddToFold(batch, interval, listed.largest, fold, *indexes);
    return true;
  }));
  if (segment->indexes) co_return damages;
  if (listed.last_time_entry == listed.largest) fold.Finish(*indexes);
  fold.first_timestamp = listed.first_timestamp;
  fold.end = listed.end;
  fold.bytes = listed.bytes;
  segment->file.fold = fold;
  segment->indexes = indexes;
  // Incomplete indexes are not saved, so that they are built again if the file is put back.
  if (damages.empty()) {
    CO_RETURN_IF_ERROR(co_await SaveIndexes(disk, folder, indexes, &segment->file));
  }
  co_return damages;
}

}  // namespace weir::log

// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/segment_rewrite.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/disk.h"
#include "common/host/task.h"
#include "common/records/batch.h"
#include "storage/log/damage.h"
#include "storage/log/files.h"
#include "storage/log/format/epoch_checkpoint.h"
#include "storage/log/format/identifier.h"
#include "storage/log/log.h"
#include "storage/log/segment.h"
#include "storage/log/segment_scan.h"
#include "storage/log/store/log_state.h"
#include "storage/log/store/replacer.h"

namespace weir::log {
namespace {

constexpr size_t kWriteBytes = 1 << 20;

using Fetched = std::vector<records::BatchRun::Batch>;

class SegmentRewrite {
 public:
  SegmentRewrite(LogState* log, SegmentScan* scan, std::string path, BatchSource source)
      : log_(log), scan_(scan), source_(std::move(source)), start_(log->ends.start) {
    fresh_.path = std::move(path);
  }

  host::Task<Result<Replacement>> Run();

 private:
  uint64_t size() const { return written_bytes_ + buffer_.size(); }
  bool HasRoomFor(const records::BatchHeader& header) const {
    return header.last_offset() - scan_->base() <= INT32_MAX &&
           (size() == 0 || size() + header.size() <= log_->options.roll.bytes);
  }
  void Append(const records::BatchHeader& header, std::string_view batch);
  host::Task<Result<void>> Replace(Identifier corrupt);
  host::Task<Result<void>> KeepCorrupt(Identifier corrupt);
  // Gets as far as the source allows. Only a failed write is an error.
  host::Task<Result<void>> FetchUpTo(Offset end);
  // Appends the source's first batches in [from, to), and moves `next_` behind them.
  host::Task<Result<void>> Fetch(Offset from, Offset to);
  Result<Fetched> Parse(Bytes bytes, Offset from, Offset to) const;
  host::Task<Result<void>> Flush(size_t bytes_min);

  LogState* log_;
  SegmentScan* scan_;
  BatchSource source_;
  Offset start_;
  Replacement fresh_;
  FilePointer file_;
  std::string buffer_;
  uint64_t written_bytes_ = 0;
  // All offsets below are dealt with.
  Offset next_;
  // The last batch in the new file ends here.
  Offset appended_end_;
  // The rest of the segment is lost, and its size unknown. It may have been a whole log.
  bool is_in_placeholder_ = false;
  uint64_t corrupt_bytes_ = 0;
  uint64_t fetched_bytes_ = 0;
};

host::Task<Result<Replacement>> SegmentRewrite::Run() {
  CO_ASSIGN_OR_RETURN(file_,
                      co_await OpenFile(log_->host.disk, fresh_.path, host::OpenMode::kCreate));
  CO_RETURN_IF_ERROR(co_await TruncateFile(file_, 0));
  // No replica sends deleted batches. One may have been a marker, so the other deleted ones go too.
  if (log_->folds.transactions.has_any()) next_ = start_;
  while (!scan_->is_done()) {
    if (log_->turns.IsOver()) co_return log_->Over();
    CO_ASSIGN_OR_RETURN(const ScannedBatch batch, co_await scan_->ReadNext());
    if (!batch.is_intact()) {
      corrupt_bytes_ += batch.identifier.size;
      CO_RETURN_IF_ERROR(co_await Replace(batch.identifier));
    } else if (batch.identifier.end > next_) {
      Append(batch.header, batch.bytes);
    }
    CO_RETURN_IF_ERROR(co_await Flush(kWriteBytes));
  }
  CO_RETURN_IF_ERROR(co_await Flush(0));
  CO_RETURN_IF_ERROR(co_await SyncFile(file_));
  // Batches of the same size are the ones that were there.
  fresh_.has_new_transactions &= fetched_bytes_ != corrupt_bytes_;
  co_return std::move(fresh_);
}

void SegmentRewrite::Append(const records::BatchHeader& header, std::string_view batch) {
  if (fresh_.epochs.empty() || fresh_.epochs.back().epoch != header.leader_epoch) {
    fresh_.epochs.push_back({header.leader_epoch, header.base_offset});
  }
  buffer_ += batch;
  next_ = appended_end_ = header.end_offset();
}

host::Task<Result<void>> SegmentRewrite::Replace(Identifier corrupt) {
  next_ = std::max({next_, corrupt.base, std::min(start_, corrupt.end)});
  is_in_placeholder_ = corrupt.size == records::kHeaderBytes && corrupt.end == scan_->end().offset;
  CO_RETURN_IF_ERROR(co_await FetchUpTo(corrupt.end));
  if (next_ >= corrupt.end) co_return Result<void>();
  if (is_in_placeholder_) {
    if (appended_end_ <= scan_->base()) co_return Fail(Error::Kind::kUnavailable, "no batch came");
    fresh_.rest = Placeholder(appended_end_, corrupt.end, log_->host.clock.WallNow());
    co_return Result<void>();
  }
  // A range without identifiers may hide the last intact copy of a batch. Without gaps, that
  // follows the fetched batches in both files, so the scan goes on there.
  const bool is_partly_fetched =
      corrupt.base < appended_end_ && corrupt.position < size() && size() < corrupt.back().position;
  if (!is_partly_fetched || log_->may_have_gaps) co_return co_await KeepCorrupt(corrupt);
  scan_->MoveTo({.position = size(), .offset = next_}, scan_->identifiers().passed_slots());
  co_return Result<void>();
}

host::Task<Result<void>> SegmentRewrite::FetchUpTo(Offset end) {
  while (next_ < end) {
    // One request also covers the corrupt batches that follow, unless the source lacks some.
    const Damage* known = log_->damages.Find(next_, end);
    const Offset to = known != nullptr ? std::min(known->to, scan_->end().offset) : end;
    auto fetched = co_await Fetch(next_, std::max(to, end));
    if (!fetched && to > end) fetched = co_await Fetch(next_, end);
    if (!fetched) break;
    CO_RETURN_IF_ERROR(co_await Flush(kWriteBytes));
  }
  co_return Result<void>();
}

// The bytes stay too, because a later repair may find intact batches among them.
host::Task<Result<void>> SegmentRewrite::KeepCorrupt(Identifier corrupt) {
  Identifier& lost = fresh_.lost.emplace_back(corrupt);
  lost.base = std::max(corrupt.base, appended_end_);
  lost.position = size();
  for (uint64_t at = 0; at < corrupt.size; at += kWriteBytes) {
    const size_t length = std::min<uint64_t>(kWriteBytes, corrupt.size - at);
    CO_ASSIGN_OR_RETURN(const Bytes piece,
                        co_await scan_->records().Read(corrupt.position + at, length));
    buffer_ += piece.view();
    CO_RETURN_IF_ERROR(co_await Flush(kWriteBytes));
  }
  lost.size = std::max<uint64_t>(size() - lost.position, records::kHeaderBytes);
  buffer_.append(lost.back().position - size(), '\0');
  next_ = appended_end_ = corrupt.end;
  co_return Result<void>();
}

host::Task<Result<void>> SegmentRewrite::Fetch(Offset from, Offset to) {
  CO_ASSIGN_OR_RETURN(const Bytes bytes, co_await source_(from, to));
  CO_ASSIGN_OR_RETURN(const Fetched batches, Parse(bytes, from, to));
  // The other replica's compaction may have removed all of the range.
  next_ = to;
  for (const auto& [header, batch] : batches) {
    if (is_in_placeholder_ && !HasRoomFor(header)) {
      next_ = appended_end_ = header.base_offset;
      co_return Fail(Error::Kind::kFull, "the segment is full");
    }
    fresh_.has_new_transactions |=
        header.is_transactional() && !header.is_control() && header.count > 0;
    Append(header, batch.view());
  }
  fetched_bytes_ += bytes.size();
  co_return Result<void>();
}

// The sender has compared them with its own identifiers. This keeps its mistakes from spreading.
Result<Fetched> SegmentRewrite::Parse(Bytes bytes, Offset from, Offset to) const {
  const LeaderEpochs& epochs = log_->folds.epochs;
  const LeaderEpoch epoch_max =
      to < log_->ends.end ? epochs.EpochAt(to).value_or(LeaderEpoch::Max()) : LeaderEpoch::Max();
  Fetched batches;
  records::BatchRun run(std::move(bytes));
  for (Offset end = appended_end_;; end = batches.back().header.end_offset()) {
    const auto batch = run.Next();
    if (!batch) return Fail(Error::Kind::kInvalid, batch.error().message);
    if (!*batch) return batches;
    const records::BatchHeader& header = batches.emplace_back(**batch).header;
    // The history lacks an epoch that began with a lost batch, so it gives only a lower bound.
    if (header.base_offset < end || header.base_offset >= to || header.end_offset() <= from ||
        header.end_offset() > to || header.leader_epoch < epochs.EpochAt(header.base_offset) ||
        header.leader_epoch > epoch_max) {
      return Fail(Error::Kind::kInvalid, "the other replica's batches do not fit into the range");
    }
  }
}

host::Task<Result<void>> SegmentRewrite::Flush(size_t bytes_min) {
  if (buffer_.empty() || buffer_.size() < bytes_min) co_return Result<void>();
  if (size() > INT32_MAX) {
    co_return Fail(Error::Kind::kInvalid, "the batches do not fit into a segment of 2 GiB");
  }
  const uint64_t position = std::exchange(written_bytes_, size());
  co_return co_await WriteFile(file_, position,
                               Pieces(1, Bytes::FromString(std::exchange(buffer_, {}))),
                               host::WriteHint::kBackground);
}

}  // namespace

host::Task<Result<Replacement>> RewriteSegment(LogState* log, SegmentScan* scan, std::string path,
                                               BatchSource source) {
  SegmentRewrite rewrite(log, scan, std::move(path), std::move(source));
  co_return co_await rewrite.Run();
}

}  // namespace weir::log

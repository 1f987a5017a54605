// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/scrub.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstddef>
#include <string>
#include <tuple>
#include <utility>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/host/sleep.h"
#include "common/host/task.h"
#include "storage/log/damage.h"
#include "storage/log/damages.h"
#include "storage/log/files.h"
#include "storage/log/format/identifier.h"
#include "storage/log/format/names.h"
#include "storage/log/identifier_reader.h"
#include "storage/log/log.h"
#include "storage/log/segment.h"
#include "storage/log/segment_scan.h"
#include "storage/log/store/segments.h"
#include "storage/log/store/turns.h"

namespace weir::log {

host::Task<Result<Scrubbed>> Scrub::Run(Offset from, size_t max_bytes) {
  co_await host::Yield(log_->host.strand);
  if (log_->turns.is_abandoned() || !log_->turns.MayRead()) co_return log_->Over();
  from = std::max(from, log_->ends.start);
  const auto& all = log_->segments.all();
  const auto found = std::ranges::upper_bound(all, from, {}, &Segment::end);
  const auto& checkpoint = recovery_point_->checkpoint();
  if (found == all.end() || !checkpoint || checkpoint->end <= from) co_return Scrubbed{from};
  // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): the list changes during the scan.
  const SegmentPointer segment = *found;
  const Offset end = std::min(segment->end(), checkpoint->end);
  const Segments::Seen before = log_->segments.seen();
  CO_ASSIGN_OR_RETURN(SegmentScan scan, co_await files_->Scan(segment, {.cache = PageCache::kBypass,
                                                                        .read_bytes = max_bytes}));
  CO_RETURN_IF_ERROR(co_await scan.Seek(from));
  Scrubbed scrubbed{end};
  Damages corrupt;
  bool lacks_identifiers = false;
  CO_RETURN_IF_ERROR(co_await scan.ForEach([&](const ScannedBatch& batch) {
    if (!batch.is_intact()) corrupt.Add(scan.DamageOf(batch));
    lacks_identifiers |= batch.is_intact() && !batch.is_identified;
    const uint64_t size = batch.identifier.size;
    scrubbed.bytes += size;
    if (batch.identifier.end >= end) return false;
    // Another batch of this size would need another read.
    const bool is_enough = batch.identifier.end > from && scrubbed.bytes + size > max_bytes;
    if (is_enough) scrubbed.next = batch.identifier.end;
    return !is_enough;
  }));
  // A file that was replaced or truncated meanwhile only looks corrupt.
  if (!corrupt.empty() && !co_await log_->IsUnchangedSince(before)) {
    co_return co_await Run(from, max_bytes);
  }
  for (const Damage& damage : corrupt.all()) log_->Report(damage);
  if (lacks_identifiers && end == segment->end() &&
      co_await RewriteIdentifiers(segment, Stored::kKeep)) {
    scrubbed.bytes += segment->bytes();
  }
  co_return scrubbed;
}

host::Task<bool> Scrub::ReplaceOutdatedIdentifiers(SegmentPointer segment) {
  if (!log_->may_have_gaps || log_->turns.IsOver()) co_return false;
  auto scan = co_await files_->Scan(segment, {});
  if (!scan) co_return false;
  const auto end = co_await scan->identifiers().FindEnd(segment->bytes());
  if (!end || end->position == 0 || end->position == segment->bytes()) co_return false;
  co_return co_await RewriteIdentifiers(segment, Stored::kIgnore);
}

host::Task<bool> Scrub::RewriteIdentifiers(SegmentPointer segment, Stored stored) {
  if (log_->segments.IsActive(segment) || std::exchange(is_rewriting_, true)) co_return false;
  const Offset base = segment->base();
  const IdentifierCodec codec(log_->folder, base);
  const std::string fresh =
      log_->Path(FileName{base, FileKind::kIdentifiers, FileStage::kCleaned}.ToString());
  auto scan = co_await files_->Scan(segment, {.cache = PageCache::kBypass});
  if (scan && stored == Stored::kIgnore) scan->identifiers() = IdentifierReader(codec);
  const auto check = [&](const ScannedBatch& batch) -> Result<void> {
    if (batch.is_intact() || stored == Stored::kKeep) return {};
    return std::unexpected(ErrorOf(scan->DamageOf(batch)));
  };
  Result<void> done;
  if (!scan) done = std::unexpected(scan.error());
  if (done) done = co_await WriteIdentifiers(&log_->host.disk, &*scan, fresh, codec, check);
  co_await log_->turns.BeforeArranging();
  if (done && (log_->turns.IsOver() || !log_->segments.Contains(segment))) done = log_->Changed();
  if (done) {
    Turns::Busy busy(log_->turns, Work::kArrange);
    done = co_await RenamePath(log_->host.disk, fresh, log_->Path(IdentifiersName(base)));
    files_->Forget(segment);
    log_->segments.Rewritten();
    if (done && stored == Stored::kIgnore) log_->damages.Remove(base, segment->end());
    busy.End();
    recovery_point_->Start();
  } else {
    // The next round tries again.
    VLOG(1) << fresh << " is given up: " << done.error();
    std::ignore = co_await RemovePath(log_->host.disk, fresh);
  }
  is_rewriting_ = false;
  co_return done.has_value();
}

}  // namespace weir::log

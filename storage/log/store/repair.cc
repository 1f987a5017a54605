// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/repair.h"

#include <glog/logging.h>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/base/planted_bug.h"
#include "common/host/disk.h"
#include "common/host/sleep.h"
#include "common/host/task.h"
#include "storage/journal/tail.h"
#include "storage/log/damage.h"
#include "storage/log/damages.h"
#include "storage/log/files.h"
#include "storage/log/format/identifier.h"
#include "storage/log/format/names.h"
#include "storage/log/log.h"
#include "storage/log/segment.h"
#include "storage/log/segment_scan.h"
#include "storage/log/store/replacer.h"
#include "storage/log/store/segment_rewrite.h"
#include "storage/log/store/segments.h"
#include "storage/log/store/turns.h"

namespace weir::log {

host::Task<Result<void>> Repair::Run(BatchSource source) {
  co_await host::Yield(log_->host.strand);
  if (source_) {
    co_return weir::Fail(Error::Kind::kUnavailable, "an earlier repair is still running");
  }
  source_ = std::move(source);
  co_await SearchJournal();
  co_await parts_.recovery_point->Refresh();
  Result<void> outcome;
  // Repairing a placeholder can add another one behind it.
  for (Offset base(-1); const SegmentPointer segment = log_->segments.After(base);) {
    base = segment->base();
    if (log_->damages.Find(segment->base(), segment->end()) == nullptr) continue;
    auto repaired = co_await RepairSegment(segment);
    if (outcome) outcome = std::move(repaired);
  }
  co_await parts_.recovery_point->Refresh();
  source_ = nullptr;
  std::erase_if(journaled_.tail, [this](const journal::Extent& extent) {
    return log_->damages.Find(extent.base, extent.end) == nullptr;
  });
  journaled_.tail.shrink_to_fit();
  // The log's directory is gone, and only recovery makes a new one.
  if (!outcome && outcome.error().kind == Error::Kind::kNotFound) log_->Fail(outcome.error());
  was_refused_ = !outcome && outcome.error().kind == Error::Kind::kCorrupt;
  if (log_->damages.empty()) co_return Result<void>();
  if (outcome) outcome = std::unexpected(ErrorOf(log_->damages.all().front()));
  co_return outcome;
}

// Below the recovery point, compaction may have removed records that the journal still has.
host::Task<void> Repair::SearchJournal() {
  const auto& checkpoint = parts_.recovery_point->checkpoint();
  const Offset from = checkpoint ? checkpoint->end : Offset(0);
  if (journaled_.journal == nullptr || !log_->options.flush || log_->turns.IsOver() ||
      log_->turns.HasChanges() || log_->damages.Find(from, Offset::Max()) == nullptr) {
    co_return;
  }
  const uint64_t cuts = log_->segments.seen().cuts;
  if (std::exchange(journaled_cuts_, cuts) != cuts) journaled_.tail.clear();
  co_await journaled_.Search(from);
}

host::Task<Result<Bytes>> Repair::Supply(Offset from, Offset to) {
  if (!log_->turns.IsOver() && journaled_cuts_ == log_->segments.seen().cuts) {
    auto copy = co_await journaled_.IntactCopyAt(from);
    if (copy && !copy->empty()) co_return copy;
  }
  if (outage_) co_return std::unexpected(*outage_);
  auto fetched = co_await source_(from, to);
  if (!fetched && fetched.error().kind == Error::Kind::kUnavailable) outage_ = fetched.error();
  co_return fetched;
}

host::Task<Result<void>> Repair::RepairSegment(SegmentPointer segment) {
  outage_.reset();
  if (const auto surveyed = co_await Survey(segment); !surveyed) {
    // Another replica's batches are better evidence than the segment's own bytes.
    const bool has_no_source =
        !log_->options.has_other_replicas || surveyed.error().kind == Error::Kind::kCorrupt;
    if (!has_no_source || !co_await parts_.scrub->ReplaceOutdatedIdentifiers(segment)) {
      co_return surveyed;
    }
    LOG(WARNING) << log_->RecordsPath(segment->base()) << " had identifiers that were not its own";
  }
  if (log_->damages.Find(segment->base(), segment->end()) == nullptr) co_return Result<void>();
  if (PLANTED_BUG("log: damage is forgotten, not mended")) {
    log_->damages.Remove(segment->base(), segment->end());
    co_return Result<void>();
  }
  CO_RETURN_IF_ERROR(co_await CheckSpace(segment));
  CO_RETURN_IF_ERROR(co_await Close(segment));
  const std::string path =
      log_->Path(FileName{segment->base(), FileKind::kRecords, FileStage::kMended}.ToString());
  CO_ASSIGN_OR_RETURN(SegmentScan scan,
                      co_await parts_.files->Scan(segment, {.cache = PageCache::kBypass}));
  auto fresh = co_await RewriteSegment(log_, &scan, path, std::bind_front(&Repair::Supply, this));
  if (!fresh) {
    // Recovery removes the file otherwise.
    std::ignore = co_await RemovePath(log_->host.disk, path);
    co_return std::unexpected(fresh.error().While("writing " + path));
  }
  fresh->repaired = segment;
  co_return co_await parts_.replacer->Replace(std::vector(1, segment->base()), *std::move(fresh));
}

host::Task<Result<void>> Repair::Survey(SegmentPointer segment) {
  const Segments::Seen before = log_->segments.seen();
  if (log_->turns.IsOver() || !log_->segments.Contains(segment)) co_return log_->Changed();
  Result<Bytes> answer;
  bool should_ask = true;
  for (const Damage& known : std::vector(log_->damages.all())) {
    const Offset from = std::max(known.from, segment->base());
    const Offset to = std::min(known.to, segment->end());
    if (from >= to) continue;
    CO_ASSIGN_OR_RETURN(SegmentScan scan,
                        co_await parts_.files->Scan(segment, {.cache = PageCache::kBypass}));
    CO_RETURN_IF_ERROR(co_await scan.Seek(from));
    Damages corrupt;
    while (!scan.is_done()) {
      CO_ASSIGN_OR_RETURN(const ScannedBatch batch, co_await scan.ReadNext());
      const Identifier& found = batch.identifier;
      if (batch.is_intact() && found.base >= to) break;
      if (batch.is_intact() || found.end <= log_->ends.start) continue;
      if (!corrupt.Add(scan.DamageOf(batch)) || !should_ask) continue;
      answer = co_await Supply(std::max(found.base, log_->ends.start), found.end);
      should_ask = !answer;
    }
    if (!co_await log_->IsUnchangedSince(before)) co_return log_->Changed();
    corrupt.Remove(Offset(0), log_->ends.start);
    // They are reported first, so that only new ones are logged.
    for (const Damage& damage : corrupt.all()) log_->Report(damage);
    log_->damages.Remove(from, to);
    for (const Damage& damage : corrupt.all()) log_->damages.Add(damage);
  }
  if (!answer) co_return std::unexpected(answer.error());
  co_return Result<void>();
}

// Filling the disk with a copy that cannot be completed would fail the other logs' writes.
host::Task<Result<void>> Repair::CheckSpace(SegmentPointer segment) {
  CO_ASSIGN_OR_RETURN(SegmentScan scan,
                      co_await parts_.files->Scan(segment, {.cache = PageCache::kBypass}));
  CO_ASSIGN_OR_RETURN(const uint64_t slots, co_await scan.identifiers().CountSlots());
  const uint64_t bytes = segment->bytes() + (slots * IdentifierCodec::kSlotBytes);
  const auto space = co_await host::Await<Result<host::Space>>(
      [&](auto done) { log_->host.disk.Measure(std::move(done)); });
  if (!space || space->free >= bytes + (bytes / 2)) co_return Result<void>();
  co_return weir::Fail(Error::Kind::kFull, "the disk lacks the space to rewrite " + scan.path());
}

// Only a closed segment below the recovery point can be replaced.
host::Task<Result<void>> Repair::Close(SegmentPointer segment) {
  const auto is_closed = [&] {
    const auto& checkpoint = parts_.recovery_point->checkpoint();
    return !log_->segments.IsActive(segment) && checkpoint && checkpoint->end >= segment->end();
  };
  if (is_closed()) co_return Result<void>();
  CO_RETURN_IF_ERROR(co_await parts_.appender->CloseSoon());
  if (!is_closed() || !log_->segments.Contains(segment)) co_return log_->Changed();
  co_return Result<void>();
}

}  // namespace weir::log

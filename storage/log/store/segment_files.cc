// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/segment_files.h"

#include <glog/logging.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace weir::log {

SegmentFiles::~SegmentFiles() {
  if (budget_) budget_->RemoveLog(counted_entries_);
}

void SegmentFiles::Share(std::shared_ptr<IndexBudget> budget) {
  CHECK(budget_ == nullptr);
  budget_ = std::move(budget);
  budget_->AddLog();
  CountActive();
}

void SegmentFiles::CountClosed(const SegmentPointer& segment) {
  if (budget_) budget_->AddClosed(segment);
}

void SegmentFiles::CountActive() {
  const Segments& segments = log_.segments;
  const uint32_t entries = segments.has_active() ? segments.back()->file.fold.offset_entries : 0;
  budget_->CountActive(std::exchange(counted_entries_, entries), entries);
}

void SegmentFiles::FitActiveIndexes() {
  if (!budget_) return;
  CountActive();
  const std::optional<uint32_t> entries_max = budget_->ActiveEntriesMax();
  // A repair needs the index to find the batches behind corrupt ones.
  if (!entries_max || !log_.segments.has_active() || !log_.damages.empty()) return;
  Segment& active = *log_.segments.back();
  if (!active.indexes) return;
  active.file.fold.Thin(*entries_max, *active.indexes);
  CountActive();
}

host::Task<Result<void>> SegmentFiles::Load(SegmentPointer segment) {
  // So many closed segments are read at a time in one log, or their indexes come and go.
  constexpr size_t kLoadedMax = 4;
  if (segment->indexes) co_return Result<void>();
  const Segments::Seen seen = log_.segments.seen();
  // What was made anew may be forgotten again while it is written.
  while (!segment->indexes) {
    auto loaded = co_await LoadIndexes(log_.host.disk, log_.folder, segment,
                                       log_.options.index_interval_bytes);
    if (!loaded) co_return std::unexpected(loaded.error());
    // Where the file was replaced or cut meanwhile, it says nothing of what is there now.
    if (seen != log_.segments.seen() || log_.turns.IsArranging()) continue;
    for (const Damage& damage : loaded->all()) log_.Report(damage);
  }
  if (log_.segments.IsActive(segment)) co_return Result<void>();
  CountClosed(segment);
  loaded_.push_back(segment);
  while (loaded_.size() > kLoadedMax) {
    if (loaded_.front() != segment) loaded_.front()->indexes = nullptr;
    loaded_.erase(loaded_.begin());
  }
  co_return Result<void>();
}

host::Task<Result<SegmentScan>> SegmentFiles::Scan(SegmentPointer segment, ScanOptions options) {
  CO_RETURN_IF_ERROR(co_await Load(segment));
  options.indexes = segment->indexes;
  options.may_have_gaps = log_.may_have_gaps;
  options.epochs = &log_.folds.epochs;
  host::Disk& disk = log_.host.disk;
  if (options.cache == PageCache::kBypass) {
    co_return co_await OpenScan(&disk, log_.folder, segment, std::move(options));
  }
  const Segments::Seen seen = log_.segments.seen();
  Reader reader = reader_.segment == segment ? reader_ : Reader{.segment = segment};
  if (log_.segments.IsActive(segment) && active_) reader.records = active_;
  if (!reader.records) {
    CO_ASSIGN_OR_RETURN(reader.records,
                        co_await OpenIfPresent(disk, log_.RecordsPath(segment->base())));
  }
  if (!reader.identifiers) {
    CO_ASSIGN_OR_RETURN(reader.identifiers,
                        co_await OpenIdentifiers(&disk, log_.folder, segment->base()));
  }
  if (seen == log_.segments.seen() && !log_.turns.is_closed()) reader_ = reader;
  co_return ScanOf(log_.folder, *segment, reader.records, reader.identifiers, std::move(options));
}

host::Task<Result<FilePointer>> SegmentFiles::Active() {
  CHECK(log_.segments.has_active());
  SegmentPointer segment = log_.segments.back();
  if (!segment->indexes) {
    if (auto loaded = co_await Load(segment); !loaded) co_return std::unexpected(loaded.error());
  }
  host::Disk& disk = log_.host.disk;
  if (!segment->identifiers) {
    CO_ASSIGN_OR_RETURN(auto file, co_await OpenIdentifiers(&disk, log_.folder, segment->base()));
    IdentifierReader reader({std::move(file), PageCache::kUse}, {log_.folder, segment->base()});
    CO_ASSIGN_OR_RETURN(const uint64_t slots, co_await reader.CountSlots());
    if (!segment->identifiers) {
      segment->identifiers = NewIdentifierWriter(disk, log_.folder, segment->base(), slots);
    }
  }
  if (active_) co_return active_;
  // A file that has vanished is a corrupt range, and no reason to stop.
  auto opened = co_await OpenFile(disk, log_.RecordsPath(segment->base()), host::OpenMode::kCreate);
  if (opened) active_ = *opened;
  co_return opened;
}

void SegmentFiles::ActiveClosed() {
  active_ = nullptr;
  log_.segments.back()->identifiers = nullptr;
  CountClosed(log_.segments.back());
  loaded_.push_back(log_.segments.back());
}

void SegmentFiles::Forget() {
  reader_ = {};
  loaded_.clear();
}

void SegmentFiles::Forget(const SegmentPointer& segment) {
  std::erase(loaded_, segment);
  if (reader_.segment == segment) reader_ = {};
}

void SegmentFiles::Close() {
  active_ = nullptr;
  reader_ = {};
}

void SegmentFiles::ForgetIndexes() {
  loaded_.clear();
  for (const SegmentPointer& segment : log_.segments.all()) {
    if (!log_.segments.IsActive(segment)) segment->indexes = nullptr;
  }
}

void SegmentFiles::ForgetActive() {
  Segment& active = *log_.segments.back();
  active.indexes = nullptr;
  if (active.identifiers && active.identifiers->buffer().empty()) active.identifiers = nullptr;
  Forget(log_.segments.back());
  active_ = nullptr;
}

}  // namespace weir::log

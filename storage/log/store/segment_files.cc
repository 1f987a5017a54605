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
    if (*loaded && seen == log_.segments.seen()) log_.Report(**loaded);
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

host::Task<Result<FilePointer>> SegmentFiles::Reader(SegmentPointer segment) {
  if (log_.segments.IsActive(segment) && active_) co_return active_;
  if (reader_ && reader_of_ == segment) co_return reader_;
  const Segments::Seen seen = log_.segments.seen();
  auto opened =
      co_await OpenFile(log_.host.disk, log_.RecordsPath(segment->base()), host::OpenMode::kRead);
  if (opened && seen == log_.segments.seen() && !log_.turns.is_closed()) {
    reader_ = *opened;
    reader_of_ = segment;
  }
  co_return opened;
}

host::Task<bool> SegmentFiles::ReportIfMissing(SegmentPointer segment, Error error,
                                               Segments::Seen before) {
  if (error.kind != Error::Kind::kNotFound || segment->bytes() == 0) co_return false;
  // The log itself may be removing or replacing the file.
  co_await log_.turns.BeforeArranging();
  const Offset from = std::max(segment->base(), log_.ends.start);
  if (log_.turns.IsOver() || log_.segments.seen() != before || from >= segment->end())
    co_return false;
  log_.Report(
      DamageAt(log_.RecordsPath(segment->base()), 0, from, segment->end(), "it is missing"));
  co_return true;
}

host::Task<Result<FilePointer>> SegmentFiles::Active() {
  CHECK(log_.segments.has_active());
  SegmentPointer segment = log_.segments.back();
  if (!segment->indexes) {
    if (auto loaded = co_await Load(segment); !loaded) co_return std::unexpected(loaded.error());
  }
  if (active_) co_return active_;
  auto opened =
      co_await OpenFile(log_.host.disk, log_.RecordsPath(segment->base()), host::OpenMode::kWrite);
  if (opened) active_ = *opened;
  co_return opened;
}

void SegmentFiles::ActiveClosed() {
  active_ = nullptr;
  CountClosed(log_.segments.back());
  loaded_.push_back(log_.segments.back());
}

void SegmentFiles::Forget() {
  reader_ = nullptr;
  reader_of_ = nullptr;
  loaded_.clear();
}

void SegmentFiles::Forget(const SegmentPointer& segment) {
  std::erase(loaded_, segment);
  if (reader_of_ != segment) return;
  reader_ = nullptr;
  reader_of_ = nullptr;
}

void SegmentFiles::Close() {
  active_ = nullptr;
  reader_ = nullptr;
  reader_of_ = nullptr;
}

void SegmentFiles::ForgetIndexes() {
  loaded_.clear();
  for (const SegmentPointer& segment : log_.segments.all()) {
    if (!log_.segments.IsActive(segment)) segment->indexes = nullptr;
  }
}

void SegmentFiles::ForgetActive() {
  log_.segments.back()->indexes = nullptr;
  active_ = nullptr;
}

}  // namespace weir::log

// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/deleter.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "common/host/sleep.h"

namespace weir::log {

host::Task<Result<void>> Deleter::DeleteBefore(Offset start) {
  co_await host::Yield(log_.host.strand);
  co_await log_.turns.BeforeArranging();
  if (log_.turns.IsOver()) co_return log_.Over();
  const Offset written = log_.ends.written;
  if (start > written) {
    co_return weir::Fail(Error::Kind::kInvalid,
                         "cannot delete up to offset " + std::to_string(start.value()) +
                             "; the log ends at " + std::to_string(written.value()));
  }
  if (start <= log_.ends.start) co_return Result<void>();
  Turns::Busy busy(log_.turns, Work::kArrange);
  auto deleted = co_await CarryOut(PlanOf({}, start, written, {}));
  if (!deleted) Failed(deleted.error());
  busy.End();
  recovery_point_.Start();
  co_return deleted;
}

void Deleter::Failed(const Error& error) {
  if (error.kind != Error::Kind::kFull) return log_.Fail(error);
  LOG(WARNING) << "cannot delete from " << log_.folder << " yet: " << error;
}

RetentionPlan Deleter::PlanOf(const RetentionRules& rules, Offset start, Offset limit,
                              std::optional<WallTime> now) const {
  std::vector<SegmentAge> ages;
  ages.reserve(log_.segments.size());
  for (const SegmentPointer& segment : log_.segments.all()) ages.push_back(segment->age());
  return PlanRetention(ages, log_.segments.has_active(), rules, start, limit, now);
}

host::Task<Result<void>> Deleter::CarryOut(RetentionPlan plan) {
  Segments& segments = log_.segments;
  CHECK_LE(plan.segments, segments.size());
  if (plan.segments == segments.size()) CHECK(!segments.has_active());
  CHECK_LE(plan.start, log_.ends.written);
  const auto first = segments.all().begin();
  std::vector<SegmentPointer> gone(first, first + static_cast<ptrdiff_t>(plan.segments));
  if (auto less = co_await ClaimLess(plan, gone); !less) co_return less;
  // Nothing else takes segments away meanwhile.
  segments.DropFront(plan.segments);
  if (!gone.empty()) log_.transaction_indexes.DropBefore(gone.back()->base() + 1);
  Ends& ends = log_.ends;
  ends.start = plan.start;
  // What is deleted need not be synced: after a crash the log begins there, whatever is left.
  ends.durable = std::max(ends.durable, ends.start);
  log_.folds.epochs.DropBefore(ends.start);
  log_.damages.Remove(Offset(0), ends.start);
  for (const SegmentPointer& segment : gone) {
    LOG(INFO) << "deleting " << log_.RecordsPath(segment->base()) << ", " << segment->bytes()
              << " bytes: the log begins at offset " << ends.start;
    files_.Forget(segment);
    if (auto retired = co_await retired_.Retire(segment->base()); !retired) co_return retired;
  }
  if (log_.events != nullptr) log_.events->OnStartMoved(ends.start);
  if (gone.empty()) co_return Result<void>();
  co_return co_await recovery_point_.DropSnapshotsBefore(
      segments.empty() ? ends.end : segments.front()->base());
}

host::Task<Result<void>> Deleter::ClaimLess(RetentionPlan plan, std::vector<SegmentPointer> gone) {
  const std::optional<Checkpoint>& known = recovery_point_.checkpoint();
  Checkpoint less = known.value_or(Checkpoint{log_.ends.start, Offset(0), {}, {}});
  less.start = plan.start;
  std::erase_if(less.files, [&](const Checkpoint::File& file) {
    return !gone.empty() && file.fold.base <= gone.back()->base();
  });
  if (!known) {
    const bool is_all = plan.segments == log_.segments.size();
    less.end = is_all ? plan.start : log_.segments.all()[plan.segments]->base();
  }
  if (auto made = co_await recovery_point_.EnsureFolder(); !made) co_return made;
  auto wrote = co_await recovery_point_.Write(less, RecoveryPoint::Names::kSynced);
  if (wrote || wrote.error().kind != Error::Kind::kFull) co_return wrote;
  // What goes has the room for it in its indexes, which are made anew where it stays after all.
  if (auto removed = co_await RemoveIndexes(std::move(gone)); !removed) co_return removed;
  co_return co_await recovery_point_.Write(std::move(less), RecoveryPoint::Names::kSynced);
}

host::Task<Result<void>> Deleter::RemoveIndexes(std::vector<SegmentPointer> segments) {
  host::Disk& disk = log_.host.disk;
  for (const SegmentPointer& segment : segments) {
    auto removed = co_await RemovePath(disk, log_.Path(IndexName(segment->base())));
    if (removed) removed = co_await RemovePath(disk, log_.Path(TimeIndexName(segment->base())));
    if (!removed) co_return removed;
  }
  co_return Result<void>();
}

}  // namespace weir::log

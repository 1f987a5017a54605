// SPDX-License-Identifier: Apache-2.0
#include "storage/log/store/placeholders.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace weir::log {
namespace {

// Returns null if every corrupt offset is in a segment.
SegmentPointer NextPlaceholder(const LogState& log) {
  const Segments& segments = log.segments;
  for (const Damage& damage : log.damages.all()) {
    Offset from = damage.from;
    for (const SegmentPointer& segment : segments.all()) {
      if (segment->base() <= from) from = std::max({from, segment->end(), segment->base() + 1});
    }
    if (from >= damage.to) continue;
    const SegmentPointer next = segments.After(from);
    const Offset end = next ? std::min(damage.to, next->base()) : damage.to;
    auto placeholder = std::make_shared<Segment>(from);
    placeholder->created = placeholder->file.written_at = log.host.clock.WallNow();
    SegmentFold& fold = placeholder->file.fold;
    AssumeTimestamp(fold, end, placeholder->created);
    fold.end = end;
    // The true size is unknown, but the file lacks at least one header.
    fold.bytes = records::kHeaderBytes;
    return placeholder;
  }
  return nullptr;
}

// The checkpoint comes first: recovery recreates a listed file, and rejects one that is not listed.
host::Task<Result<void>> Add(LogState* log, RecoveryPoint* recovery_point, SegmentPointer segment) {
  Checkpoint checkpoint = recovery_point->CheckpointOf(log->ends.end);
  checkpoint.files.push_back(segment->file);
  std::ranges::sort(checkpoint.files, {}, [](const auto& file) { return file.fold.base; });
  CO_RETURN_IF_ERROR(
      co_await recovery_point->Write(std::move(checkpoint), RecoveryPoint::Names::kSynced));
  log->segments.AddClosed(segment);
  host::Disk& disk = log->host.disk;
  auto file = co_await OpenFile(disk, log->RecordsPath(segment->base()), host::OpenMode::kCreate);
  if (!file) co_return std::unexpected(file.error());
  co_return co_await SyncFolderNames(disk, log->folder);
}

}  // namespace

host::Task<Result<void>> AddPlaceholders(LogState* log, RecoveryPoint* recovery_point,
                                         Appender* appender) {
  if (!NextPlaceholder(*log)) co_return Result<void>();
  auto done = co_await recovery_point->Seal(log->folds, false);
  appender->PlanFromFiles();
  while (done) {
    SegmentPointer placeholder = NextPlaceholder(*log);
    if (!placeholder) break;
    done = co_await Add(log, recovery_point, std::move(placeholder));
  }
  // A log on a full disk must open, so that retention can free space.
  if (!done && done.error().kind == Error::Kind::kFull) co_return Result<void>();
  co_return done;
}

}  // namespace weir::log
